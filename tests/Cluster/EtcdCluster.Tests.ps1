#requires -Version 7.4
<#
.SYNOPSIS
Is your cluster healthy, and what its topology wants? For Pester 5.7 and 6.

.PARAMETER Topology
The topology's file, or the topology.

.PARAMETER StagingPath
The staging folder the cluster was built with. Default: etcd-staging beside the topology's file.

.PARAMETER DaysLeft
How long every certificate has to be valid at least.
#>
param(
    [Parameter(Mandatory)] $Topology,
    [string] $StagingPath,
    [int] $DaysLeft = 30
)

BeforeDiscovery {
    Import-Module EtcdHa
    $members = (Get-EtcdMemberIdentity $Topology -WarningAction SilentlyContinue).Member.Name
}

BeforeAll {
    Import-Module EtcdHa
    . $PSScriptRoot/BeEtcdConformant.ps1
    $staging = if ($StagingPath) { @{ StagingPath = $StagingPath } } else { @{} }
    $quorum = (Get-EtcdCluster $Topology @staging -ThroughSsh -Timeout 30).Quorum
    $health = Test-EtcdClusterHealth $Topology @staging -WarningAction SilentlyContinue
    $files = Test-EtcdMemberFiles $Topology @staging
}

Describe 'The cluster' -Tag ReadOnly {
    It 'has a leader, and goes on when a member is lost' {
        $quorum.HasQuorum | Should -BeTrue -Because "$($quorum.Summary)"
        $quorum.Leader | Should -Not -BeNullOrEmpty
        if ($quorum.Voters -gt 2) { $quorum.FaultTolerance | Should -BeGreaterThan 0 -Because "$($quorum.Summary)" }
    }

    It 'has no other members than the topology' {
        $quorum.Members | Where-Object { -not $_.Member } | Should -BeNullOrEmpty
    }

    It 'is what its topology wants' {
        # A text is the topology's path.
        if ($Topology -is [string]) { $Topology = Import-EtcdTopology $Topology }
        $Topology | Should -BeEtcdConformant @staging
    }
}

Describe 'Member <_>' -Tag ReadOnly -ForEach $members {
    It 'is healthy, without an alarm' {
        $row = $health | Where-Object Member -EQ $_
        $row.Healthy | Should -BeTrue -Because $row.Error
        $row.Alarms | Should -BeNullOrEmpty
    }

    It 'has certificates for some time' {
        $files | Where-Object Member -EQ $_ | Where-Object NotAfter | Where-Object NotAfter -LT ([datetimeoffset]::Now.AddDays($DaysLeft)) | ForEach-Object { "$($_.Path) ends $($_.NotAfter)" } | Should -BeNullOrEmpty
    }
}

Describe 'A change' -Tag Changing {
    It 'is not needed: a second run has nothing to do' {
        (Install-EtcdCluster $Topology @staging -Confirm:$false 6>$null).Outcome | Should -Be 'Unchanged'
    }

    It 'restarts one member after the other, and the cluster serves on' {
        (Restart-EtcdMember $Topology @staging -Confirm:$false 6>$null).Details.Status | Sort-Object -Unique | Should -Be 'Restarted'
        Test-EtcdClusterHealth $Topology @staging -Quiet | Should -BeTrue
    }
}
