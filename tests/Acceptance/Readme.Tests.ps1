#requires -Version 7.6
# The README's blocks as one script, and then the commands that a terminal shows for that cluster. Each test depends on those before it.

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
    if (-not (Test-InsideLab)) { return }

    Invoke-Lab reset

    # Pester would delete the files in TestDrive after each block.
    $temporary = [IO.Directory]::CreateTempSubdirectory('etcdha-readme-').FullName
    $root = (New-Item -ItemType Directory (Join-Path $temporary ('a long path, ' * 6 + "that's it"))).FullName
    $null = New-Item -ItemType Directory "$root/prod", "$root/elsewhere", "$temporary/.ssh"
    Copy-Item $env:ETCDHA_LAB_KEY, $env:ETCDHA_LAB_KNOWN_HOSTS "$temporary/.ssh"
    $program, $first = Get-PowerShellCommand
    $shell = @("HOME=$temporary", $program) + $first + '-NoProfile'
    $start = "Import-Module '$((Get-Module EtcdHa).ModuleBase)/EtcdHa.psd1'; `$ConfirmPreference = 'None'"

    # Returns the exit code and the output of a script that has its own process.
    function Invoke-Script([string] $Code, [string] $Folder = 'prod') {
        Set-Content "$temporary/script.ps1" $start, '$ErrorActionPreference = "Stop"', $Code
        $output = env -C "$root/$Folder" @shell -NonInteractive -File "$temporary/script.ps1" 2>&1 | Out-String
        @{ ExitCode = $LASTEXITCODE; Output = $output }
    }

    function Assert-Script {
        $run = Invoke-Script @args
        $run.ExitCode | Should -Be 0 -Because $run.Output
    }

    function Get-HostState {
        $look = 'sudo find /etc/kubernetes /etc/systemd/system -type f -printf "%p %T@\n" | sort; pgrep -x etcd; true'
        'infra0', 'infra1', 'infra2' | ForEach-Object { Invoke-Lab ssh $_ $look }
    }
}

AfterAll {
    if ($temporary) { Remove-Item $temporary -Recurse -Force }
}

Describe 'The blocks of the README as one script' -Tag Readme {
    BeforeAll {
        if (-not (Test-InsideLab)) { return }

        # The lab has no etcd 3.6, and this cluster has no Kubernetes objects to restore.
        $lab = New-LabTopology
        $page = (Get-Content "$PSScriptRoot/../../README.md" -Raw) -replace '(?s)^.*## Build a cluster|## Operate a cluster.*'
        $page = $page -replace 'v1\.36\.3', "$($lab.KubernetesVersion) -ImageTag $($lab.ImageTag)"
        $blocks = [regex]::Matches($page, '(?s)(?<=```powershell\n).*?(?=```)|(?<=`)Backup-EtcdCluster [^`]*').Value
        $describe, $rest = $blocks -notmatch 'Restore-EtcdObject'
        $script = @($describe, 'Import-EtcdCertificateAuthority ../ca.crt ../ca.key -Topology ./etcd.yaml') + $rest -join "`n"
        $null = $lab | New-EtcdCertificateAuthority -StagingPath "$temporary/company" 6>$null
        Copy-Item "$temporary/company/pki/etcd/ca.*" $root
    }

    BeforeEach { Assert-InsideLab }

    It 'exit with an error before any host is changed if a port is closed' {
        $before = Get-HostState
        Invoke-Lab ssh infra2 'sudo nft "table inet closed { chain in { type filter hook input priority 0; tcp dport 2380 drop; }; }"'
        try {
            $run = Invoke-Script $script
            $careless = Invoke-Script "`$ErrorActionPreference = 'SilentlyContinue'; $($rest[0])"
        }
        finally { Invoke-Lab ssh infra2 'sudo nft delete table inet closed' }

        $run.ExitCode | Should -Be 1
        $run.Output | Should -Match '(?s)Test-EtcdHost.*2380'
        $careless.Output | Should -Not -Match 'Created'
        Get-HostState | Should -Be $before
    }

    It 'build the cluster with the imported CA' {
        Assert-Script $script

        Invoke-Lab ssh infra1 'sudo cat /etc/kubernetes/pki/etcd/ca.crt' | Should -Be (Get-Content "$root/ca.crt")
    }

    It 'change no host and keep the identity when they run again from <Folder>' -ForEach @{ Folder = 'prod' }, @{ Folder = 'elsewhere' } {
        $before = Get-HostState
        $identity = Import-EtcdTopology "$root/prod/etcd.yaml"

        Assert-Script ($Folder -eq 'prod' ? $script : $script -replace ' \./', ' ../prod/') $Folder

        Get-HostState | Should -Be $before
        $identity.ClusterUid | Should -Not -BeNullOrEmpty
        $now = Import-EtcdTopology "$root/prod/etcd.yaml"
        $now.ClusterId, $now.ClusterUid | Should -Be $identity.ClusterId, $identity.ClusterUid
    }

    It 'leave a cluster on which an added SAN can be previewed and applied' {
        Add-Content "$root/prod/etcd.yaml" 'serverCertSANs: [etcd.example.com]'
        $before = Get-HostState

        (Invoke-Script 'Get-EtcdPlan ./etcd.yaml').Output | Should -Match 'server\.crt'
        Get-HostState | Should -Be $before
        Assert-Script 'Install-EtcdCluster ./etcd.yaml; exit -not (Get-EtcdPlan ./etcd.yaml).IsEmpty'

        "$(Invoke-Lab ssh infra2 'sudo openssl x509 -text -in /etc/kubernetes/pki/etcd/server.crt')" | Should -Match 'etcd\.example\.com'
    }
}

Describe 'A command that is copied from a terminal of 80 columns' -Tag Readme {
    BeforeAll {
        if (-not (Test-InsideLab)) { return }

        function Invoke-Tmux { tmux -u -S "$temporary/tmux" @args }

        function Wait-Prompt([int] $Number) {
            foreach ($attempt in 1..400) {
                $screen = Invoke-Tmux capture-pane -p | Out-String
                if ($screen -match "(?m)^$Number>") { return $screen -replace "(?ms)\A.*^$($Number - 1)>" }
                Start-Sleep -Milliseconds 200
            }
            throw "The terminal shows no prompt:`n$screen"
        }

        # Pastes one command, and returns what the screen shows from its prompt on.
        function Send-Terminal([string] $Text) {
            $Text | Set-Content "$temporary/pasted"
            Invoke-Tmux load-buffer "$temporary/pasted"
            Invoke-Tmux paste-buffer
            Wait-Prompt (++$terminal.Prompts)
        }

        # Selects the first run of indented commands that start with a word, each with its continuation lines.
        function Copy-Command([string] $Screen, [string] $Word) {
            $pattern = '(?m)(^ +' + $Word + ' (.*[`\\]\n)*.*\n)+'
            $Screen | Should -Match $pattern
            [regex]::Match($Screen, $pattern).Value.TrimEnd()
        }

        $terminal = @{ Prompts = 1 }
        $prompt = '$ProgressPreference = "Ignore"; function prompt { "$(@(Get-History).Count)> " }'
        Invoke-Tmux -f /dev/null new-session -d -x 80 -y 1000 -c "$root/elsewhere" env @shell -NoExit -Command "$start; $prompt"
        $null = Wait-Prompt 1
    }

    BeforeEach { Assert-InsideLab }

    AfterAll { if (Test-InsideLab) { Invoke-Tmux kill-server } }

    It 'runs in PowerShell if it comes from a status, and has a relative path if the file is below the current folder' {
        $null = Send-Terminal 'Stop-EtcdMember ../prod/etcd.yaml infra2'
        Send-Terminal 'Push-Location ..; Get-EtcdCluster prod/etcd.yaml | Out-Host; Pop-Location' | Should -Match "Member '\./prod/etcd\.yaml'"

        $command = Copy-Command (Send-Terminal 'Get-EtcdCluster ../prod/etcd.yaml') Start-EtcdMember
        $null = Send-Terminal $command

        $command | Should -Match '\n'
        Send-Terminal 'Test-EtcdClusterHealth ../prod/etcd.yaml -Quiet' | Should -Match '(?m)^True'
    }

    It 'runs on the host if it comes from a status' {
        Invoke-Lab ssh infra1 "sudo cp /etc/kubernetes/manifests/etcd.yaml{,'.before the change of 2027-01-02 $(New-Guid)'}"

        $command = Copy-Command (Send-Terminal 'Get-EtcdCluster ../prod/etcd.yaml') sudo
        Invoke-Lab ssh infra1 $command

        $command | Should -Match '\n'
        Invoke-Lab ssh infra1 'sudo ls /etc/kubernetes/manifests' | Should -Be etcd.yaml
    }

    It 'runs if it comes from a warning' {
        $screen = Send-Terminal 'Compare-EtcdSnapshot (Get-EtcdBackup ../prod/backups)[0].Path -Topology ../prod/etcd.yaml -Namespace shop'
        $null = Send-Terminal '$Error.Clear()'

        Send-Terminal (Copy-Command $screen Get-EtcdBackup) | Should -Match 'WARNING: No object is selected'

        Send-Terminal '$Error.Count' | Should -Match '(?m)^0$'
    }

    It 'runs if it comes from an error' {
        "10.0.0.6 $(ssh-keygen -y -f $env:ETCDHA_LAB_KEY)" | Set-Content "$root/known_hosts"
        $screen = Send-Terminal 'New-EtcdTopology infra0=10.0.0.6 -KnownHostsFile ../known_hosts | Install-EtcdKubeletService'

        $null = Send-Terminal (Copy-Command $screen ssh-keygen)

        Get-Content "$root/known_hosts" | Should -BeNullOrEmpty
    }
}
