#requires -Version 7.6
# Runs the examples of the help, unchanged, on the lab. An example that needs something that the lab lacks is skipped with that reason.
# Help.Tests.ps1 checks the syntax and the parameter names of all examples.

BeforeDiscovery {
    Import-Module EtcdHa
    $missing = [ordered] @{
        '(Test|Update)-EtcdExternalConfig|(?<!=)10\.0\.0\.10|-Phase TrustBoth' = 'a control plane'
        'registry\.example|crio\.sock'                                        = 'a registry or CRI-O'
        '-ExcludeCaKey|-KubeletSettings|old\.yaml|clusters/'                  = 'another cluster'
        ':2222|lab_ssh_config|/etcd -Host|EtcdCluster ubuntu'                 = 'another sshd, SSH configuration or key'
        'Get-Credential|Read-Host|Restart-Computer'                           = 'a person'
        'signed|openssl|safe\.(crt|key)'                                      = 'a certificate from outside the module'
        '-Generator Kubeadm|EtcdImage.* -From|Flags115'                       = 'kubeadm or an old kubelet'
        'Move-EtcdCluster'                                                    = 'a stacked cluster'
        'Compare-EtcdSnapshot|Restore-EtcdObject'                             = 'a snapshot with Kubernetes objects'
        'Confirm-EtcdClusterData'                                             = 'a cluster that has lost data'
        'Repair-EtcdDatabase'                                                 = 'a damaged database'
        'Copy-EtcdBackup|-CopyCredentialsFile'                                = 'scheduled backups or S3 storage'
        'EtcdVersion 3\.6\.11 -HoldLast|-Downgrade|Update-EtcdCluster.* -Undo'= 'an upgrade to etcd 3.6'
        'EtcdMember.* -Address 10\.0\.1\.|(Restore|Drill).*=10\.0\.[12]\.'    = 'hosts in another network'
        'Remove-EtcdMember.* -MemberId'                                       = 'a member with that ID'
        'Get-EtcdLog.* -Wait'                                                 = 'a person who presses Ctrl+C'
    }

    # Each of these examples gets a new cluster, in the state that the example is written for. The first match counts.
    $preparations = [ordered] @{
        'Restore-EtcdCluster.* -Rollback'                = { Save-Backup }
        'Restore-EtcdCluster.* -SingleMember'            = { Invoke-Lab cut infra1; Invoke-Lab cut infra2 }
        'Restore-EtcdCluster.* -FromMember'              = { Remove-MemberData infra1; Invoke-Lab cut infra2 }
        'Restore-EtcdCluster'                            = { Save-Backup; Remove-MemberData infra0, infra1, infra2 }
        'Repair-EtcdMember'                              = { Remove-MemberData infra2 }
        'Remove-EtcdMember'                              = { 'infra3=10.0.0.9', 'infra4=10.0.0.10' | ForEach-Object { Add-EtcdMember ./etcd.yaml $_ } }
        'Authority.* -Undo'                              = { Update-EtcdCertificateAuthority ./etcd.yaml -Phase TrustBoth }
        '(Add|Set|Stop)-EtcdMember|Remove-EtcdStaging'   = { }
        '(Uninstall-Etcd|Clear-EtcdHost)(?!.*-WhatIf)'   = { }
    }

    function Find-Entry([Collections.IDictionary] $Table, [string] $Code) {
        $Table.GetEnumerator() | Where-Object { $Code -match $_.Key } | Select-Object -First 1 -ExpandProperty Value
    }

    $examples = (Get-Command -Module EtcdHa | ForEach-Object { (Get-Help $_.Name -Full).Examples.Example.Code }) -replace '\s+', ' ' | ForEach-Object {
        @{ Code = $_; Lack = Find-Entry $missing $_; Preparation = Find-Entry $preparations $_ }
    }
    $skipped, $runnable = $examples.Where({ $_.Lack }, 'Split')
    $alone, $shared = $runnable.Where({ $_.Preparation }, 'Split')
    $restarting, $quick = $shared.Where(
        { $_.Code -match 'Restart-EtcdMember|Update-Etcd(Certificate|Cluster)|Optimize-EtcdDatabase|Move-EtcdLeader' }, 'Split')
}

Describe 'Examples' -Tag Examples {
    BeforeAll {
        . $PSScriptRoot/Lab.ps1
        Import-Module EtcdHa
        $ConfirmPreference = 'None'
        $WarningPreference = 'SilentlyContinue'

        # Builds the cluster prod, and changes to a new folder with the files that the examples read.
        function New-Cluster {
            if (-not (Test-InsideLab)) { return }
            Invoke-Lab reset
            Set-Location (New-Item -ItemType Directory (Join-Path $TestDrive (New-Guid)))
            New-LabTopology -Name prod | Export-EtcdTopology ./etcd.yaml
            Copy-Item ./etcd.yaml ./made.yaml
            (New-LabTopology).Members | Select-Object Name, Address | Export-Csv ./hosts.csv
            $null = Install-EtcdCluster ./etcd.yaml -SkipPreflight -ErrorAction Stop
            $pki = './etcd-staging/infra0/pki/etcd'
            Copy-Item "$pki/ca.crt", './etcd-staging/pki/etcd/ca.key' .
            Copy-Item "$pki/healthcheck-client.crt" ./client.crt
            Copy-Item "$pki/healthcheck-client.key" ./client.key
        }

        function Save-Backup {
            Copy-Item (Backup-EtcdCluster ./etcd.yaml ./backups).Snapshot.Path ./prod-2026-12-23.db
        }

        function Remove-MemberData([string[]] $Name) {
            $Name | ForEach-Object {
                Invoke-Lab ssh $_ 'sudo rm /etc/kubernetes/manifests/etcd.yaml; while pgrep -x etcd; do sleep 0.1; done; sudo rm -r /var/lib/etcd/member'
            }
        }

        function Invoke-Example([string] $Code) {
            # Use a separate runspace, because some examples end with exit.
            $shell = [powershell]::Create()
            try {
                $null = $shell.AddScript({
                    param($folder, $code)
                    Set-Location $folder
                    Import-Module EtcdHa
                    $ConfirmPreference = 'None'
                    $WarningPreference = 'SilentlyContinue'

                    # An example that creates a file expects that the file does not exist yet. One that edits a topology reads it first.
                    $createsFile = $code -match '(Export-Etcd\w+|New-EtcdExternalConfig \S+) (?<file>\./[^\s;]+)'
                    if ($createsFile -and -not $code.Contains("Import-EtcdTopology $($Matches.file);")) { Remove-Item $Matches.file -ErrorAction Ignore }
                    & ([scriptblock]::Create($code))
                }).AddArgument("$PWD").AddArgument($Code).Invoke()
                $shell.Streams.Error | ForEach-Object { "$_" } | Should -BeNullOrEmpty
            }
            finally { $shell.Dispose() }
        }
    }

    BeforeEach { Assert-InsideLab }

    AfterAll { Set-Location $PSScriptRoot }

    Context '<Name>, on one cluster' -ForEach @{ Name = 'that restart no member'; Cases = $quick }, @{ Name = 'that restart members'; Cases = $restarting } {
        BeforeAll { New-Cluster }

        AfterAll { Set-Location $PSScriptRoot }

        It '<Code>' -ForEach $Cases {
            # Some examples overwrite the topology file.
            Copy-Item ./made.yaml ./etcd.yaml
            Invoke-Example $Code
        }
    }

    Context 'that need a cluster of their own' {
        AfterAll { Set-Location $PSScriptRoot }

        It '<Code>' -ForEach $alone {
            New-Cluster
            $null = & $Preparation
            Invoke-Example $Code
        }
    }

    Context 'that the lab cannot run' {
        It '<Code>' -ForEach $skipped { Set-ItResult -Skipped -Because "the example needs $Lack" }
    }
}
