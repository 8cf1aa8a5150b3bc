#requires -Version 7.6
# The PowerShell conventions that an experienced user expects. No hosts are needed.

BeforeAll {
    Import-Module EtcdHa
    Set-Location $TestDrive
    $topology = New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -Name production -KubernetesVersion v1.36.3

    function Get-Completion([string] $line) { (TabExpansion2 $line $line.Length).CompletionMatches.CompletionText }
}

AfterAll { Set-Location $PSScriptRoot }

Describe 'The cmdlets' {
    It 'accept members as strings, and from a CSV file through New-EtcdMember' {
        "$($topology.Members)" | Should -Be 'infra0 infra1 infra2'
        $topology.Members[1].Address | Should -Be '10.0.0.7'
        New-EtcdMember infra0 10.0.0.6 -ServerCertSans a.example, b.example | Export-Csv members.csv
        $read = Import-Csv members.csv | New-EtcdMember
        $read.ServerCertSans | Should -Be 'a.example', 'b.example'
    }

    It 'accept members as hashtables or CSV rows, and reject invalid ones' {
        $with = New-EtcdTopology @{ Name = 'infra0'; Address = '10.0.0.6'; SshTarget = @{ HostName = 'a.example'; Port = 2222 } }, infra1=10.0.0.7
        "$($with.Members)" | Should -Be 'infra0 infra1'
        "$($with.Members[0].Ssh)" | Should -Be 'a.example:2222'
        "$(('Name,IP', 'infra0,10.0.0.6', 'infra1,10.0.0.7' | ConvertFrom-Csv | New-EtcdTopology).Members)" | Should -Be 'infra0 infra1'
        { New-EtcdTopology @{ Name = 'infra0' } } | Should -Throw '*Address is missing*'
        $rows = 'Name,Address,ClientPort', 'infra0,10.0.0.6,', 'infra1,10.0.0.7,abc', 'infra2,10.0.0.8,' | ConvertFrom-Csv
        $made = $null
        { $rows | New-EtcdTopology -OutVariable made } | Should -Throw "*infra1*'abc'*ClientPort*"
        { $rows | New-EtcdMember | New-EtcdTopology -OutVariable made } | Should -Throw -ErrorId 'MemberColumnInvalid,*'
        $made | Should -BeNullOrEmpty
        { New-EtcdTopology @{ Name = 'infra0'; Address = 'no address' } } | Should -Throw "*'no address'*"
    }

    It 'accept SSH settings as a hashtable, which a separate parameter overrides' {
        $with = New-EtcdTopology infra0=10.0.0.6 -Ssh @{ UserName = 'ubuntu'; IdentityFile = './key'; JumpHost = 'bastion'; ConnectTimeout = '10s' } -SshUser ada
        $with.Ssh.User | Should -Be 'ada'
        $with.Ssh.IdentityFile | Should -Be (Join-Path $TestDrive key)
        (New-EtcdTopology infra0=10.0.0.6 -IdentityFile '~/.ssh/etcd').Ssh.IdentityFile | Should -Be '~/.ssh/etcd'
        $refusal = { New-EtcdTopology infra0=10.0.0.6 -IdentityFile "-----BEGIN`nsecret" } | Should -Throw '* 2 *' -PassThru
        "$refusal" | Should -Not -Match 'BEGIN|secret'
        "$($with.Ssh.JumpHost)" | Should -Be 'bastion'
        $with.Ssh.ConnectTimeout | Should -Be ([timespan]::FromSeconds(10))
        { New-EtcdTopology infra0=10.0.0.6 -Ssh @{ User = 'ubuntu'; Colour = 'red' } } | Should -Throw '*Colour*'
        { New-EtcdTopology infra0=10.0.0.6 -Ssh @{ ConfigFile = 'none' } } | Should -Throw '*ConfigFile*SshTarget*'
    }

    It 'reject a member without an address, and show the correct syntax' {
        ({ New-EtcdTopology infra0 } | Should -Throw -ErrorId 'MemberAddressMissing,*' -PassThru).ErrorDetails.RecommendedAction | Should -Match 'infra0=10\.0\.0\.6'
    }

    It 'show the recommended action of an error once, in every PowerShell version' -Tag Core {
        $refusal = { New-EtcdTopology infra0 } | Should -Throw -PassThru
        $ErrorView = 'ConciseView'
        [regex]::Matches(($refusal | Out-String -Width 1000), 'infra0=10\.0\.0\.6').Count | Should -Be 1
    }

    It 'accept extra arguments as hashtables or in command-line syntax' {
        $with = New-EtcdTopology infra0=10.0.0.6 -ExtraArgs @{ 'quota-backend-bytes' = 8GB }, @{ 'pre-vote' = $true }, '--max-wals=7'
        "$($with.ExtraArgs)" | Should -Be 'quota-backend-bytes=8589934592 pre-vote=true max-wals=7'
    }

    It 'accept the path of a topology file as the topology' {
        $topology | Export-EtcdTopology ./etcd.yaml
        (Get-EtcdMemberIdentity ./etcd.yaml).Member.Name | Should -Be 'infra0', 'infra1', 'infra2'
        (Get-Item ./etcd.yaml | Get-EtcdMemberIdentity).Member.Name | Should -Be 'infra0', 'infra1', 'infra2'
    }

    It 'use the staging folder next to the topology file by default' {
        Push-Location /
        try { (New-EtcdKubeadmConfig (Join-Path $TestDrive etcd.yaml)).StagingPath | Should -Be (@(Join-Path $TestDrive 'etcd-staging') * 3) }
        finally { Pop-Location }
    }

    It 'reject a topology from Import-Clixml, and recommend Export-EtcdTopology' {
        $topology | Export-Clixml topology.xml
        $refusal = { Import-Clixml topology.xml | Get-EtcdMemberIdentity -ErrorAction Stop } | Should -Throw -PassThru
        "$refusal" | Should -Match 'Export-EtcdTopology'
    }
}

Describe 'The path of a topology file' {
    BeforeAll { $topology | Export-EtcdTopology ./mocked.yaml }

    It 'is converted for a plain mock' {
        Mock Get-EtcdCluster { $Topology.Name }

        Get-EtcdCluster ./mocked.yaml | Should -Be 'production'
        Get-Item ./mocked.yaml | Get-EtcdCluster | Should -Be 'production'
        Should -Invoke Get-EtcdCluster -Times 2 -Exactly -ParameterFilter { $Topology.Members.Count -eq 3 }
    }
}

Describe 'Tab completion' {
    BeforeAll { $topology | Export-EtcdTopology ./etcd.yaml }

    It 'offers the members of the topology in <_>' -ForEach @(
        'Test-EtcdMemberFiles -Topology $topology -Member '
        '$topology | Test-EtcdMemberFiles -Member '
        'Import-EtcdTopology ./etcd.yaml | Test-EtcdMemberFiles -Member '
        'Test-EtcdMemberFiles ./etcd.yaml -Member '
        'Test-EtcdMemberFiles -Member '
        '$topology | Move-EtcdLeader -To '
    ) {
        Set-Variable topology $topology -Scope Global
        try { Get-Completion $_ | Should -Be 'infra0', 'infra1', 'infra2' }
        finally { Remove-Variable topology -Scope Global }
    }

    It 'offers <Expected> for <Line>' -ForEach @(
        @{ Line = 'New-EtcdTopology -ExtraArgs quota'; Expected = 'quota-backend-bytes=' }
        @{ Line = 'New-EtcdTopology -KubernetesVersion v1.33.1 -ImageTag '; Expected = '3.5.21-0' }
        @{ Line = 'New-EtcdTopology -ContainerRuntimeEndpoint '; Expected = 'unix:///run/containerd/containerd.sock' }
        @{ Line = 'Test-EtcdClusterHealth ./etcd.yaml -From '; Expected = '10.0.0.7' }
        @{ Line = 'Get-EtcdSshHostKey -SshTarget 10.'; Expected = '10.0.0.8' }
        @{ Line = 'New-EtcdTopology -EncryptionAlgorithm '; Expected = 'EcdsaP256' }
        @{ Line = 'New-EtcdTopology -HostKeyPolicy '; Expected = 'AcceptNew' }
    ) {
        Get-Completion $Line | Should -Contain $Expected
    }

    It 'shows the etcd version and the kubeadm API version of a Kubernetes version' {
        (TabExpansion2 'New-EtcdTopology -KubernetesVersion 1.36').CompletionMatches[0].ToolTip | Should -Match 'etcd 3\.6\.8.*v1beta4'
    }
}

Describe 'Output' {
    It 'rows can be filtered by member name' {
        $topology | Get-EtcdMemberIdentity | Where-Object Member -EQ infra1 | Should -HaveCount 1
        $topology | Get-EtcdMemberIdentity | Where-Object Member -EQ INFRA9 | Should -BeNullOrEmpty
    }

    It 'lists are joined with semicolons in CSV' {
        $row = $topology | New-EtcdCertificateSet | ForEach-Object Certificates | ConvertTo-Csv | ConvertFrom-Csv | Where-Object Name -EQ etcd/server | Select-Object -First 1
        $row.SubjectAlternativeName | Should -Match '^infra0;localhost;10\.0\.0\.6'
    }

    It 'Remove-EtcdStaging -WhatIf lists the keys in each staging folder' {
        $topology | New-EtcdKubeadmConfig -StagingPath ./one | New-EtcdCertificateSet | Out-Null
        $topology | New-EtcdKubeadmConfig -StagingPath ./two | Out-Null
        Remove-EtcdStaging ./one -KeepCaKey -Confirm:$false
        Start-Transcript ./whatif.txt | Out-Null
        './one', './two' | Remove-EtcdStaging -WhatIf
        Stop-Transcript | Out-Null
        Get-Content ./whatif.txt -Raw | Should -Match '(?s)has the CA key, 0 member keys.*has no CA key, 0 member keys'
        "$((Get-EtcdMemberIdentity ./one/topology.yaml).Member)" | Should -Be 'infra0 infra1 infra2'
    }

    It 'a written file has the same PSPath as the result of Get-Item' {
        $file = $topology | Export-EtcdTopology ./written.yaml -PassThru
        $file.PSPath | Should -Be (Get-Item ./written.yaml).PSPath
    }

    It 'objects are still readable after Export-Clixml and Import-Clixml' {
        $topology | Export-Clixml topology.xml
        $shown = Import-Clixml topology.xml | Out-String
        $shown | Should -Match 'KubernetesVersion +: v1\.36\.3'
        $shown | Should -Match 'Members +: .*infra0.*infra1'
        $topology | Get-EtcdMemberIdentity | Export-Clixml rows.xml
        Import-Clixml rows.xml | Out-String | Should -Match 'infra0 +[0-9a-f]+ '
    }

    It 'a topology that the user has modified is validated before any file is written' {
        $changed = New-EtcdTopology infra0=10.0.0.6 -WarningAction Ignore
        $changed.Members[0].Address = 'nonsense'
        { $changed | New-EtcdKubeadmConfig -StagingPath ./changed } | Should -Throw "*'nonsense'*"
        './changed' | Should -Not -Exist
    }

    It 'the singular name of a list is not listed as a property' {
        $topology.ExtraArgs.Count | Should -Be 0
        $topology.psobject.Properties.Name | Should -Not -Contain 'ExtraArg'
    }
}

Describe 'A session in another language' {
    BeforeEach {
        $before = [cultureinfo]::CurrentUICulture
        [cultureinfo]::CurrentUICulture = 'fr-FR'
    }

    AfterEach { [cultureinfo]::CurrentUICulture = $before }

    It 'gets errors in English' {
        { New-EtcdTopology infra0 } | Should -Throw '*has no address*'
    }

    It 'gets the help topics in English' {
        Get-Help about_EtcdHa | Should -Match 'SHORT DESCRIPTION'
    }
}
