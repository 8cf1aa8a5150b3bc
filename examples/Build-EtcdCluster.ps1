#requires -Version 7.6
<#
.SYNOPSIS
Builds a highly available etcd cluster from a topology file.

.DESCRIPTION
Runs each step of the guide "Set up a High Availability etcd cluster with kubeadm". You can run the script again: it changes only
what differs from the topology.
Prints one line for each step and returns the health of every endpoint.

.PARAMETER TopologyPath
The topology file. To create it, run New-EtcdTopology | Export-EtcdTopology.

.PARAMETER StagingPath
The folder on the workstation that stores the configurations, the certificates and the CA key.
The default is etcd-staging next to the topology file.

.PARAMETER TimeoutSec
The number of seconds to wait for the cluster to become healthy.

.EXAMPLE
./Build-EtcdCluster.ps1 -TopologyPath ./etcd.yaml
#>
[CmdletBinding()]
param(
    [Parameter(Mandatory)]
    [string] $TopologyPath,

    [string] $StagingPath,

    [int] $TimeoutSec = 120
)

$ErrorActionPreference = 'Stop'
if (-not (Get-Command Import-EtcdTopology -ErrorAction Ignore)) { Import-Module "$PSScriptRoot/../EtcdHa.psd1" }
$topology = Import-EtcdTopology -Path $TopologyPath
$staging = $StagingPath ? @{ StagingPath = $StagingPath } : @{}

# Prints what a step did, such as "Created (3)".
function Write-Step([string] $Name, [object[]] $Result) {
    $counts = $Result | Group-Object Status | ForEach-Object { "$($_.Name) ($($_.Count))" }
    Write-Host ('{0,-56} {1}' -f $Name, ($counts -join ', '))
}

$kubelets = $topology | Install-EtcdKubeletService @staging
Write-Step "1. Configure kubelet $($kubelets[0].KubeletVersion) to run etcd" $kubelets

$configs = $topology | New-EtcdKubeadmConfig @staging
Write-Step "2. Write the kubeadm configurations ($($configs[0].ApiVersion))" $configs

Write-Step '3. Create the CA' ($configs | New-EtcdCertificateAuthority)

$certificates = $configs | New-EtcdCertificateSet
Write-Step '4. Create four certificates for each member' $certificates

$files = $certificates | Copy-EtcdMemberFiles
$certificates | Test-EtcdMemberFiles | Out-Null
Write-Step '5. Copy the files to the hosts and verify them' $files

$pods = $certificates | Install-EtcdStaticPod
Write-Step '6. Install the static pod manifests' $pods

Write-Host '7. Wait until the cluster is healthy'
$pods | Test-EtcdClusterHealth -Wait -Timeout $TimeoutSec
