#requires -Version 7.6
# Tests that need no hosts: the module itself, its help, and errors that occur before any change.

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
}

Describe 'The module' -Tag Core {
    It 'runs on the requested version of PowerShell' -Skip:(-not $env:ETCDHA_TEST_POWERSHELL) {
        "$($PSVersionTable.PSVersion)" | Should -BeLike "$env:ETCDHA_TEST_POWERSHELL.*"
    }

    It 'has a valid manifest whose cmdlets use approved verbs' {
        $module = Get-Module EtcdHa
        Test-ModuleManifest (Join-Path $module.ModuleBase 'EtcdHa.psd1') | Should -Not -BeNullOrEmpty
        (Get-Command -Module EtcdHa).Verb | Where-Object { $_ -notin (Get-Verb).Verb } | Should -BeNullOrEmpty
    }

    It 'can be removed and imported again' {
        Remove-Module EtcdHa
        Import-Module EtcdHa
        (New-EtcdMember infra0 10.0.0.6).Name | Should -Be 'infra0'
    }

    It 'works in parallel runspaces' {
        $manifest = Join-Path (Get-Module EtcdHa).ModuleBase 'EtcdHa.psd1'
        $names = 1..6 | ForEach-Object -Parallel { Import-Module $using:manifest; (New-EtcdMember "infra$_" "10.0.0.$_").Name } -ThrottleLimit 3
        $names | Sort-Object | Should -Be (1..6 | ForEach-Object { "infra$_" })
    }

    It 'completes the Kubernetes versions and key algorithms' {
        (TabExpansion2 'New-EtcdTopology -KubernetesVersion v1.36').CompletionMatches.CompletionText | Should -Contain 'v1.36.8'
        (TabExpansion2 'New-EtcdTopology -EncryptionAlgorithm E').CompletionMatches | Should -Not -BeNullOrEmpty
    }
}

Describe 'Get-Help' -Tag Core {
    It 'shows the examples of a cmdlet' {
        (Get-Help Install-EtcdCluster -Full).Examples.Example.Code | Should -Not -BeNullOrEmpty
    }

    It 'shows the topic <_>' -ForEach 'about_EtcdHa', 'about_EtcdHa_Errors' {
        Get-Help $_ | Should -Match 'SHORT DESCRIPTION'
    }
}

Describe 'Invalid input' {
    It 'fails with <Id> and a recommended action' -ForEach @(
        @{ Id = 'MemberNameInvalid'; Call = { New-EtcdMember infra_0 10.0.0.6 } }
        @{ Id = 'MemberAddressLoopback'; Call = { New-EtcdTopology a=127.0.0.1, b=10.0.0.7, c=10.0.0.8 } }
        @{ Id = 'MemberAddressUnspecified'; Call = { New-EtcdMember infra0 0.0.0.0 } }
        @{ Id = 'MemberNameDuplicate'; Call = { (New-EtcdMember a 10.0.0.6), (New-EtcdMember a 10.0.0.7), (New-EtcdMember b 10.0.0.8) | New-EtcdTopology } }
        @{ Id = 'MemberAddressDuplicate'; Call = { (New-EtcdMember a 10.0.0.6), (New-EtcdMember b 10.0.0.6), (New-EtcdMember c 10.0.0.8) | New-EtcdTopology } }
        @{ Id = 'MemberAddressFamilyMixed'; Call = { (New-EtcdMember a 10.0.0.6), (New-EtcdMember b fd00::7), (New-EtcdMember c 10.0.0.8) | New-EtcdTopology } }
        @{ Id = 'KubernetesVersionUnsupported'; Call = { New-EtcdMember a 10.0.0.6 | New-EtcdTopology -KubernetesVersion v9.9.9 } }
    ) {
        $failure = $Call | Should -Throw -PassThru
        $failure.FullyQualifiedErrorId | Should -BeLike "$Id,*"
        $failure.Exception | Should -BeOfType EtcdHa.EtcdTopologyException
        $failure.ErrorDetails.RecommendedAction | Should -Not -BeNullOrEmpty
    }

    It 'throws an exception that can be caught by type' {
        $caught = try { New-EtcdMember infra_0 10.0.0.6 } catch [EtcdHa.EtcdTopologyException] { $_ }
        $caught.FullyQualifiedErrorId | Should -BeLike 'MemberNameInvalid,*'
    }

    It 'in a topology file is reported with its line and column' {
        $file = Join-Path $TestDrive 'bad.yaml'
        "apiVersion: etcdha/v1`nkind: EtcdTopology`nkubernetesVersoin: v1.36.3`nmembers:`n- name: infra0`n  address: 10.0.0.6" | Set-Content $file
        $failure = { Import-EtcdTopology $file -ErrorAction Stop } | Should -Throw -PassThru
        $failure.FullyQualifiedErrorId | Should -BeLike 'TopologyFileFieldUnknown,*'
        "$failure" | Should -Match "\(3,1\).*'kubernetesVersion'"
    }

    It 'gives a warning if the number of members is even' {
        (New-EtcdMember a 10.0.0.6), (New-EtcdMember b 10.0.0.7) |
            New-EtcdTopology -KubernetesVersion v1.36.3 -WarningVariable warnings -WarningAction SilentlyContinue | Out-Null
        $warnings | Should -HaveCount 1
    }

    It 'is refused if the CA certificate is a leaf certificate, or the key belongs to another certificate' {
        $set = New-EtcdMember a 10.0.0.6 | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256 -WarningAction SilentlyContinue | New-EtcdCertificateSet -StagingPath (Join-Path $TestDrive 'staging')
        $server = $set.Certificates | Where-Object Name -EQ 'etcd/server'
        $ca = Join-Path $set.StagingPath 'pki/etcd/ca.crt'
        $other = Join-Path $TestDrive 'other'
        ({ Import-EtcdCertificateAuthority $server.Path $server.KeyPath -StagingPath $other } | Should -Throw -PassThru).Exception | Should -BeOfType EtcdHa.EtcdCertificateException
        ({ Import-EtcdCertificateAuthority $ca $server.KeyPath -StagingPath $other } | Should -Throw -PassThru).FullyQualifiedErrorId | Should -BeLike 'CertificateKeyMismatch,*'
        $other | Should -Not -Exist
    }

    It 'fails with PathNotFound if the staging folder to remove does not exist' {
        $failure = { Remove-EtcdStaging (Join-Path $TestDrive 'typo') -Confirm:$false -ErrorAction Stop } | Should -Throw -PassThru
        $failure.FullyQualifiedErrorId | Should -BeLike 'PathNotFound,*'
    }
}

Describe 'Without reachable hosts' {
    BeforeAll {
        $topology = '10.0.0.6', '10.0.0.7', '10.0.0.8' |
            ForEach-Object { $i = 0 } { New-EtcdMember "infra$i" $_; $i++ } |
            New-EtcdTopology -KubernetesVersion v1.36.3
        $staging = Join-Path $TestDrive 'staging'
    }

    It 'New-EtcdStaticPodManifest creates the manifests, and a second run changes nothing' {
        ($topology | New-EtcdStaticPodManifest -StagingPath $staging).Status | Should -Be 'Created', 'Created', 'Created'
        ($topology | New-EtcdStaticPodManifest -StagingPath $staging).Status | Should -Be 'Unchanged', 'Unchanged', 'Unchanged'
    }

    It 'Get-EtcdImage returns the same images as kubeadm' {
        (Get-EtcdImage v1.13.12, v1.36.3).Image | Should -Be 'k8s.gcr.io/etcd:3.2.24', 'registry.k8s.io/etcd:3.6.8-0'
    }

    It 'an etcd version that is incompatible with the Kubernetes version is refused, and a compatible one is recommended' {
        $refusal = { New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -KubernetesVersion v1.36.3 -ImageTag 3.5.16-0 } |
            Should -Throw -ErrorId 'ImageTagIncompatible,*' -PassThru
        $refusal.ErrorDetails.RecommendedAction | Should -Match '3\.6\.8-0'
    }

    It 'Format-EtcdHealth reproduces the output of etcdctl v3 and v2, with the exit code' {
        $rows = $topology.Members | ForEach-Object {
            [EtcdHa.EtcdEndpointHealth] @{ Topology = $topology; Member = $_; Endpoint = "https://$($_.Address):2379"; Healthy = $true; Took = '0:0:0.0121' }
        }
        ($rows | Format-EtcdHealth).Lines[0] | Should -Be 'https://10.0.0.6:2379 is healthy: successfully committed proposal: took = 12.1ms'
        ($rows | Format-EtcdHealth -Style V2).Lines[-1] | Should -Be 'cluster is healthy'
        ($rows | Format-EtcdHealth -Style V2).ExitCode | Should -Be 0
    }

    It 'no view of an SSH target shows its password' {
        $credential = [pscredential]::new('operator', (ConvertTo-SecureString 'Tr0ub4dor' -AsPlainText -Force))
        $target = New-EtcdSshTarget 10.0.0.6 -Credential $credential -SudoPassword $credential.Password
        $target.User | Should -Be 'operator'
        $shown = "$target", ($target | Out-String), ($target | Format-List * | Out-String), ($target | ConvertTo-Json -Depth 4 -WarningAction SilentlyContinue)
        $shown -join "`n" | Should -Not -Match 'Tr0ub4dor'
        $shown[0] | Should -Match '10\.0\.0\.6'
    }

    It 'Export-EtcdTopology omits a password, and warns about it' {
        $credential = [pscredential]::new('operator', (ConvertTo-SecureString 'Tr0ub4dor' -AsPlainText -Force))
        $file = Join-Path $TestDrive 'secret.yaml'
        $warnings = $null
        New-EtcdMember infra0 10.0.0.6 -SshTarget (New-EtcdSshTarget 10.0.0.6 -Credential $credential) | New-EtcdTopology -WarningAction SilentlyContinue |
            Export-EtcdTopology $file -WarningVariable warnings -WarningAction SilentlyContinue
        Get-Content $file -Raw | Should -Not -Match 'Tr0ub4dor'
        $warnings | Should -HaveCount 1
    }

    It 'Test-EtcdHost reports an unreachable host as a failed row and one error, and -Quiet returns false' {
        $unreachable = New-EtcdMember infra0 10.0.0.6 -SshTarget (New-EtcdSshTarget 127.0.0.1 -Port 1 -UserName ubuntu) |
            New-EtcdTopology -WarningAction SilentlyContinue
        $rows = $unreachable | Test-EtcdHost -ErrorAction SilentlyContinue -ErrorVariable failed
        $failed.FullyQualifiedErrorId | Should -BeLike 'TestFailed,*'
        $rows | Should -HaveCount 1
        $rows.Severity | Should -Be 'Error'
        $rows.Remedy | Should -Not -BeNullOrEmpty
        $rows | Out-String -Width 80 | Should -Match 'Error'
        $unreachable | Test-EtcdHost -Quiet | Should -BeFalse
    }

    It 'Get-EtcdPlan writes an error for an unreachable host, and returns no plan' {
        $unreachable = New-EtcdMember infra0 10.0.0.6 -SshTarget (New-EtcdSshTarget 127.0.0.1 -Port 1 -UserName ubuntu) |
            New-EtcdTopology -WarningAction SilentlyContinue
        $plan = $unreachable | Get-EtcdPlan -StagingPath $staging -ErrorVariable failed -ErrorAction SilentlyContinue
        $plan | Should -BeNullOrEmpty
        $failed | Should -HaveCount 1
        $failed[0].Exception | Should -BeOfType EtcdHa.EtcdSshException
    }
}
