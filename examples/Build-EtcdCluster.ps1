#requires -Version 7.4
<#
.SYNOPSIS
The documented procedure for a highly available etcd cluster, from a topology file to a healthy cluster.

.DESCRIPTION
Runs "Set up a High Availability etcd cluster with kubeadm" step by step: kubelet as service manager, kubeadm configurations,
certificate authority and certificates, copy, check, static pods, health. It can be run again: what is already right stays untouched.
Prints one line for each step and returns the health of every endpoint.

.PARAMETER TopologyPath
The topology file; New-EtcdTopology | Export-EtcdTopology writes one.

.PARAMETER StagingPath
The folder on the workstation that keeps the configurations and certificates, with the CA's key.

.PARAMETER TimeoutSec
Seconds the cluster has to become healthy.

.EXAMPLE
./Build-EtcdCluster.ps1 -TopologyPath ./etcd.yaml
#>
[CmdletBinding()]
param(
    [Parameter(Mandatory)]
    [string] $TopologyPath,

    [string] $StagingPath = 'etcd-staging',

    [int] $TimeoutSec = 120
)

$ErrorActionPreference = 'Stop'
$topology = Import-EtcdTopology -Path $TopologyPath

# Prints what a step did, such as "Created (3)".
function Write-Step([string] $Name, [object[]] $Result) {
    $counts = $Result | Group-Object Status | ForEach-Object { "$($_.Name) ($($_.Count))" }
    Write-Host ('{0,-56} {1}' -f $Name, ($counts -join ', '))
}

$kubelets = $topology | Install-EtcdKubeletService
Write-Step "1. Configure kubelet $($kubelets[0].KubeletVersion) to run etcd" $kubelets

$configs = $topology | New-EtcdKubeadmConfig -StagingPath $StagingPath
Write-Step "2. Write the kubeadm configurations ($($configs[0].ApiVersion))" $configs

Write-Step '3. Create the CA' ($configs | New-EtcdCertificateAuthority)

$certificates = $configs | New-EtcdCertificateSet
Write-Step '4. Create four certificates for each member' $certificates

$files = $certificates | Copy-EtcdMemberFiles
$wrong = $certificates | Test-EtcdMemberFiles | Where-Object { -not $_.Passed }
if ($wrong) {
    $wrong | Out-Host
    throw 'The files on the hosts failed verification; see the rows above.'
}
Write-Step '5. Copy the files to the hosts and verify them' $files

$pods = $certificates | Install-EtcdStaticPod
Write-Step '6. Install the static pod manifests' $pods

Write-Host '7. Wait until the cluster is healthy'
$pods | Test-EtcdClusterHealth -Wait -Timeout $TimeoutSec
