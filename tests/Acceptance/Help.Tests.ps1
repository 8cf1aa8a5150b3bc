#requires -Version 7.6
# The help of every cmdlet. No hosts are needed.

BeforeDiscovery {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
    $cmdlets = (Get-Module EtcdHa).ExportedCmdlets.Keys | Sort-Object
}

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    Import-Module EtcdHa
}

Describe 'Help of <_>' -ForEach $cmdlets {
    BeforeAll { $help = Get-Help $_ -Full }

    It 'has a synopsis, a description and an explained example' {
        $help.Synopsis | Should -Not -BeNullOrEmpty
        $help.Synopsis | Should -Not -Match $_
        $help.Description.Text | Should -Not -BeNullOrEmpty
        $help.Examples.Example.Code | Should -Not -BeNullOrEmpty
        $help.Examples.Example | ForEach-Object { $_.Remarks.Text -join '' | Should -Not -BeNullOrEmpty }
    }

    It 'has examples that use only existing parameters' {
        foreach ($code in $help.Examples.Example.Code) {
            $wrong = $null
            $parsed = [Management.Automation.Language.Parser]::ParseInput($code, [ref] $null, [ref] $wrong)
            $wrong | Should -BeNullOrEmpty -Because $code
            $parsed.FindAll({ $args[0] -is [Management.Automation.Language.CommandAst] }, $true) | ForEach-Object {
                $command = Get-Command $_.GetCommandName() -Module EtcdHa -ErrorAction Ignore
                $named = $_.CommandElements | Where-Object { $command -and $_ -is [Management.Automation.Language.CommandParameterAst] }
                $named | ForEach-Object { $command.ResolveParameter($_.ParameterName).Name | Should -Not -BeNullOrEmpty -Because $code }
            }
        }
    }

    It 'describes every parameter' {
        $help.Parameters.Parameter | ForEach-Object { $_.Description.Text | Should -Not -BeNullOrEmpty -Because "-$($_.Name) needs one" }
    }
}
