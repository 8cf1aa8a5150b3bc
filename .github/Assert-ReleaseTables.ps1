#requires -Version 7.6
<#
.SYNOPSIS
Fails if the table of Kubernetes releases or of etcd advisories is older than 60 days. The release workflow runs this script.

.PARAMETER Today
The day of the release.

.PARAMETER Path
The folder with the two tables.
#>
[CmdletBinding()]
param(
    [datetime] $Today = [datetime]::UtcNow,
    [string] $Path = "$PSScriptRoot/../src/EtcdHa.Core/Configuration/Releases"
)

$ErrorActionPreference = 'Stop'
$maxDays = 60

$outdated = foreach ($file in 'KubernetesReleases.cs', 'EtcdAdvisories.cs') {
    $line = Select-String 'const string AsOf = "(.+)"' (Join-Path $Path $file) -List
    if (-not $line) { throw "$file has no constant AsOf." }

    # A month without a day counts from its first day.
    $asOf = $line.Matches.Groups[1].Value
    $days = ($Today.Date - [datetime] $asOf).Days
    if ($days -gt $maxDays) { "$file is $days days old (AsOf is $asOf)." }
}

if ($outdated) {
    throw "$outdated A release allows $maxDays days. See 'New etcd and Kubernetes releases' in CONTRIBUTING.md."
}
