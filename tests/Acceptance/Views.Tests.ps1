#requires -Version 7.6
# These tests run with redirected output, like a script that writes a log. PowerShell still cuts the lines of a view at the window's width.

Describe 'A view in redirected output' -Tag Core {
    BeforeAll {
        . $PSScriptRoot/Lab.ps1
        Import-Module EtcdHa
        $topology = New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 -KubernetesVersion v1.33.13
        $text = (1..40 | ForEach-Object { "-Parameter$_" }) -join ' '

        # In the invariant culture of a server without a locale, PowerShell cuts a line inside a word.
        function Get-ShownWord($Row) {
            $culture = [cultureinfo]::CurrentCulture
            try {
                [cultureinfo]::CurrentCulture = ''
                -split ($Row | Out-String -Width $Host.UI.RawUI.BufferSize.Width)
            }
            finally { [cultureinfo]::CurrentCulture = $culture }
        }
    }

    It 'breaks no word of a command' {
        $step = [EtcdHa.EtcdAction] @{ Description = 'Restore.'; Command = "Restore-EtcdCluster $text" }
        (Get-ShownWord $step) -like '-Parameter*' | Should -Be (-split $text)
    }

    It 'breaks no word in the last column of a table' {
        $row = [EtcdHa.EtcdEndpointHealth] @{ Topology = $topology; Member = $topology.Members[0]; Endpoint = 'https://10.0.0.6:2379'; Error = $text }
        (Get-ShownWord $row) -like '-Parameter*' | Should -Be (-split $text)
    }
}
