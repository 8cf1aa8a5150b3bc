#requires -Version 7.6
# Checks for drift as a team would, with one assertion per cluster.

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
    . $PSScriptRoot/../../src/ClusterTests/BeEtcdConformant.ps1
    if (Test-InsideLab) {
        Invoke-Lab reset
        $staging = Join-Path ([IO.Path]::GetTempPath()) "etcdha-conformance-$PID"
        $run = New-LabTopology | Install-EtcdCluster -StagingPath $staging -Confirm:$false -WarningAction SilentlyContinue
        $topology = $run.Topology
        $first = $topology.Members[0].Name
    }
}

AfterAll {
    if ($staging -and (Test-Path $staging)) { Remove-Item $staging -Recurse -Force }
}

Describe 'Should -BeEtcdConformant' {
    BeforeEach { Assert-InsideLab }

    It 'passes for a cluster that was just installed' {
        $run.Outcome | Should -Be 'Completed'
        $topology | Should -BeEtcdConformant -StagingPath $staging
    }

    It 'fails with every difference after drift, and passes after the drift is fixed' {
        Invoke-Lab ssh $first 'sudo chmod 644 /etc/kubernetes/pki/etcd/server.key && sudo touch /etc/kubernetes/manifests/etcd.yaml.bak'
        try {
            $topology | Should -Not -BeEtcdConformant -StagingPath $staging
            { $topology | Should -BeEtcdConformant -StagingPath $staging } | Should -Throw '*server.key: 0644*0600*'
            { $topology | Should -BeEtcdConformant -StagingPath $staging } | Should -Throw '*etcd.yaml.bak*'
        }
        finally {
            Invoke-Lab ssh $first 'sudo chmod 600 /etc/kubernetes/pki/etcd/server.key && sudo rm /etc/kubernetes/manifests/etcd.yaml.bak'
        }

        $topology | Should -BeEtcdConformant -StagingPath $staging
    }
}

Describe 'The tests that ship with the module' {
    BeforeEach { Assert-InsideLab }

    # A nested Pester run needs its own process. The package and the checkout have these tests in different folders.
    It 'pass on a healthy cluster that matches its topology, with AllowRestart <Allowed>' -ForEach @(
        @{ Allowed = 0; Passed = 9 }
        @{ Allowed = 1; Passed = 11 }
    ) {
        $script = Join-Path $TestDrive 'cluster.ps1'
        Set-Content $script @'
param($pester, $tests, $staging, [int] $allowed)
Import-Module $pester
$run = Invoke-Pester -Container (New-PesterContainer -Path $tests -Data @{ Topology = "$staging/topology.yaml"; StagingPath = $staging; AllowRestart = [bool] $allowed }) -PassThru -Output None
$run.Failed | ForEach-Object { "$($_.ExpandedPath): $($_.ErrorRecord)" }
"$($run.PassedCount) passed, $($run.FailedCount + $run.FailedContainersCount) failed"
'@
        $tests = "$((Get-Module EtcdHa).ModuleBase)/Tests", "$PSScriptRoot/../../src/ClusterTests" | Where-Object { Test-Path $_ } | Select-Object -First 1
        $program, $first = Get-PowerShellCommand
        $said = & $program @first -NoProfile -File $script (Get-Module Pester).Path $tests $staging $Allowed
        $said | Should -Be "$Passed passed, 0 failed"
    }
}
