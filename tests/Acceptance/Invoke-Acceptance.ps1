#requires -Version 7.6
<#
.SYNOPSIS
Runs the acceptance tests on the packaged module, and ends with a summary in xUnit's format. Exits with 1 if a test fails.

.PARAMETER Pester
The manifest of Pester.

.PARAMETER Package
The output folder of build.ps1 -Task Package. The .nupkg in it is installed below HOME.

.PARAMETER Core
Runs only the tests with the tag Core. The module is imported from the package folder and is not installed.

.PARAMETER Examples
Runs only the examples of the help, which are otherwise left out.

.PARAMETER Readme
Runs only the tests with the tag Readme, which are otherwise left out.

.PARAMETER Wine
Runs only the tests with the tag Wine, which are otherwise left out. Run "tests/Lab/lab fetch wine" first.

.PARAMETER PowerShellVersion
The version that must run the tests, such as 7.6.

.PARAMETER SkipReason
Why the lab is not available. The tests that need hosts report it.

.PARAMETER ResultPath
The file for a JUnit XML report.
#>
[CmdletBinding(DefaultParameterSetName = 'Core')]
param(
    [Parameter(Mandatory)] [string] $Pester,
    [Parameter(Mandatory)] [string] $Package,
    [Parameter(ParameterSetName = 'Core')] [switch] $Core,
    [Parameter(ParameterSetName = 'Examples')] [switch] $Examples,
    [Parameter(ParameterSetName = 'Readme')] [switch] $Readme,
    [Parameter(ParameterSetName = 'Wine')] [switch] $Wine,
    [string] $PowerShellVersion,
    [string] $SkipReason,
    [string] $ResultPath
)

$ErrorActionPreference = 'Stop'
. $PSScriptRoot/Lab.ps1

if ($Core) {
    # On Windows, HOME does not move the folder into which PSResourceGet installs, so an installation would replace the user's module.
    $env:PSModulePath = "$(Resolve-Path $Package)$([IO.Path]::PathSeparator)$env:PSModulePath"
}
else {
    Register-PSResourceRepository -Name EtcdHaPackage -Uri $Package -Trusted -Force
    Install-PSResource EtcdHa -Repository EtcdHaPackage -Reinstall
}

$env:ETCDHA_TEST_SKIP_REASON = $SkipReason ? $SkipReason : $null
$env:ETCDHA_TEST_POWERSHELL = $PowerShellVersion

Import-Module $Pester
$configuration = New-PesterConfiguration
$configuration.Run.PassThru = $true
$configuration.Output.Verbosity = 'Detailed'
$tag = if ($Core) { 'Core' } elseif ($Examples) { 'Examples' } elseif ($Readme) { 'Readme' } elseif ($Wine) { 'Wine' }
if ($tag) {
    # Discovery takes seconds in the files that read all the help.
    $configuration.Run.Path = @((Select-String "-Tag $tag" "$PSScriptRoot/*.Tests.ps1" -List).Path)
    $configuration.Filter.Tag = $tag
}
else {
    $configuration.Run.Path = $PSScriptRoot
    $configuration.Filter.ExcludeTag = 'Examples', 'Readme', 'Wine'
}

if ($ResultPath) {
    $configuration.TestResult.Enabled = $true
    $configuration.TestResult.OutputFormat = 'JUnitXml'
    $configuration.TestResult.OutputPath = $PSCmdlet.GetUnresolvedProviderPathFromPSPath($ResultPath)
}

$run = Invoke-Pester -Configuration $configuration
$total = $run.TotalCount - $run.NotRunCount
$errors = $run.FailedBlocksCount + $run.FailedContainersCount
"Total: $total, Errors: $errors, Failed: $($run.FailedCount), Skipped: $($run.SkippedCount)"
exit [int] ($errors + $run.FailedCount -gt 0 -or $total -eq 0)
