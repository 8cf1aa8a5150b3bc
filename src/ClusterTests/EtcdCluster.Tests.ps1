#requires -Version 7.6
<#
.SYNOPSIS
Tests that a cluster is healthy and matches its topology. Requires Pester 5.7 or 6.

.PARAMETER Topology
A topology, or the path of a topology file.

.PARAMETER StagingPath
The staging folder of the cluster. Default: etcd-staging next to the topology file.

.PARAMETER DaysLeft
The minimum number of days for which every certificate must remain valid.

.PARAMETER AllowRestart
Also runs the tests that repeat the installation and restart every member.
#>
param(
    [Parameter(Mandatory)] $Topology,
    [string] $StagingPath,
    [int] $DaysLeft = 30,
    [switch] $AllowRestart
)

BeforeDiscovery {
    Import-Module EtcdHa
    $members = (Get-EtcdMemberIdentity $Topology -WarningAction SilentlyContinue).Member.Name
}

BeforeAll {
    Import-Module EtcdHa
    . $PSScriptRoot/BeEtcdConformant.ps1
    $staging = if ($StagingPath) { @{ StagingPath = $StagingPath } } else { @{} }
    $quorum = (Get-EtcdCluster $Topology @staging).Quorum
    $health = Test-EtcdClusterHealth $Topology @staging -WarningAction SilentlyContinue -ErrorAction Ignore
    $files = Test-EtcdMemberFiles $Topology @staging -ErrorAction Ignore
}

Describe 'The cluster' -Tag ReadOnly {
    It 'has a leader and tolerates the failure of a member' {
        $quorum.HasQuorum | Should -BeTrue -Because "$($quorum.Summary)"
        $quorum.Leader | Should -Not -BeNullOrEmpty
        if ($quorum.Voters -gt 2) { $quorum.FaultTolerance | Should -BeGreaterThan 0 -Because "$($quorum.Summary)" }
    }

    It 'has only members that are in the topology' {
        $quorum.IsMemberListKnown | Should -BeTrue -Because 'a member must have returned the member list'
        $quorum.Members | Where-Object { -not $_.Member } | Should -BeNullOrEmpty
    }

    It 'matches its topology' {
        # A string is the path of a topology file.
        if ($Topology -is [string]) { $Topology = Import-EtcdTopology $Topology }
        $Topology | Should -BeEtcdConformant @staging
    }
}

Describe 'Member <_>' -Tag ReadOnly -ForEach $members {
    It 'is healthy and has no alarms' {
        $row = $health | Where-Object Member -EQ $_
        $row.Healthy | Should -BeTrue -Because $row.Error
        $row.Alarms | Should -BeNullOrEmpty
    }

    It 'has no certificate that expires soon' {
        $certificates = @($files | Where-Object Member -EQ $_ | Where-Object Path -Like *.crt)
        $certificates | Should -Not -BeNullOrEmpty -Because 'the files on the host must have been read'
        $certificates.Where({ -not $_.NotAfter }).Path | Should -BeNullOrEmpty -Because 'every certificate must be readable'
        $limit = [datetimeoffset]::Now.AddDays($DaysLeft)
        $certificates.Where({ $_.NotAfter -lt $limit }).ForEach({ "$($_.Path) expires $($_.NotAfter)" }) | Should -BeNullOrEmpty
    }
}

Describe 'Maintenance' -Tag Changing -Skip:(-not $AllowRestart) {
    BeforeAll {
        $health.Passed | Should -Not -Contain $false -Because 'only a healthy cluster may be restarted'
        Compare-EtcdCluster $Topology @staging -ErrorAction Stop | Should -BeNullOrEmpty -Because 'the installation must change nothing'
    }

    It 'changes nothing when the installation is repeated' {
        (Install-EtcdCluster $Topology @staging -Confirm:$false 6>$null).Outcome | Should -Be 'Unchanged'
    }

    It 'keeps the cluster healthy through a rolling restart' {
        (Restart-EtcdMember $Topology @staging -Confirm:$false 6>$null).Details.Status | Sort-Object -Unique | Should -Be 'Restarted'
        Test-EtcdClusterHealth $Topology @staging -Quiet | Should -BeTrue
    }
}
