#requires -Version 7.4
# Every example of the help runs as it stands, in a folder and on hosts such as the README makes them.

BeforeDiscovery {
    Import-Module EtcdHa
    # Left out: what needs more than a lab has, somebody who answers, or ends what the others use.
    $leftOut = '10\.0\.0\.10|registry\.example|crio\.sock', # a control plane, a registry, CRI-O
        '(Test|Update)-EtcdExternalConfig|-Phase TrustBoth', # a topology that lists a control plane
        '-ExcludeCaKey|-KubeletSetting', # the first build of another cluster
        ':2222|lab_ssh_config|/etcd -Host|EtcdCluster ubuntu', # an sshd, a configuration and a key of their own
        'Get-Credential|Restart-Computer|signed|openssl', # a person, a CA elsewhere
        'safe\.(crt|key)', # somebody who keeps backups
        'old\.yaml|clusters/|-Generator Kubeadm|EtcdImage -From|Flags115', # other clusters, a kubeadm, an old kubelet
        'Restore-EtcdCluster|RecoveryOption.*-BackupPath', # a cluster that has lost its quorum
        'Move-EtcdCluster', # a stacked cluster
        'Copy-EtcdBackup', # hosts that have taken backups
        '-CopyCredentialsFile', # hosts with rclone, and an S3 server; BackupCopyTests runs such a command
        '(Add|Set|Remove|Repair)-EtcdMember', # other members than the rest goes on with
        'Stop-EtcdMember', # a member that the rest needs
        'Authority -Undo', # a rotation that has not come to its end
        'EtcdVersion 3\.6\.11 -HoldLast|-Downgrade|Update-EtcdCluster -Undo', # a newer etcd than Debian's, an update that has not come to its end
        'Uninstall-EtcdCluster$|Uninstall-EtcdMember -Member infra2$|Remove-EtcdStaging' -join '|'
    $examples = (Get-Command -Module EtcdHa | ForEach-Object { (Get-Help $_.Name -Full).Examples.Example.Code }) -replace '\s+', ' ' -notmatch $leftOut |
        ForEach-Object { @{ Code = $_ } }
    # These examples restart members, wait for a stable cluster, or measure for seconds.
    $waits = 'Restart-EtcdMember|Update-Etcd(Certificate|Cluster)|Optimize-EtcdDatabase|Move-EtcdLeader|Measure-EtcdCluster|Test-EtcdHost'
    $slow, $quick = $examples.Where({ $_.Code -match $waits }, 'Split')
}

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
    if (Test-InsideLab) {
        Invoke-Lab reset
        $folder = (New-Item -ItemType Directory (Join-Path ([IO.Path]::GetTempPath()) "etcdha-examples-$PID")).FullName
        Set-Location $folder
        New-LabTopology | Export-EtcdTopology ./etcd.yaml
        Copy-Item ./etcd.yaml ./made.yaml
        (New-LabTopology).Members | Select-Object Name, Address | Export-Csv ./hosts.csv
        $null = Install-EtcdCluster ./etcd.yaml -Confirm:$false -WarningAction SilentlyContinue
        $pki = './etcd-staging/infra0/pki/etcd'
        Copy-Item "$pki/ca.crt", './etcd-staging/pki/etcd/ca.key' .
        Copy-Item "$pki/healthcheck-client.crt" ./client.crt
        Copy-Item "$pki/healthcheck-client.key" ./client.key
        Get-EtcdPlan ./etcd.yaml | Export-EtcdPlan ./plan.json
    }
}

AfterAll {
    Set-Location $PSScriptRoot
    if ($folder) { Remove-Item $folder -Recurse -Force }
}

Describe 'Examples' {
    BeforeAll {
        function Invoke-Example([string] $Code) {
            # A shell of its own, as some end with exit.
            $shell = [powershell]::Create()
            try {
                $null = $shell.AddScript({
                    param($folder, $code)
                    Set-Location $folder
                    Copy-Item ./made.yaml ./etcd.yaml # one example writes it
                    Import-Module EtcdHa
                    $ConfirmPreference = 'None'
                    $WarningPreference = 'SilentlyContinue'
                    $topology = Import-EtcdTopology ./etcd.yaml
                    $members = $topology.Members
                    & ([scriptblock]::Create($code))
                }).AddArgument($folder).AddArgument(($Code -replace '((Export-Etcd\w+|New-EtcdExternalConfig) \./[^\s;]+)', '$1 -Force')).Invoke()
                $shell.Streams.Error | ForEach-Object { "$_" } | Should -BeNullOrEmpty
            }
            finally { $shell.Dispose() }
        }
    }

    BeforeEach { Assert-InsideLab }

    It '<Code>' -ForEach $quick { Invoke-Example $Code }

    It '<Code>' -Tag Soak -ForEach $slow { Invoke-Example $Code }
}
