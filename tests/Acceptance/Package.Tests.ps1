#requires -Version 7.6
# The contents of the package, and the checks of its third-party notices. No hosts are needed.

BeforeAll {
    . $PSScriptRoot/Lab.ps1
    $module = (Import-Module EtcdHa -PassThru).ModuleBase
}

Describe 'The package' -Tag Core {
    It 'has a notice for every bundled library, and the text of every license' {
        if (Test-Path "$module/build.ps1") { Set-ItResult -Skipped -Because 'only the package has the notices' }
        $notices = Get-Content "$module/THIRD-PARTY-NOTICES.txt"
        $listed = $notices -match '^Files: ' -replace '^Files: ' -split ', ' | Sort-Object
        $listed | Should -Be ((Get-ChildItem "$module/bin/Dependencies/*.dll" -Exclude EtcdHa.*).Name | Sort-Object)
        $notices -cmatch '^License: \S+$' -replace '^License: ' | ForEach-Object { $notices | Should -Contain "The license $_" }
        $notices | Should -Contain 'Copyright (c) 2006 Kirill Simonov'
    }

    It 'loads the core that was precompiled for this runtime' {
        $runtime = "net$([Environment]::Version.Major)-$([Runtime.InteropServices.RuntimeInformation]::RuntimeIdentifier)"
        $precompiled = Join-Path $module bin Dependencies $runtime EtcdHa.Core.dll
        if (-not (Test-Path $precompiled) -and $env:CI -ne 'true') { Set-ItResult -Skipped -Because "nothing was precompiled for $runtime" }

        $null = New-EtcdMember infra0 10.0.0.6

        [AppDomain]::CurrentDomain.GetAssemblies().Where({ $_.GetName().Name -eq 'EtcdHa.Core' }).Location | Should -Be $precompiled
    }

    It 'has examples that find the module although it is not installed' {
        $program, $first = Get-PowerShellCommand
        $errors = & $program @first -NoProfile -Command @"
            `$env:PSModulePath = Join-Path `$PSHOME Modules
            foreach (`$name in 'Build-EtcdCluster', 'Build-EtcdClusterOldPage', 'Test-EtcdCluster') {
                try { & "$module/examples/`$name.ps1" '$TestDrive/missing.yaml' } catch { `$_.FullyQualifiedErrorId }
                Remove-Module EtcdHa
            }
"@
        $errors -replace ',.*' | Should -Be 'PathNotFound', 'PathNotFound', 'PathNotFound'
    }
}

Describe 'Write-Notices.ps1' -Tag Core {
    BeforeAll {
        # Writes the notices of a module that bundles these files, and whose lock file has one package with Sample.dll.
        function Get-Notice([string] $Metadata, [string[]] $Bundled = 'Sample.dll') {
            $folder = Join-Path $TestDrive (New-Guid)
            $files = @{
                'packages.lock.json'                       = '{ "dependencies": { "net10.0": { "Sample": { "resolved": "1.0.0" } } } }'
                'obj/project.assets.json'                  = @{ packageFolders = @{ "$folder/cache" = @{} } } | ConvertTo-Json
                'cache/sample/1.0.0/sample.nuspec'         = "<package><metadata>$Metadata</metadata></package>"
                'cache/sample/1.0.0/NOTICE'                = 'The notice of Sample'
                'cache/sample/1.0.0/lib/net10.0/Sample.dll' = ''
            }
            $Bundled | ForEach-Object { $files["module/bin/$_"] = '' }
            $files.GetEnumerator() | ForEach-Object { $null = New-Item "$folder/$($_.Key)" -Value $_.Value -Force }
            & "$PSScriptRoot/../../src/ThirdParty/Write-Notices.ps1" -Module "$folder/module" -Project $folder
            Get-Content "$folder/module/THIRD-PARTY-NOTICES.txt" -Raw
        }

        $mit = '<license type="expression">MIT</license>'
        $copyright = '<copyright>Copyright Somebody</copyright>'
    }

    It 'writes the copyright line, the notice file and the license text of a library' {
        Get-Notice "$mit$copyright" | Should -Match '(?s)Sample 1\.0\.0.*Copyright Somebody.*The notice of Sample.*Permission is hereby'
    }

    It 'refuses a library with <Case>' -ForEach @(
        @{ Case = 'a copyleft license'; License = '<license type="expression">GPL-3.0-only</license>' }
        @{ Case = 'a second license'; License = '<license type="expression">MIT AND GPL-3.0-only</license>' }
        @{ Case = 'its own terms'; License = '<license type="file">MIT</license>' }
        @{ Case = 'no license'; License = '' }
    ) {
        { Get-Notice "$License$copyright" } | Should -Throw 'Sample has the license *'
    }

    It 'refuses a library without a copyright line' {
        { Get-Notice $mit } | Should -Throw 'Sample has no copyright line*'
    }

    It 'refuses a DLL that belongs to no package' {
        { Get-Notice "$mit$copyright" 'Sample.dll', 'deep/Stray.dll' } | Should -Throw '*: Stray.dll.'
    }
}

Describe 'Assert-ReleaseTables.ps1' -Tag Core {
    BeforeAll {
        $assert = "$PSScriptRoot/../../.github/Assert-ReleaseTables.ps1"

        function Assert-Table([string] $Kubernetes, [string] $Etcd) {
            Set-Content "$TestDrive/KubernetesReleases.cs" "public const string AsOf = `"$Kubernetes`";"
            Set-Content "$TestDrive/EtcdAdvisories.cs" "public const string AsOf = `"$Etcd`";"
            & $assert -Today '2030-03-02 23:00' -Path $TestDrive
        }
    }

    It 'accepts tables that are 60 days old' {
        { Assert-Table 'January 2030' '2030-01-01' } | Should -Not -Throw
    }

    It 'refuses <Expected>' -ForEach @(
        @{ Kubernetes = '2029-12-31'; Etcd = '2030-03-01'; Expected = 'KubernetesReleases.cs is 61 days old' }
        @{ Kubernetes = '2030-03-01'; Etcd = '2029-12-31'; Expected = 'EtcdAdvisories.cs is 61 days old' }
        @{ Kubernetes = ''; Etcd = '2030-03-01'; Expected = 'KubernetesReleases.cs has no constant AsOf' }
    ) {
        { Assert-Table $Kubernetes $Etcd } | Should -Throw "$Expected*"
    }

    # The days are fixed, so that only a release fails as time passes.
    It 'reads the dates of both real tables' {
        { & $assert -Today 2026-01-01 } | Should -Not -Throw
        { & $assert -Today 2999-01-01 } | Should -Throw 'KubernetesReleases.cs is * EtcdAdvisories.cs is *'
    }
}
