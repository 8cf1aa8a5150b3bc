#requires -Version 7.6
# The README's pipeline with the mistakes of a new user. The first error must name the cause, and its advice must lead to a healthy cluster.

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa

    # Returns the health, the errors, the warnings, the host messages and the duration of the README's pipeline.
    # Only with results does the health test report the cause of a failure as an error.
    function Invoke-Guide([switch] $WithResults) {
        $clock = [Diagnostics.Stopwatch]::StartNew()
        $all = & {
            $ErrorActionPreference = 'Continue'
            try {
                Import-EtcdTopology ./etcd.yaml | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet |
                    Copy-EtcdMemberFiles | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait -Quiet:(-not $WithResults)
            }
            catch { $_ }
        } *>&1
        @{
            Healthy  = $WithResults ? ($all.Passed -notcontains $false) : ($all | Where-Object { $_ -is [bool] })
            Errors   = @($all | Where-Object { $_ -is [Management.Automation.ErrorRecord] })
            Warnings = @($all | Where-Object { $_ -is [Management.Automation.WarningRecord] }).Message -join "`n"
            Messages = @($all | Where-Object { $_ -is [Management.Automation.InformationRecord] }) -join "`n"
            Seconds  = $clock.Elapsed.TotalSeconds
        }
    }

    function Assert-GuideSucceeds {
        $run = Invoke-Guide
        $run.Errors | Should -BeNullOrEmpty
        $run.Healthy | Should -BeTrue
    }

    # Runs the command in the last line of an error's advice.
    function Invoke-Advice($Failure) { . ([scriptblock]::Create(($Failure.ErrorDetails.RecommendedAction -split "`n")[-1])) }

    function Edit-File($Path, $Pattern, $Replacement) {
        Get-Item $Path | ForEach-Object { (Get-Content $_ -Raw) -replace $Pattern, $Replacement | Set-Content $_ -NoNewline }
    }

    function Get-ErrorId($Failure) { $Failure.FullyQualifiedErrorId -replace ',.*' }
}

Describe 'An edited file in the staging folder' -Tag Core {
    BeforeEach {
        Push-Location (New-Item -ItemType Directory (Join-Path $TestDrive (New-Guid)))
        New-EtcdTopology a=10.0.0.6, b=10.0.0.7, c=10.0.0.8 -KubernetesVersion v1.33.13 -EncryptionAlgorithm ECDSA-P256 | Export-EtcdTopology ./etcd.yaml
        $null = New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdStaticPodManifest
    }

    AfterEach { Pop-Location }

    It 'is refused with a diff, and its SAN is in the certificates after the recommended command' {
        Edit-File ./etcd-staging/*/kubeadmcfg.yaml 'serverCertSANs:' "serverCertSANs:`n        - etcd.example.com"

        { New-EtcdKubeadmConfig ./etcd.yaml } | Should -Throw -ErrorId 'StagedFileEdited,*'
        $failure = { New-EtcdCertificateSet ./etcd.yaml } | Should -Throw -ErrorId 'StagedFileEdited,*' -PassThru
        $failure.Exception.Message | Should -Match '(?m)^\+ +- etcd\.example\.com'
        Invoke-Advice $failure

        $server = (New-EtcdCertificateSet ./etcd.yaml -Member b).Certificates | Where-Object Name -EQ etcd/server
        "$($server.SubjectAlternativeName)" | Should -Match 'etcd\.example\.com'
        (Import-EtcdTopology ./etcd.yaml).ServerCertSans | Should -Be etcd.example.com
    }
}

Describe 'The pipeline of the kubeadm guide' {
    BeforeEach {
        Assert-InsideLab
        Invoke-Lab reset
        Push-Location (New-Item -ItemType Directory (Join-Path $TestDrive (New-Guid)))
        Copy-Item $env:ETCDHA_LAB_KNOWN_HOSTS ./known_hosts
        $topology = New-LabTopology -WarningAction SilentlyContinue
        $first, $second, $third = $topology.Members
        $topology | Export-EtcdTopology ./etcd.yaml
        Edit-File ./etcd.yaml ([regex]::Escape($env:ETCDHA_LAB_KNOWN_HOSTS)) './known_hosts'
    }

    AfterEach { Pop-Location }

    It 'fails the health test and names the member if one host fails in an early step' {
        Set-Content ./known_hosts (Get-Content ./known_hosts | Where-Object { $_ -notmatch [regex]::Escape($third.Address) })

        $run = Invoke-Guide

        $run.Healthy | Should -BeExactly $false
        $run.Warnings | Should -Match "Test-EtcdClusterHealth skips $third"
        Invoke-Advice $run.Errors[0]
        Assert-GuideSucceeds
    }

    It 'recommends one command that trusts all unknown hosts, and reports the location of the CA key once' {
        Edit-File ./etcd.yaml '\./known_hosts' './new/known_hosts'

        $run = Invoke-Guide

        $run.Healthy | Should -BeExactly $false
        $run.Errors.ForEach({ Get-ErrorId $_ }) | Should -Be (@('SshHostKeyUnknown') * 3)
        "$($run.Errors[2])" | Should -BeExactly "${third}: the same error as on $first."
        Invoke-Advice $run.Errors[0]
        $run = Invoke-Guide
        $run.Healthy | Should -BeTrue
        $run.Messages | Should -Match '(?s)ca\.key.*Copy-EtcdClientFiles.*Register-EtcdBackupSchedule'
        $run.Messages | Should -Not -Match '-DisableBootstrap'
        (Invoke-Guide).Messages | Should -BeNullOrEmpty
    }

    It 'says at once that one of three members cannot become healthy' {
        { Install-EtcdCluster ./etcd.yaml -Member $first.Name -Confirm:$false 3>$null 6>$null } | Should -Throw -ErrorId 'TooFewMembersStarted,*'

        Assert-GuideSucceeds
    }

    It 'checks only the selected members, and warns about the others' {
        Assert-GuideSucceeds

        $row = Install-EtcdStaticPod ./etcd.yaml | Where-Object Member -EQ $second.Name | Test-EtcdClusterHealth -WarningVariable warned 3>$null

        $row.Healthy | Should -BeTrue
        $row.UncheckedMembers | Should -Be $first.Name, $third.Name
        "$warned" | Should -Match "covers only $second"
    }

    It 'installs a flag from an edited kubeadmcfg.yaml after the recommended command' {
        $null = New-EtcdKubeadmConfig ./etcd.yaml | New-EtcdCertificateSet
        Edit-File ./etcd-staging/*/kubeadmcfg.yaml 'extraArgs:' "extraArgs:`n        - name: quota-backend-bytes`n          value: '4294967296'"

        $failure = { Copy-EtcdMemberFiles ./etcd.yaml -ErrorAction Stop } | Should -Throw -ErrorId 'StagedFileEdited,*' -PassThru

        Invoke-Advice $failure
        Assert-GuideSucceeds
        Invoke-Lab ssh $third.Name 'sudo cat /etc/kubernetes/manifests/etcd.yaml' | Out-String | Should -Match 'quota-backend-bytes=4294967296'
    }

    It 'explains <Id> within 30 s, also in the status, and succeeds without a prompt after the correction' -Tag FirstStart -ForEach @(
        @{ Id = 'ImageNotPulled'; Cause = 'etcd:3.5.99-0'; Pattern = 'imageTag: .*'; Mistake = 'imageTag: 3.5.99-0' }
        @{ Id = 'ManifestInvalid'; Cause = 'log-outputs'; Pattern = 'imageTag: .*'; Mistake = "`$0`nextraArgs:`n  log-outputs: /missing/etcd.log" }
        @{ Id = 'NeverStarted'; Cause = 'GOMEMLIMIT'; Pattern = 'imageTag: .*'; Mistake = "`$0`nextraEnvs:`n  - {name: GOMEMLIMIT, value: 8GB}" }
    ) {
        $correct = Get-Content ./etcd.yaml -Raw
        Edit-File ./etcd.yaml $Pattern $Mistake

        $run = Invoke-Guide -WithResults

        $run.Healthy | Should -BeExactly $false
        Get-ErrorId $run.Errors[0] | Should -Be ($Id -eq 'NeverStarted' ? 'StartCrashed' : 'MemberBlocked')
        "$($run.Errors[0])" | Should -Match $Cause
        @($run.Errors | Where-Object { "$_" -match $Cause }) | Should -HaveCount 1
        $run.Seconds | Should -BeLessThan 30
        $finding = (Get-EtcdCluster 3>$null).Findings[0]
        $finding.Id | Should -Be $Id
        $finding.Actions.Cmdlet | Should -Contain Install-EtcdCluster
        $finding.Evidence | Should -Match $Cause
        (Get-EtcdMember 3>$null).State | Should -Be StartFailed, StartFailed, StartFailed
        Set-Content ./etcd.yaml $correct
        Assert-GuideSucceeds
    }

    It 'writes no manifest with <Mistake>, which etcd would reject, and succeeds after the correction' -ForEach @(
        @{ Mistake = 'quota-backend-byte: 1'; Cause = 'did you mean --quota-backend-bytes' }
        @{ Mistake = 'auto-compaction-retention: 1d'; Cause = 'auto-compaction-retention=1d' }
    ) {
        $correct = Get-Content ./etcd.yaml -Raw
        Edit-File ./etcd.yaml 'imageTag: .*' "`$0`nextraArgs:`n  $Mistake"

        $run = Invoke-Guide

        $run.Healthy | Should -BeExactly $false
        Get-ErrorId $run.Errors[0] | Should -Be EtcdSettingRejected
        "$($run.Errors[0])" | Should -Match $Cause
        $topology.Members | ForEach-Object { Invoke-Lab ssh $_.Name 'sudo find /etc/kubernetes -name etcd.yaml' } | Should -BeNullOrEmpty
        Set-Content ./etcd.yaml $correct
        Assert-GuideSucceeds
    }

    It 'does not report lost data if only one member has never started' {
        $correct = Get-Content ./etcd.yaml -Raw
        Edit-File ./etcd.yaml "(?m)^( *)address: $($third.Address)" "`$0`n`$1extraArgs: {log-outputs: /missing/etcd.log}"

        { Install-EtcdCluster ./etcd.yaml -Confirm:$false 3>$null 6>$null } | Should -Throw -ErrorId 'MemberBlocked,*'

        (Get-EtcdMember 3>$null).State | Should -Be Healthy, Healthy, StartFailed
        $finding = (Get-EtcdCluster 3>$null).Findings | Where-Object Members -Contains $third.Name | Select-Object -First 1
        $finding.Evidence | Should -Match log-outputs
        Set-Content ./etcd.yaml $correct
        $advised = $finding.Actions.Command | Where-Object { $_ } | Select-Object -First 1
        $null = & ([scriptblock]::Create("$advised -Confirm:`$false")) 3>$null 6>$null
        Test-EtcdClusterHealth -Quiet | Should -BeTrue
    }

    It 'reports PortInUse if another process uses the peer port' -Tag FirstStart {
        # The previous test's connections can still be in TIME_WAIT on this port.
        $listener = 'use IO::Socket::INET; $s = IO::Socket::INET->new(LocalPort => 2380, Listen => 1, ReuseAddr => 1) or die; sleep 300'
        Invoke-Lab ssh $second.Name "sudo systemd-run --collect --unit squatter perl -e '$listener'"
        try { $run = Invoke-Guide -WithResults } finally { Invoke-Lab ssh $second.Name 'sudo systemctl stop squatter' }

        $run.Healthy | Should -BeExactly $false
        Get-ErrorId $run.Errors[0] | Should -Be MemberBlocked
        "$($run.Errors[0])" | Should -Match "(?s)PortInUse.*$second.* 2380"
        Assert-GuideSucceeds
    }

    It 'names the missing file if the kubelet crashes without its configuration' -Tag FirstStart {
        $null = Install-EtcdKubeletService ./etcd.yaml | New-EtcdKubeadmConfig | New-EtcdCertificateSet | Copy-EtcdMemberFiles
        Invoke-Lab ssh $second.Name 'sudo rm /etc/kubernetes/kubelet-etcd.yaml; sudo systemctl restart kubelet'

        $healthy = Install-EtcdStaticPod ./etcd.yaml -ErrorVariable failed -ErrorAction SilentlyContinue 3>$null |
            Test-EtcdClusterHealth -Wait -Quiet -WarningVariable warned -ErrorAction SilentlyContinue 3>$null 6>$null

        $healthy | Should -BeExactly $false
        "$failed $warned" | Should -Match "KubeletDown on $second.*kubelet-etcd.yaml does not exist"
        Assert-GuideSucceeds
    }

    It 'names the SSH user if the login fails' {
        Edit-File ./etcd.yaml 'user: ubuntu' 'user: debian'

        $run = Invoke-Guide

        Get-ErrorId $run.Errors[0] | Should -Be SshAuthenticationFailed
        "$($run.Errors[0])" | Should -Match debian
        Edit-File ./etcd.yaml 'user: debian' 'user: ubuntu'
        Assert-GuideSucceeds
    }

    It 'recommends New-EtcdCertificateSet if that step was skipped' {
        $null = New-EtcdKubeadmConfig ./etcd.yaml | Copy-EtcdMemberFiles -ErrorVariable failed -ErrorAction SilentlyContinue

        $failed[0].ErrorDetails.RecommendedAction | Should -Match New-EtcdCertificateSet
        "$($failed[1])" | Should -BeExactly "${second}: the same error as on $first."
        Assert-GuideSucceeds
    }

    It 'suggests the correct name for a misspelled field in the topology file' {
        Edit-File ./etcd.yaml 'user: ubuntu' 'usr: ubuntu'

        $failure = { Install-EtcdKubeletService ./etcd.yaml } | Should -Throw -PassThru

        "$failure" | Should -BeLike "*etcd.yaml*Did you mean 'user'?*"
        "$failure" | Should -Not -Match 'transformation|\?\.'
        Edit-File ./etcd.yaml 'usr: ubuntu' 'user: ubuntu'
        Assert-GuideSucceeds
    }
}
