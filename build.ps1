#requires -Version 7.4
<#
.SYNOPSIS
Builds, tests and packages EtcdHa, and runs the documented procedure on the local lab.

.DESCRIPTION
Needs the .NET SDK only. It also brings PowerShell, in the version of .config/dotnet-tools.json; from this folder:

    dotnet tool exec -y PowerShell -- ./build.ps1 -Task Test

The lab needs Linux and root; it installs what else it needs from the machine's own Debian mirror.

.PARAMETER Task
Build    builds the solution; EtcdHa.psd1 at the top can then be imported.
Test     builds and packages, then runs every test; on Linux as root also those that need the lab. Ends with "N passed, N failed, N skipped".
Package  builds Release into output/EtcdHa/<version>, the folder that goes onto a module path, and output/EtcdHa.<version>.nupkg, which Install-PSResource installs.
Format   checks the code's style and changes nothing.
Lab      builds, starts three hosts on this machine, runs the documented procedure on them and shows the cluster's health.
LabDown  ends the lab; nothing of it stays mounted or running.
Benchmark packages, and measures the module against its rivals on a lab of seven hosts: a table, and output/speed.json.

.PARAMETER Configuration
Debug (default) or Release; Package always takes Release.

.PARAMETER Scenario
What Benchmark measures; docs/speed.md names them. Default: all.
#>
[CmdletBinding()]
param(
    [ValidateSet('Build', 'Test', 'Package', 'Format', 'Lab', 'LabDown', 'Benchmark')]
    [string] $Task = 'Build',

    [ValidateSet('Debug', 'Release')]
    [string] $Configuration = 'Debug',

    [string[]] $Scenario = @()
)

$ErrorActionPreference = 'Stop'
$root = $PSScriptRoot
$lab = "$root/tests/Lab/lab"
$version = (Import-PowerShellDataFile "$root/EtcdHa.psd1").ModuleVersion
$pester = "$root/output/pester/6.2.0"
# The PowerShell that runs this script, as a command; the .NET tool's has no program of its own.
$pwsh = if ([Environment]::ProcessPath -match '\bdotnet(\.exe)?$') { 'dotnet', 'exec', "$PSHOME/pwsh.dll" } else { , [Environment]::ProcessPath }

# Runs a program, shows its output, and ends the build when it fails.
function Invoke-Program {
    $program, [string[]] $arguments = $args # one alone would be splatted letter by letter
    & $program @arguments
    if ($LASTEXITCODE -ne 0) { throw "$args ended with exit code $LASTEXITCODE." }
}

# Builds quietly: the compiler's output is shown only when it fails.
function Invoke-Build {
    param([string] $Project = 'EtcdHa.sln', [string[]] $Argument = @('-c', $Configuration))
    "Building $Project"
    $log = dotnet build "$root/$Project" -v quiet -nologo @Argument 2>&1
    if ($LASTEXITCODE -ne 0) {
        $log | Out-String
        throw "dotnet build ended with exit code $LASTEXITCODE."
    }
}

function Test-LabPossible {
    $IsLinux -and [Environment]::UserName -eq 'root'
}

# The command of a lab beside that of -Task Lab.
function Get-Lab {
    param([string] $Name)
    'env', "ETCDHA_LAB_NETNS=$Name", "ETCDHA_LAB_STATE=/run/$Name", $lab
}

# On new hosts: a run that was killed leaves its lab's disks behind, with the fault that a test had planted just then.
function Start-Lab {
    param([string[]] $Command, [int] $HostCount)
    Invoke-Program @Command down
    Invoke-Program @Command up --hosts $HostCount
}

# xUnit's test projects are programs of their own.
function Get-TestProgram {
    param([string] $Project)
    'dotnet', 'exec', "$root/$Project/bin/$Configuration/net10.0/$(Split-Path $Project -Leaf).dll", '-noColor', '-noLogo'
}

function Invoke-Test {
    Invoke-Build
    Invoke-Package
    if (-not (Test-Path $pester)) { Invoke-Program dotnet package download "Pester@$(Split-Path $pester -Leaf)" --output "$root/output" }
    # Installed into a home of its own.
    $null = New-Item -ItemType Directory "$root/output/home" -Force
    $acceptance = @(if (-not $IsWindows) { 'env', "HOME=$root/output/home" }) + $pwsh +
        @('-NoProfile', '-File', "$root/tests/Acceptance/Invoke-Acceptance.ps1", '-Pester', "$pester/tools/Pester.psd1", '-Package', "$root/output")
    $inLab = Get-TestProgram tests/Lab/EtcdHa.Lab.Tests

    # Two labs at the same time, as their tests mostly wait. In the first one they share a cluster, in the second each makes its own. Without
    # labs every test that needs one says why it is skipped.
    # The labs' etcds are processes of this machine, too: tests that look for processes must not see them.
    $core = @(if (Test-LabPossible) { 'unshare', '--pid', '--fork', '--kill-child', '--mount-proc' }) + (Get-TestProgram tests/EtcdHa.Core.Tests)
    $lanes = @(
        @{ Lab = 'etcdha-test1'; Parts = ($inLab + '-trait', 'cluster=shared'), $acceptance, (Get-TestProgram tests/EtcdHa.Tests), $core }
        @{ Lab = 'etcdha-test2'; Parts = , ($inLab + '-trait-', 'cluster=shared') }
    )
    try {
        if (Test-LabPossible) {
            Invoke-Program $lab tools
            foreach ($lane in $lanes) {
                $lane.Prefix = Get-Lab $lane.Lab
                Start-Lab $lane.Prefix -HostCount 5
            }
        }
        # What a lane does: its parts one after the other, each with its output and, at the end, what came of it.
        $run = {
            $lane = $_
            foreach ($part in $lane.Parts) {
                [string[]] $command = if ($lane.Prefix) { $lane.Prefix + 'exec' + $part } else { $part }
                $program, $arguments = $command
                $count = $errors = $failed = $skipped = $onDemand = 0
                $faults = $methods = @()
                $none = $margin = [int]::MaxValue
                & $program @arguments 2>&1 | Where-Object { "$_" -notmatch '^Ok, passed \d+ tests' } | ForEach-Object {
                    $line = "$_" -replace "`e\[[0-9;]*m"
                    $line
                    if ($line -match 'Total: (\d+), Errors: (\d+), Failed: (\d+), Skipped: (\d+)(?:, Not Run: (\d+))?') {
                        $count, $errors, $failed, $skipped, $onDemand = [int[]] $Matches[1..5]
                    }

                    # xUnit's and Pester's mark of a failed test; what belongs to it is indented below it.
                    $indent = $line.Length - $line.TrimStart().Length
                    $margin = if ($line -match '\[FAIL\]$|^ *\[-\] ') { $indent } elseif ($indent -gt $margin) { $margin } else { $none }
                    if ($margin -ne $none) { $faults += $line }
                    if ($line -match '^ *([\w.+]+)(\(.*)? \[FAIL\]$') { $methods += $Matches[1] }
                }
                if ($errors + $failed -eq 0 -and ($LASTEXITCODE -ne 0 -or $count -eq 0)) {
                    # It died before its summary, or after it.
                    $faults += "$part ended with exit code $LASTEXITCODE after $count tests."
                    $errors = 1
                }
                [pscustomobject] @{
                    Passed = $count - $failed - $skipped - $onDemand; Failed = $failed + $errors; Skipped = $skipped; Faults = $faults
                    OnDemand = $onDemand; ByPester = if ($part -contains '-Pester') { $count } else { 0 }
                    Again = if ($errors -eq 0 -and $methods) {
                        @{ Prefix = $lane.Prefix; Parts = , ($part + ($methods | Select-Object -Unique | ForEach-Object { '-method', $_ })) }
                    }
                }
            }
        }
        $counts = @()
        $lanes | ForEach-Object -Parallel $run | ForEach-Object { if ($_ -is [string]) { $_ } else { $counts += $_ } }

        # Two full lanes leave a test no time that it can count on. A few that failed are run again, alone; what then passes is told below.
        foreach ($failure in $counts | Where-Object { $_.Again -and $_.Failed -le 5 }) {
            $again = $null
            $failure.Again | ForEach-Object -Parallel $run | ForEach-Object { if ($_ -is [string]) { $_ } else { $again = $_ } }
            if ($again.Failed -eq 0) {
                $failure.Passed += $failure.Failed
                $failure.Failed = 0
                $failure.Faults = @('These failed beside the other tests and passed alone:') + $failure.Faults
            }
        }
    }
    finally {
        foreach ($lane in $lanes | Where-Object Prefix) {
            $prefix = $lane.Prefix
            Invoke-Program @prefix down
        }
    }
    # The comparison with real kubeadm, version by artefact, as the tests found it.
    $parity = "$root/tests/EtcdHa.Core.Tests/bin/$Configuration/net10.0/parity.txt"
    if (Test-Path $parity) { ''; Get-Content $parity }
    $passed, $failed, $skipped, $byPester, $onDemand = ($counts | Measure-Object Passed, Failed, Skipped, ByPester, OnDemand -Sum).Sum
    # Once more, where whoever looks at the end finds it.
    ''
    $counts.Faults
    "Pester ran $byPester of these. $onDemand long ones run on demand only: see tests/Lab/README.md."
    "$passed passed, $failed failed, $skipped skipped"
    if ($failed -gt 0) { exit 1 }
}

# Compiles what a first command spends its time on ahead of time, for this kind of machine. Others use the assemblies beside it.
function Add-ReadyToRun {
    param([string] $Bin)
    $dotnet, $runtime = [Environment]::Version, [Runtime.InteropServices.RuntimeInformation]::RuntimeIdentifier
    $package = "microsoft.netcore.app.crossgen2.$runtime"
    $compiler = "$root/output/$package/$dotnet/tools/crossgen2$(if ($IsWindows) { '.exe' })"
    if (-not (Test-Path $compiler)) { $null = dotnet package download "$package@$dotnet" --output "$root/output" 2>&1 }
    if (-not (Test-Path $compiler)) {
        Write-Warning "There is no $package $dotnet. The module is whole without it; its first command takes a second longer."
        return
    }
    if (-not $IsWindows) { Invoke-Program chmod +x $compiler }
    $target = New-Item -ItemType Directory "$Bin/Dependencies/net$($dotnet.Major)-$runtime"
    $references = (Split-Path ([object].Assembly.Location)), $Bin, "$Bin/Dependencies" | ForEach-Object { "--reference=$_/*.dll" }
    foreach ($name in 'EtcdHa.Core', 'Renci.SshNet', 'YamlDotNet', 'Tomlyn', 'Grpc.Net.Client') {
        $null = Invoke-Program $compiler "$Bin/Dependencies/$name.dll" --optimize --out "$target/$name.dll" @references
    }
}

function Invoke-Package {
    $target = "$root/output/EtcdHa/$version"
    if (Test-Path $target) { Remove-Item $target -Recurse }
    # The build lays out bin/ in the target as it does in the checkout; the rest of the module lies beside it.
    # Analyzers take most of a build's time, and judge the same source in the solution's.
    Invoke-Build src/EtcdHa @('-c', 'Release', "-p:ModuleFolder=$target/bin/", '-p:RunAnalyzers=false')
    Add-ReadyToRun "$target/bin"
    Copy-Item "$root/EtcdHa.psd1", "$root/en-US", "$root/fr", "$root/it" $target -Recurse
    Copy-Item "$root/tests/Cluster" "$target/Tests" -Recurse

    # The release notes are the changelog's newest part.
    $notes = ((Get-Content "$root/CHANGELOG.md" -Raw) -split '(?m)^## ')[1] -replace "'", "''"
    (Get-Content "$target/EtcdHa.psd1" -Raw) -replace "ReleaseNotes = ''", { "ReleaseNotes = '$notes'" } | Set-Content "$target/EtcdHa.psd1" -NoNewline
    Remove-Item "$root/output/EtcdHa.*.nupkg"
    Compress-PSResource $target "$root/output"
    $package = Get-Item "$root/output/EtcdHa.$version.nupkg"
    "Packaged $target and $($package.Name) ({0:0.0} MB)" -f ($package.Length / 1MB)
}

function Invoke-Lab {
    if (-not (Test-LabPossible)) { throw 'The lab makes hosts of its own: it needs Linux and root. For your own hosts see README.md, "Your own three hosts".' }
    Invoke-Build
    Invoke-Program $lab up
    # A cluster is bootstrapped once, so new hosts need a new staging folder.
    $hasData = 'infra0', 'infra1', 'infra2' | Where-Object { & $lab ssh $_ sudo test -d /var/lib/etcd/member; $LASTEXITCODE -eq 0 }
    if (-not $hasData -and (Test-Path "$root/output/lab-staging")) { Remove-Item "$root/output/lab-staging" -Recurse -Force }
    Invoke-Program $lab pwsh -NoProfile -Command "& '$root/examples/Build-EtcdCluster.ps1' `$env:ETCDHA_LAB_TOPOLOGY '$root/output/lab-staging'"
    @'

Look around:  tests/Lab/lab pwsh -Command 'Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY | Test-EtcdClusterHealth -StagingPath output/lab-staging'
              tests/Lab/lab ssh infra0
Take it down: tests/Lab/lab down
'@
}

function Invoke-Benchmark {
    if (-not (Test-LabPossible)) { throw 'The benchmark makes hosts of its own: it needs Linux and root.' }
    Invoke-Package
    Invoke-Build tests/EtcdHa.Benchmarks @('-c', 'Release', '-p:RunAnalyzers=false')
    $runner = 'dotnet', 'exec', "$root/tests/EtcdHa.Benchmarks/bin/Release/net10.0/EtcdHa.Benchmarks.dll", '--scenarios'
    $own = Get-Lab etcdha-benchmark
    try {
        Start-Lab $own -HostCount 7
        Invoke-Program @own exec @runner "$root/output/EtcdHa/$version/EtcdHa.psd1" "$root/output/speed.json" @Scenario
    }
    finally {
        Invoke-Program @own down
    }
}

switch ($Task) {
    'Build' { Invoke-Build }
    'Test' { Invoke-Test }
    'Package' { Invoke-Package }
    'Format' { Invoke-Program dotnet format "$root/EtcdHa.sln" --verify-no-changes }
    'Lab' { Invoke-Lab }
    'LabDown' { Invoke-Program $lab down }
    'Benchmark' { Invoke-Benchmark }
}
