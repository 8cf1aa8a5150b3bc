#requires -Version 7.6
<#
.SYNOPSIS
A health check for schedulers and monitoring. Exits with 0 if every endpoint is healthy and no certificate expires soon, and 1 otherwise.

.PARAMETER TopologyPath
The topology file.

.PARAMETER StagingPath
The staging folder. Its healthcheck-client certificate is used to query etcd.
The default is etcd-staging next to the topology file.

.PARAMETER DaysLeft
Certificates on the hosts that expire within this many days are reported.

.EXAMPLE
./Test-EtcdCluster.ps1 -TopologyPath ./etcd.yaml -DaysLeft 45
#>
[CmdletBinding()]
param(
    [Parameter(Mandatory)]
    [string] $TopologyPath,

    [string] $StagingPath,

    [int] $DaysLeft = 30
)

$ErrorActionPreference = 'Stop'
if (-not (Get-Command Import-EtcdTopology -ErrorAction Ignore)) { Import-Module "$PSScriptRoot/../EtcdHa.psd1" }
$topology = Import-EtcdTopology -Path $TopologyPath
$staging = $StagingPath ? @{ StagingPath = $StagingPath } : @{}

$health = $topology | Test-EtcdClusterHealth @staging -ErrorAction Ignore
$health | Out-Host

$limit = [DateTimeOffset]::UtcNow.AddDays($DaysLeft)
$files = $topology | Test-EtcdMemberFiles @staging -ErrorAction SilentlyContinue -ErrorVariable problems

# Of a file, only the expiry matters here. A host that cannot be read is still an error.
$problems | Where-Object FullyQualifiedErrorId -NotLike 'TestFailed,*' | ForEach-Object { throw $_ }
$expiring = $files | Where-Object { $_.NotAfter -and $_.NotAfter -lt $limit }
$expiring | Out-Host

if ($expiring -or ($health | Where-Object { -not $_.Healthy })) { exit 1 }
exit 0
