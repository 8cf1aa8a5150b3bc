#requires -Version 7.4
# The packaged module in the Windows build of PowerShell, under Wine. Each test starts that PowerShell once, and checks its output here.
# Later tests use the staging folder of the cluster. The module cannot make a TLS connection under Wine: see docs/platforms.md.

Describe 'The Windows build of PowerShell' -Tag Wine {
    BeforeAll {
        . $PSScriptRoot/Lab.ps1
        Import-Module EtcdHa

        # Returns the output of the script block. In it, $topology is the lab's topology, and the location is $work.
        function Invoke-OnWindows([scriptblock] $Script) {
            Remove-Item "$work/output.xml", "$work/error.txt" -ErrorAction Ignore
            Set-Content "$work/test.ps1" @"
`$ErrorActionPreference, `$ProgressPreference, `$WarningPreference = 'Stop', 'SilentlyContinue', 'SilentlyContinue'
try {
    Import-Module ./EtcdHa/EtcdHa.psd1
    `$topology = Import-EtcdTopology ./etcd.yaml
    Export-Clixml output.xml -InputObject @(& { $Script })
}
catch { `$_ | Get-Error | Out-File error.txt }
"@
            # The limit only ends a run that hangs.
            $log = '' | timeout --kill-after 10 600 $env:ETCDHA_LAB_COMMAND wine "$work/test.ps1" 2>&1
            if (Test-Path "$work/error.txt") { throw (Get-Content "$work/error.txt" -Raw) }
            if (-not (Test-Path "$work/output.xml")) { throw "PowerShell exited with code $LASTEXITCODE and wrote no output: $log" }
            Import-Clixml "$work/output.xml" | ForEach-Object { $_ }
        }

        if (Test-InsideLab) {
            Invoke-Lab reset
            $work = (New-Item -ItemType Directory "$TestDrive/work").FullName
            Copy-Item (Get-Module EtcdHa).ModuleBase "$work/EtcdHa" -Recurse
            Copy-Item $env:ETCDHA_LAB_KEY "$work/key"
            $linux = New-LabTopology

            # Wine has no elliptic curves for a key exchange, so each host gets a second sshd that offers only Diffie-Hellman.
            foreach ($name in $linux.Members.Name) {
                Invoke-Lab ssh $name ('sudo systemctl stop wine-sshd 2>/dev/null; sudo systemd-run --quiet --collect --unit wine-sshd ' +
                    '--service-type notify /usr/sbin/sshd -D -p 2222 -o PidFile=none -o KexAlgorithms=diffie-hellman-group14-sha256')
            }

            # Git for Windows checks text files out with CRLF.
            $hostKeys = foreach ($address in $linux.Members.Address) {
                $key = (ssh-keygen -F $address -f $env:ETCDHA_LAB_KNOWN_HOSTS) -notmatch '^#' -replace '^\S+ '
                "$address,[$address]:2222 $key`r"
            }
            Set-Content "$work/known_hosts" $hostKeys
            Set-Content "$work/etcd.yaml" ((Get-Content $env:ETCDHA_LAB_TOPOLOGY) -replace 'ECDSA-P256', 'RSA-2048' -replace '\[/.*/id_ed25519', '[key' `
                    -replace '\[/.*/known_hosts', '[known_hosts' -replace '^ssh:', "ssh:`r`n  port: 2222" -replace '$', "`r")
        }
    }

    AfterAll {
        foreach ($name in $linux.Members.Name) { Invoke-Lab ssh $name sudo systemctl stop wine-sshd }
    }

    BeforeEach { Assert-InsideLab }

    It 'imports the module with all its cmdlets and their help' {
        $onWindows, $count, $examples = Invoke-OnWindows {
            $IsWindows
            (Get-Command -Module EtcdHa).Count
            @((Get-Help Install-EtcdCluster).Examples.Example).Count
        }
        $onWindows | Should -BeTrue
        $count | Should -Be (Get-Command -Module EtcdHa).Count
        $examples | Should -Be @((Get-Help Install-EtcdCluster).Examples.Example).Count
    }

    It 'builds a healthy cluster with the steps of the kubeadm guide' {
        $isCorrect = Invoke-OnWindows {
            $null = $topology | Install-EtcdKubeletService -Confirm:$false
            $configs = $topology | New-EtcdKubeadmConfig -StagingPath staging
            $null = $configs | New-EtcdCertificateAuthority
            $null = $configs | New-EtcdCertificateSet
            $null = $topology | Copy-EtcdMemberFiles -StagingPath staging -Confirm:$false
            $null = $topology | Install-EtcdStaticPod -StagingPath staging -Confirm:$false
            $topology | Test-EtcdMemberFiles -StagingPath staging -Quiet
        }
        $isCorrect | Should -BeTrue

        # Linux takes over the topology and the staging folder, as a colleague would.
        $rows = Import-EtcdTopology "$work/etcd.yaml" | Test-EtcdClusterHealth -StagingPath "$work/staging" -Wait -Timeout 180
        $rows.Healthy | Should -Be $true, $true, $true
    }

    It 'treats a missing agent pipe as no agent' {
        $id = Invoke-OnWindows {
            $withoutKey = New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -Ssh @{ UserName = 'ubuntu'; Port = 2222; KnownHostsFile = 'known_hosts' }
            try { $withoutKey | Install-EtcdKubeletService -Confirm:$false } catch { $_.FullyQualifiedErrorId -replace ',.*' }
        }
        $id | Should -Be 'SshIdentityNotFound'
    }

    It 'queries an agent whose pipe exists' {
        $request = Invoke-OnWindows {
            $pipe = [IO.Pipes.NamedPipeServerStream]::new('openssh-ssh-agent', 'InOut', 1, 'Byte', 'Asynchronous')
            $agent = [powershell]::Create().AddScript({
                    param($pipe)
                    $pipe.WaitForConnection()
                    $request = [byte[]]::new(5)
                    $pipe.ReadExactly($request, 0, 5)
                    $request -join ' '

                    # An empty list of keys.
                    $pipe.Write([byte[]] (0, 0, 0, 5, 12, 0, 0, 0, 0), 0, 9)
                }).AddArgument($pipe)
            $running = $agent.BeginInvoke()
            $null = $topology | Test-EtcdHost -Member infra0 -SkipDiskLatency -StagingPath staging
            $pipe.Dispose()
            $agent.EndInvoke($running)
        }
        $request | Should -Be '0 0 0 1 11'
    }

    It 'replaces a file that a reader has open with <Share>' -ForEach @{ Share = 'ReadWrite, Delete' }, @{ Share = 'Read' } {
        Set-Content "$work/share" $Share
        $name, $files = Invoke-OnWindows {
            $folder = New-Item -ItemType Directory open -Force
            $topology | Export-EtcdTopology open/etcd.yaml -NoSchema -Force
            $share = Get-Content share
            $reader = [IO.File]::Open("$folder/etcd.yaml", 'Open', 'Read', $share)

            # A reader that allows no deletion closes the file half a second after the new content has appeared beside it.
            if ($share -eq 'Read') {
                $closer = [powershell]::Create().AddScript({
                        param($folder, $reader)
                        while (-not [IO.Directory]::GetFiles($folder, '*.tmp')) { [Threading.Thread]::Sleep(10) }
                        [Threading.Thread]::Sleep(500)
                        $reader.Dispose()
                    }).AddArgument("$folder").AddArgument($reader)
                $null = $closer.BeginInvoke()
            }
            try { New-EtcdMember other 10.0.0.9 | New-EtcdTopology | Export-EtcdTopology open/etcd.yaml -NoSchema -Force }
            finally {
                $reader.Dispose()
                if ($closer) { $closer.Stop() }
            }
            (Import-EtcdTopology open/etcd.yaml).Members.Name
            (Get-ChildItem open -Force).Name
        }
        $name | Should -Be 'other'
        $files | Should -Be 'etcd.yaml'
    }

    It 'verifies, encrypts and decrypts a snapshot' {
        $snapshot = "$PSScriptRoot/../EtcdHa.Core.Tests/golden/snapshots/3.5.16/snapshot.db"
        Copy-Item $snapshot $work
        $isValid = Invoke-OnWindows {
            Test-EtcdSnapshot snapshot.db -Quiet
            $pki = 'staging/infra0/pki/etcd'
            $null = Protect-EtcdSnapshot snapshot.db -CertificatePath "$pki/server.crt"
            Remove-Item snapshot.db -ErrorAction Ignore
            $null = Unprotect-EtcdSnapshot (Get-Item snapshot.db.*).FullName -KeyPath "$pki/server.key"
        }
        $isValid | Should -BeTrue
        (Get-FileHash "$work/snapshot.db").Hash | Should -Be (Get-FileHash $snapshot).Hash
    }

    It 'exports key paths that work on Linux' {
        Invoke-OnWindows {
            New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -Ssh @{ IdentityFile = '.\keys\k'; KnownHostsFile = '~\hosts' } |
                Export-EtcdTopology portable.yaml
        }
        $ssh = (Import-EtcdTopology "$work/portable.yaml").Ssh
        $ssh.IdentityFile | Should -Be "$work/keys/k"
        $ssh.KnownHostsFile | Should -Be '~/hosts'
    }

    It 'stages a member that has the name of a device' {
        Invoke-OnWindows { $null = New-EtcdMember aux 10.0.0.6 | New-EtcdTopology | New-EtcdKubeadmConfig -StagingPath devices }
        "$work/devices/_aux/kubeadmcfg.yaml" | Should -Exist
    }

    # Wine fails where a damaged or restricted Windows would, so its limits serve as injected faults.
    It 'reports a failure of local cryptography as such' {
        $ssh, $key = Invoke-OnWindows {
            $defaultPort = New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -SshUser ubuntu -IdentityFile key -KnownHostsFile known_hosts
            try { $defaultPort | Install-EtcdKubeletService -Confirm:$false } catch { $_.FullyQualifiedErrorId -replace ',.*' }

            $pki = 'staging/infra0/pki/etcd'
            $client = @{ CaPath = "$pki/ca.crt"; CertificatePath = "$pki/healthcheck-client.crt"; KeyPath = "$pki/healthcheck-client.key" }
            try { $topology | Test-EtcdClusterHealth @client } catch { $_.FullyQualifiedErrorId -replace ',.*' }
        }
        $ssh | Should -Be 'SshCryptographyFailed'
        $key | Should -Be 'ClientKeyLoadFailed'
    }
}
