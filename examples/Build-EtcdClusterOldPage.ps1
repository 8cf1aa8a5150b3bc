#requires -Version 7.6
<#
.SYNOPSIS
Builds an etcd cluster as the kubeadm guide for Kubernetes 1.13 to 1.22 described it.

.DESCRIPTION
Uses the same cmdlets as Build-EtcdCluster.ps1. The generated files depend on the Kubernetes version in the topology and on the kubelet
on the hosts. For 1.13, the drop-in uses flags, the configuration uses v1beta1, and the certificates and manifest match kubeadm 1.13.
You can run the script again: it changes only what differs from the topology.

Shows the result of each step and returns the health in the format of "etcdctl cluster-health". The exit code is the same as etcdctl's:
0 if the cluster is healthy, and 5 otherwise.

.PARAMETER TopologyPath
The topology file, with a kubernetesVersion from 1.13 to 1.22.

.PARAMETER StagingPath
The folder on the workstation that stores the configurations, the certificates and the CA key.
The default is etcd-staging next to the topology file.

.PARAMETER TimeoutSec
The number of seconds to wait for the cluster to become healthy.

.EXAMPLE
./Build-EtcdClusterOldPage.ps1 -TopologyPath ./etcd-1.13.yaml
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

# Configure the kubelet as the service manager for etcd. These versions use flags instead of a configuration file.
$topology | Install-EtcdKubeletService @staging | Out-Host

# Create the configurations, the CA and the certificates. The guide does this on HOST0; EtcdHa does it on the workstation.
$configs = $topology | New-EtcdKubeadmConfig @staging
$configs | Out-Host
$certificates = $configs | New-EtcdCertificateAuthority | New-EtcdCertificateSet
$certificates | Out-Host

# Copy the files to the hosts and verify them.
$certificates | Copy-EtcdMemberFiles | Out-Host
$certificates | Test-EtcdMemberFiles | Out-Null

# Install the manifests and report the health in the guide's format.
$pods = $certificates | Install-EtcdStaticPod
$pods | Out-Host
$health = $pods | Test-EtcdClusterHealth -Wait -Timeout $TimeoutSec -ErrorAction Continue | Format-EtcdHealth -Style V2
$health.Lines
exit $health.ExitCode
