#requires -Version 7.6
# The steps of the kubeadm guide, one at a time. Each test depends on the tests before it.

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
    if (Test-InsideLab) {
        Invoke-Lab reset
        $topology = New-LabTopology
        $first, $second, $third = $topology.Members.Name
        $staging = Join-Path ([IO.Path]::GetTempPath()) "etcdha-acceptance-$PID"
    }
}

AfterAll {
    if ($staging -and (Test-Path $staging)) { Remove-Item $staging -Recurse -Force }
}

Describe 'The kubeadm guide' {
    BeforeEach { Assert-InsideLab }

    Context 'with -WhatIf' {
        It 'changes neither the hosts nor the workstation' {
            $look = 'sudo find /etc /home -printf "%p %m %s %T@ "'
            $before = Invoke-Lab ssh $first $look
            $before | Should -Match '/etc/hostname'
            $topology | Install-EtcdKubeletService -WhatIf | Should -BeNullOrEmpty
            $topology | New-EtcdKubeadmConfig -StagingPath $staging -WhatIf | Should -BeNullOrEmpty
            $topology | New-EtcdCertificateAuthority -StagingPath $staging -WhatIf | Should -BeNullOrEmpty
            $topology | New-EtcdCertificateSet -StagingPath $staging -WhatIf | Should -BeNullOrEmpty
            $topology | Copy-EtcdMemberFiles -StagingPath $staging -WhatIf | Should -BeNullOrEmpty
            $topology | Install-EtcdStaticPod -WhatIf | Should -BeNullOrEmpty
            $staging | Should -Not -Exist
            Invoke-Lab ssh $first $look | Should -Be $before
        }
    }

    Context 'before the installation' {
        It 'Test-EtcdHost checks every host, and returns one row for each check' {
            $rows = $topology | Test-EtcdHost -Detailed -StagingPath $staging -SkipDiskLatency
            $rows | Should -BeOfType EtcdHa.EtcdHostCheck
            $rows.Member.Name | Sort-Object -Unique | Should -Be $first, $second, $third
            $rows | Where-Object Severity -EQ Error | Should -BeNullOrEmpty
            $rows | Where-Object Check -EQ Reachability | Should -Not -BeNullOrEmpty
            $topology | Test-EtcdHost -StagingPath $staging -SkipDiskLatency | Where-Object Severity -EQ Passed | Should -HaveCount 3
            $topology | Test-EtcdHost -StagingPath $staging -SkipDiskLatency -Quiet | Should -BeTrue
        }

        It 'Get-EtcdPlan lists the changes, and shows no private key' {
            $plan = $topology | Get-EtcdPlan -StagingPath $staging -WarningAction SilentlyContinue
            $plan.IsEmpty | Should -BeFalse
            $plan.Steps.Number | Should -Be (1..$plan.Steps.Count)
            $shown = $plan | Out-String -Width 120
            $shown | Should -Match "(?m)^  host: $first .*kubelet"
            $shown | Should -Match '(?m)^  \+ /etc/kubernetes/manifests/etcd\.yaml'
            $shown.Trim() -replace '\s+', ' ' | Should -BeLike "*$($plan.Summary)"
            $plan.Hosts.IsEtcdRunning | Should -Be $false, $false, $false
            $staging | Should -Not -Exist
            $plan | ConvertTo-Json -Depth 5 | Should -Not -MatchExactly 'PRIVATE KEY'
        }
    }

    Context 'step by step' -Tag Core {
        It 'configures the kubelet as the service manager on every host' {
            $services = $topology | Install-EtcdKubeletService
            $services.Member.Name | Sort-Object | Should -Be $first, $second, $third
            $services.ActiveState | Sort-Object -Unique | Should -Be 'active'
            $services | Should -BeOfType EtcdHa.EtcdKubeletService
        }

        It 'creates a CA, and a kubeadm configuration and four certificates for each member' {
            $configs = $topology | New-EtcdKubeadmConfig -StagingPath $staging
            $configs.Path | Should -Exist
            $configs[0].Content | Should -Match 'apiVersion: "?kubeadm.k8s.io/v1beta4'
            ($configs | New-EtcdCertificateAuthority).HasKey | Should -BeTrue
            $script:certificates = $configs | New-EtcdCertificateSet
            $certificates | Should -HaveCount 3
            $certificates.Certificates | Should -HaveCount 12
            $certificates.Certificates.Path | Should -Exist
        }

        It 'copies the files to every host, and the CA key only to the first host' {
            $copies = $certificates | Copy-EtcdMemberFiles
            ($copies | Where-Object IncludesCaKey).Member.Name | Should -Be $first
            Invoke-Lab ssh $first 'sudo stat -c %a:%U:%G /etc/kubernetes/pki/etcd/ca.key' | Should -Be '600:root:root'
            { Invoke-Lab ssh $second 'sudo test -e /etc/kubernetes/pki/etcd/ca.key' } | Should -Throw
        }

        It 'verifies the files that the guide lists, and returns one row for each file' {
            $rows = $certificates | Test-EtcdMemberFiles
            $rows | Where-Object { -not $_.Passed } | Should -BeNullOrEmpty
            $rows | Group-Object { $_.Member.Name } | Should -HaveCount 3
            ($rows | Where-Object Path -like '*/ca.key').Member.Name | Should -Be $first
            $certificates | Test-EtcdMemberFiles -Quiet | Should -BeTrue
        }

        It 'starts a healthy cluster' {
            $rows = $certificates | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait
            $rows.Member.Name | Should -Be $first, $second, $third
            $rows.Healthy | Should -Not -Contain $false
            $rows.ClusterId | Sort-Object -Unique | Should -HaveCount 1
            $rows | Where-Object IsLeader | Should -HaveCount 1
        }

        It 'also reports a healthy cluster with -ThroughSsh and with -Quiet' {
            ($topology | Test-EtcdClusterHealth -StagingPath $staging -ThroughSsh).Healthy | Should -Be $true, $true, $true
            $topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet | Should -BeTrue
        }
    }

    Context 'on the running cluster' -Tag Core {
        It 'reports the state Ok and three healthy members' {
            $status = $topology | Get-EtcdCluster -StagingPath $staging
            $status.State | Should -Be 'Ok' -Because $status.Reason
            $status.Healthy | Should -Be 3
            $status | Out-String -Width 200 | Should -Match $status.Leader
        }

        It 'takes a backup and verifies it' {
            $backup = $topology | Backup-EtcdCluster (Join-Path $TestDrive 'backups') -StagingPath $staging
            $backup.IsVerified | Should -BeTrue
            Test-EtcdSnapshot $backup.Snapshot.Path -Quiet | Should -BeTrue
        }
    }

    Context 'after the installation' {
        It 'a second run of the pipeline changes nothing' {
            $pods = $topology | Install-EtcdKubeletService | New-EtcdKubeadmConfig -StagingPath $staging | New-EtcdCertificateSet |
                Copy-EtcdMemberFiles | Install-EtcdStaticPod -OutVariable placed
            $pods.Status | Should -Be 'Unchanged', 'Unchanged', 'Unchanged'
            $placed.Steps.Change | Sort-Object -Unique | Should -Be 'Unchanged'
            ($topology | Install-EtcdKubeletService).Steps.Change | Sort-Object -Unique | Should -Be 'Unchanged'
            ($topology | New-EtcdKubeadmConfig -StagingPath $staging).Status | Sort-Object -Unique | Should -Be 'Unchanged'
            ($topology | Copy-EtcdMemberFiles -StagingPath $staging).Steps.Change | Sort-Object -Unique | Should -Be 'Unchanged'
        }

        It 'the plan is empty, and Install-EtcdCluster changes nothing' {
            $plan = $topology | Get-EtcdPlan -StagingPath $staging
            $plan.IsEmpty | Should -BeTrue
            ($plan | Out-String).Trim() | Should -BeLike "*$($plan.Summary)*"
            $run = $topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false
            $run.Outcome | Should -Be 'Unchanged'
        }

        It 'the HTML report is self-contained and contains no private key' {
            $page = Join-Path $TestDrive 'report.html'
            $topology | Get-EtcdCluster -Detailed -StagingPath $staging | Export-EtcdStatus -Format Html -Path $page
            $html = Get-Content $page -Raw
            $html | Should -Match '(?s)^<!doctype html>.*</html>\s*$'
            $html | Should -Match $third
            $html | Should -Not -MatchExactly 'PRIVATE KEY'
            $html | Should -Not -Match '<(script|link)[^>]*(src|href)='
        }

        It 'the health test passes with an exported and imported topology' {
            $file = Join-Path $staging 'etcd.yaml'
            $topology | Export-EtcdTopology $file
            $health = Import-EtcdTopology $file | Test-EtcdClusterHealth -StagingPath $staging
            $health.Healthy | Should -Be $true, $true, $true
        }
    }

    Context 'with a wrong file mode on a host' {
        It 'Test-EtcdMemberFiles names the file and the cause, and Copy-EtcdMemberFiles fixes it' {
            Invoke-Lab ssh $second 'sudo chmod 0644 /etc/kubernetes/pki/etcd/peer.key'
            $wrong = $topology | Test-EtcdMemberFiles -StagingPath $staging -ErrorAction Ignore | Where-Object { -not $_.Passed }
            $wrong.Path | Should -Be '/etc/kubernetes/pki/etcd/peer.key'
            $wrong.Member.Name | Should -Be $second
            $wrong.Findings | Should -Match '0600'
            ($topology | Copy-EtcdMemberFiles -StagingPath $staging -Member $second).Steps |
                Where-Object Change -NE Unchanged | Should -HaveCount 1
            $topology | Test-EtcdMemberFiles -StagingPath $staging -Quiet | Should -BeTrue
        }

        It 'the plan has only that change, and Install-EtcdCluster applies it' {
            Invoke-Lab ssh $third 'sudo chmod 0644 /etc/kubernetes/pki/etcd/peer.key'
            $plan = $topology | Get-EtcdPlan -StagingPath $staging
            $plan.Steps | Should -HaveCount 1
            $plan.Steps[0].Target | Should -Be '/etc/kubernetes/pki/etcd/peer.key'
            $plan.Steps[0].Member.Name | Should -Be $third
            $run = $topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false -WarningAction SilentlyContinue
            $run.Outcome | Should -Be 'Completed'
            ($topology | Get-EtcdPlan -StagingPath $staging).IsEmpty | Should -BeTrue
            ($topology | Get-EtcdRunJournal -Newest 1).Journals.Member.Name | Should -Contain $third
        }
    }

    Context 'with one host powered off' {
        It 'reports two healthy members, and the error of the third' {
            Invoke-Lab off $third
            $rows = $topology | Test-EtcdClusterHealth -StagingPath $staging -ErrorAction Ignore
            ($rows | Where-Object Healthy).Member.Name | Should -Be $first, $second
            $down = $rows | Where-Object { -not $_.Healthy }
            $down.Member.Name | Should -Be $third
            $down.Error | Should -Not -BeNullOrEmpty
            ($rows | Out-String -Width 120) -replace '\s+', ' ' | Should -Match ([regex]::Escape($down.Error))
        }

        It 'continues with the other hosts, and names the unreachable host' {
            $services = $topology | Install-EtcdKubeletService -ErrorVariable failed -ErrorAction SilentlyContinue
            $services.Member.Name | Sort-Object | Should -Be $first, $second
            $failed | Should -HaveCount 1
            $failed[0].Exception | Should -BeOfType EtcdHa.EtcdSshException
            "$($failed[0])" | Should -Match $third
        }

        It 'reports three healthy members after the host is powered on' {
            Invoke-Lab on $third
            ($topology | Test-EtcdClusterHealth -StagingPath $staging -Wait -Timeout 90).Healthy | Should -Be $true, $true, $true
        }
    }

    Context 'with private keys in the staging folder' {
        It 'Remove-EtcdStaging -KeepCaKey removes all keys except the CA key' {
            Remove-EtcdStaging $staging -KeepCaKey -Confirm:$false
            (Get-ChildItem $staging -Recurse -File -Filter *.key).Name | Should -Be 'ca.key'
        }

        It 'the health test, the comparison, the plan and the installation work without the removed keys' {
            $topology | Test-EtcdClusterHealth -StagingPath $staging -Quiet | Should -BeTrue
            $topology | Compare-EtcdCluster -StagingPath $staging | Should -BeNullOrEmpty
            ($topology | Get-EtcdPlan -StagingPath $staging).IsEmpty | Should -BeTrue
            ($topology | Install-EtcdCluster -StagingPath $staging -Confirm:$false).Outcome | Should -Be 'Unchanged'
        }

        It 'Remove-EtcdStaging removes all keys' {
            Remove-EtcdStaging $staging -Confirm:$false
            Get-ChildItem $staging -Recurse -File -Filter *.key | Should -BeNullOrEmpty
        }
    }
}

Describe 'A failed connection to a host' {
    BeforeEach { Assert-InsideLab }

    It 'reports <Id> as <Type>' -ForEach @(
        @{ Id = 'SshHostUnreachable'; Type = 'EtcdHa.EtcdSshException'; Target = { New-EtcdSshTarget $address -Port 2 -UserName ubuntu @keys } }
        @{ Id = 'SshHostKeyUnknown'; Type = 'EtcdHa.EtcdSshHostKeyException'; Target = { New-EtcdSshTarget $address -UserName ubuntu -IdentityFile $env:ETCDHA_LAB_KEY -KnownHostsFile (Join-Path $TestDrive 'known_hosts') } }
        @{ Id = 'SshAuthenticationFailed'; Type = 'EtcdHa.EtcdSshAuthenticationException'; Target = { New-EtcdSshTarget $address -UserName nobody @keys } }
        @{ Id = 'SudoPasswordRequired'; Type = 'EtcdHa.EtcdSudoException'; Target = { New-EtcdSshTarget $address -UserName operator @keys } }
    ) {
        $address = $topology.Members[0].Address
        $keys = @{ IdentityFile = $env:ETCDHA_LAB_KEY; KnownHostsFile = $env:ETCDHA_LAB_KNOWN_HOSTS }
        $one = New-EtcdMember $first $address -SshTarget (& $Target) | New-EtcdTopology -KubernetesVersion v1.33.13 -WarningAction SilentlyContinue
        $failure = { $one | Install-EtcdKubeletService -ErrorAction Stop } | Should -Throw -PassThru
        $failure.FullyQualifiedErrorId | Should -BeLike "$Id,*"
        $failure.Exception | Should -BeOfType $Type
        $failure.ErrorDetails.RecommendedAction | Should -Not -BeNullOrEmpty
    }
}
