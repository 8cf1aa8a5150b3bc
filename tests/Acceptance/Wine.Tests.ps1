#requires -Version 7.6
# The packaged module in the Windows build of PowerShell, under Wine. Each test starts that PowerShell once, and checks its output here.
# The tests run in order on one cluster. docs/platforms.md lists what Wine cannot test.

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

        function Invoke-Etcdctl {
            $pki = '/etc/kubernetes/pki/etcd'
            Invoke-Lab ssh infra0 ("sudo podman exec etcd-etcd etcdctl --endpoints https://10.0.0.6:2379 " +
                "--cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key $args")
        }

        if (Test-InsideLab) {
            Invoke-Lab reset
            $work = (New-Item -ItemType Directory "$TestDrive/work").FullName
            Copy-Item (Get-Module EtcdHa).ModuleBase "$work/EtcdHa" -Recurse
            Copy-Item $env:ETCDHA_LAB_KEY "$work/key"
            $hosts = [ordered] @{ infra0 = '10.0.0.6'; infra1 = '10.0.0.7'; infra2 = '10.0.0.8'; infra3 = '10.0.0.9' }

            # Wine has no elliptic curves for a key exchange, so each host gets a second sshd that offers only Diffie-Hellman.
            foreach ($name in $hosts.Keys) {
                Invoke-Lab ssh $name ('sudo systemctl stop wine-sshd 2>/dev/null; sudo systemd-run --quiet --collect --unit wine-sshd ' +
                    '--service-type notify /usr/sbin/sshd -D -p 2222 -o PidFile=none -o KexAlgorithms=diffie-hellman-group14-sha256')
            }

            # Git for Windows checks text files out with CRLF.
            $hostKeys = foreach ($address in $hosts.Values) {
                $key = (ssh-keygen -F $address -f $env:ETCDHA_LAB_KNOWN_HOSTS) -notmatch '^#' -replace '^\S+ '
                "$address,[$address]:2222 $key`r"
            }
            Set-Content "$work/known_hosts" $hostKeys
            Set-Content "$work/etcd.yaml" ((Get-Content $env:ETCDHA_LAB_TOPOLOGY) -replace 'ECDSA-P256', 'RSA-2048' -replace '\[/.*/id_ed25519', '[key' `
                    -replace '\[/.*/known_hosts', '[known_hosts' -replace '^ssh:', "ssh:`r`n  port: 2222" -replace '$', "`r")
        }
    }

    AfterAll {
        foreach ($name in $hosts.Keys) { Invoke-Lab ssh $name 'sudo systemctl stop wine-sshd 2>/dev/null; true' }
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
        $healthy = Invoke-OnWindows {
            $topology | Install-EtcdKubeletService | New-EtcdKubeadmConfig -StagingPath staging | New-EtcdCertificateSet |
                Copy-EtcdMemberFiles | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait -Timeout 180 | ForEach-Object Healthy
        }
        $healthy | Should -Be $true, $true, $true

        # Linux takes over the topology and the staging folder, as a colleague would.
        Import-EtcdTopology "$work/etcd.yaml" | Test-EtcdMemberFiles -StagingPath "$work/staging" -Quiet | Should -BeTrue
    }

    It 'reports the status directly and through SSH, and stores no key or certificate' {
        $direct, $throughSsh, $stored = Invoke-OnWindows {
            ($topology | Get-EtcdCluster -StagingPath staging).Healthy
            ($topology | Get-EtcdCluster -StagingPath staging -ThroughSsh).Healthy
            $keys = "$env:APPDATA/Microsoft/Crypto", "$env:ProgramData/Microsoft/Crypto" | Get-ChildItem -Recurse -File -ErrorAction Ignore
            $certificates = 'My', 'CA' | ForEach-Object {
                [Security.Cryptography.X509Certificates.X509Store]::new($_, 'CurrentUser', 'ReadOnly').Certificates
            } | Where-Object Issuer -Match etcd
            @($keys).Count + @($certificates).Count
        }
        $direct, $throughSsh, $stored | Should -Be 3, 3, 0
    }

    # The name resolves nowhere, so only the proxy can reach the host. Windows has no nc, so a second PowerShell relays the connection.
    It 'logs in through a ProxyCommand that a Match exec selects' {
        $null = New-Item -ItemType Directory "$work/home/.ssh" -Force
        Set-Content "$work/relay.ps1" {
            $stream = [Net.Sockets.TcpClient]::new('10.0.0.6', [int] $args[0]).GetStream()
            $null = [Console]::OpenStandardInput().CopyToAsync($stream)
            $stream.CopyTo([Console]::OpenStandardOutput())
        }
        $findings = Invoke-OnWindows {
            $env:USERPROFILE = "$PWD\home"
            Set-Content home/.ssh/config @(
                'Match exec "if not %n==hidden.invalid exit 1"'
                '  HostKeyAlias 10.0.0.6'
                "  ProxyCommand `"$PSHOME\pwsh.exe`" -NoProfile -File `"$PWD\relay.ps1`" %p"
            )
            $hidden = New-EtcdMember infra0 10.0.0.6 -SshTarget ubuntu@hidden.invalid:2222 |
                New-EtcdTopology -Ssh @{ IdentityFile = 'key'; KnownHostsFile = 'known_hosts'; ConnectTimeout = [timespan] '0:2:0' }
            ($hidden | Test-EtcdHost -Detailed -SkipDiskLatency -StagingPath proxied -ErrorAction Ignore | Where-Object Check -EQ Ssh).Finding
        }
        $findings | Should -Contain 'logged in as ubuntu'
    }

    It 'takes a verified backup' {
        Invoke-Etcdctl put kept before-the-backup
        Invoke-OnWindows { ($topology | Backup-EtcdCluster backups -StagingPath staging).IsVerified } | Should -BeTrue
    }

    It 'renews the certificates' {
        $before = Invoke-Lab ssh infra0 sudo sha256sum /etc/kubernetes/pki/etcd/server.crt
        Invoke-OnWindows { $null = $topology | Update-EtcdCertificate -StagingPath staging -Confirm:$false }
        Invoke-Lab ssh infra0 sudo sha256sum /etc/kubernetes/pki/etcd/server.crt | Should -Not -Be $before
    }

    It 'replaces a failed member with a new host, and reads its logs' {
        Invoke-Lab ssh infra2 "sudo sh -c 'rm /etc/kubernetes/manifests/etcd.yaml; timeout 60 pidwait -x etcd; rm -r /var/lib/etcd'"
        $healthy, $lines = Invoke-OnWindows {
            $null = $topology | Repair-EtcdMember -Member infra2 -Address 10.0.0.9 -StagingPath staging -Confirm:$false
            (Get-EtcdCluster ./etcd.yaml -StagingPath staging).Healthy
            @(Get-EtcdLog ./etcd.yaml -Member infra2 -Tail 5).Count
        }
        $healthy | Should -Be 3
        $lines | Should -BeGreaterOrEqual 5
        "$(Invoke-Etcdctl member list)" | Should -Match '10.0.0.9:2380'
    }

    It 'restores the backup' {
        Invoke-Etcdctl put kept after-the-backup
        Invoke-OnWindows {
            $backup = (Get-ChildItem backups -Filter *.db -Recurse | Sort-Object LastWriteTime)[0].FullName
            $null = $topology |
                Restore-EtcdCluster -Rollback -BackupPath $backup -ClusterName "$topology" -StagingPath staging -Confirm:$false
        }
        Invoke-Etcdctl get kept --print-value-only | Should -Be 'before-the-backup'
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
        $ssh = Invoke-OnWindows {
            $defaultPort = New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -SshUser ubuntu -IdentityFile key -KnownHostsFile known_hosts
            try { $defaultPort | Install-EtcdKubeletService -Confirm:$false } catch { $_.FullyQualifiedErrorId -replace ',.*' }
        }
        $ssh | Should -Be 'SshCryptographyFailed'
    }

    # Wine cannot create ECDSA keys, so Linux builds this cluster.
    It 'connects with ECDSA keys to an etcd that requires TLS 1.3' {
        Invoke-Lab reset
        Set-Content "$work/ecdsa.yaml" ((Get-Content $env:ETCDHA_LAB_TOPOLOGY) + 'extraArgs: [{ name: tls-min-version, value: TLS1.3 }]')
        $null = Import-EtcdTopology "$work/ecdsa.yaml" | Install-EtcdKubeletService | New-EtcdKubeadmConfig -StagingPath "$work/ecdsa" |
            New-EtcdCertificateSet | Copy-EtcdMemberFiles | Install-EtcdStaticPod
        $healthy = Invoke-OnWindows {
            $pki = 'ecdsa/infra0/pki/etcd'
            $client = @{ CaPath = "$pki/ca.crt"; CertificatePath = "$pki/healthcheck-client.crt"; KeyPath = "$pki/healthcheck-client.key" }
            (Import-EtcdTopology ecdsa.yaml | Test-EtcdClusterHealth @client -Wait -Timeout 180).Healthy
        }
        $healthy | Should -Be $true, $true, $true
    }
}
