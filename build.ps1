#requires -Version 7.4
<#
.SYNOPSIS
Builds, tests and packages EtcdHa, builds its documentation site, and runs the local lab.

.DESCRIPTION
Requires only the .NET SDK, which downloads the PowerShell version in .config/dotnet-tools.json. Run this from the repository:

    dotnet tool exec -y PowerShell -- ./build.ps1 -Task Test

The lab requires Debian and root. It installs its other dependencies from the machine's Debian mirror.

.PARAMETER Task
Build     Builds the solution. You can then import ./EtcdHa.psd1.
Unit      Runs the unit tests. They need neither root nor a network, and run on any operating system.
Test      Runs the unit, integration, acceptance and lab tests, and a share of the soak tests.
Soak      Runs all long tests.
          The three test tasks build first, write logs and junit.xml to output/test-results, and end with "N passed, N failed, N skipped".
Mutation  Runs Stryker.NET on the quorum, start and identity rules. See tests/Mutation.md.
Package   Creates the module folder output/EtcdHa/<version>, and output/EtcdHa.<version>.nupkg for Install-PSResource.
Docs      Builds the documentation site in output/site. Fails if a link is broken.
Format    Checks the code style. Changes nothing.
Lab       Starts three hosts on this machine, builds an etcd cluster on them, and shows its health.
LabDown   Stops and removes the lab hosts.
Benchmark Compares the module with other tools on seven lab hosts. Prints a table and writes output/speed.json and speed.svg.

.PARAMETER Configuration
Debug (default) or Release; Package always uses Release.

.PARAMETER Scenario
The scenarios that Benchmark measures. docs/speed.md lists them. Default: all.

.PARAMETER KubernetesPath
A folder with kubelet, kubeadm, kubectl, kube-apiserver, kube-controller-manager and kube-scheduler for the lab.
By default, the lab installs them from conda-forge with the micromamba or conda on the PATH.

.PARAMETER Commit
The commit hash that selects the share of soak tests for Test. Default: the commit that is checked out.
#>
[CmdletBinding()]
param(
    [ValidateSet('Build', 'Unit', 'Test', 'Soak', 'Mutation', 'Package', 'Docs', 'Format', 'Lab', 'LabDown', 'Benchmark')]
    [string] $Task = 'Build',

    [ValidateSet('Debug', 'Release')]
    [string] $Configuration = 'Debug',

    [string[]] $Scenario = @(),

    [string] $KubernetesPath,

    [ValidatePattern('^[0-9a-f]+$')]
    [string] $Commit
)

$ErrorActionPreference = 'Stop'
$root = $PSScriptRoot
$lab = "$root/tests/Lab/lab"
$version = (Import-PowerShellDataFile "$root/EtcdHa.psd1").ModuleVersion
$results = "$root/output/test-results"
$pester = "$root/output/pester/6.2.0"
# The command that starts this PowerShell. The .NET tool has no executable, so it is started through dotnet.
$pwsh = if ([Environment]::ProcessPath -match '\bdotnet(\.exe)?$') { 'dotnet', 'exec', "$PSHOME/pwsh.dll" } else { , [Environment]::ProcessPath }
if ($KubernetesPath) { $env:ETCDHA_LAB_KUBERNETES = $PSCmdlet.GetUnresolvedProviderPathFromPSPath($KubernetesPath) }
Import-Module "$root/tests/TestRunner.psm1" -Force

# Runs a program, shows its output, and stops the build if the program fails.
function Invoke-Program {
    $program, [string[]] $arguments = $args # Without the cast, a single argument would be splatted character by character.
    & $program @arguments
    if ($LASTEXITCODE -ne 0) { throw "$args failed with exit code $LASTEXITCODE." }
}

# Runs a program, and shows its output only when it fails.
function Invoke-Quietly {
    $program, [string[]] $arguments = $args
    $log = & $program @arguments 2>&1
    if ($LASTEXITCODE -ne 0) {
        $log | Out-String
        throw "$args failed with exit code $LASTEXITCODE."
    }
}

function Invoke-Build {
    param([string] $Project = 'EtcdHa.sln', [string[]] $Argument = @('-c', $Configuration))
    "Building $Project"
    Invoke-Quietly dotnet build "$root/$Project" -v quiet -nologo @Argument
}

function Test-LabPossible {
    $IsLinux -and [Environment]::UserName -eq 'root' -and (Test-Path /etc/debian_version)
}

function Test-Conda {
    [bool] (Get-Command micromamba, conda -CommandType Application -ErrorAction Ignore)
}

# Returns the command for a named lab, which is separate from the lab of -Task Lab.
function Get-Lab {
    param([string] $Name)
    'env', "ETCDHA_LAB_NETNS=$Name", "ETCDHA_LAB_STATE=/run/$Name", $lab
}

# Always creates new hosts, because the disks of a killed run can still contain an injected fault.
function Start-Lab {
    param([string[]] $Command, [int] $HostCount)
    Invoke-Quietly @Command down
    Invoke-Quietly @Command up --hosts $HostCount
}

# Each xUnit test project is an executable.
$core, $cmdlets, $inLab = 'EtcdHa.Core.Tests', 'EtcdHa.Tests', 'Lab/EtcdHa.Lab.Tests'
function Get-TestProgram {
    param([string] $Project)
    'dotnet', 'exec', "$root/tests/$Project/bin/$Configuration/net10.0/$(Split-Path $Project -Leaf).dll", '-noColor', '-noLogo', '-noAutoReporters'
}

# Lists a test program's classes or methods.
function Find-Test {
    param([string] $Project, [string] $Kind, [string[]] $Filter)
    $program = Get-TestProgram $Project
    Invoke-Program @program -list "$Kind/json" @Filter | ConvertFrom-Json
}

function New-XunitJob {
    param([string] $Name, [string] $Project, [string[]] $Filter)
    # The etcd processes of the labs are processes of this machine too. Tests that look for processes must not see them.
    $isolation = if ($Project -eq $core -and $Task -ne 'Unit' -and (Test-LabPossible)) { 'unshare', '--pid', '--fork', '--kill-child', '--mount-proc' }
    @{ Name = $Name; Command = @($isolation | Where-Object { $_ }) + (Get-TestProgram $Project) + $Filter + '-reporter', 'verbose', '-result-junit' }
}

# Each job installs the package into a home folder of its own.
function New-PesterJob {
    param([string] $Name, [string[]] $PowerShell, [string[]] $Argument = @())
    $homeFolder = New-Item -ItemType Directory "$root/output/home/$Name" -Force
    $script = '-NoProfile', '-File', "$root/tests/Acceptance/Invoke-Acceptance.ps1", '-Pester', "$pester/tools/Pester.psd1", '-Package', "$root/output"
    @{ Name = $Name; Command = @(if (-not $IsWindows) { 'env', "HOME=$homeFolder" }) + $PowerShell + $script + $Argument + '-ResultPath' }
}

# Creates a job that runs the core acceptance tests on an older PowerShell.
function New-OlderPowerShellJob {
    param([string] $Version, [string[]] $Argument = @())
    if (-not $IsLinux) { return @{ Name = "acceptance-$Version"; Skip = "PowerShell $Version is installed only on Linux" } }
    if ($Version -eq '7.5' -and -not (Test-Conda)) { return @{ Name = "acceptance-$Version"; Skip = 'needs micromamba or conda on the PATH' } }
    $program = & "$root/tests/Acceptance/Install-PowerShell.ps1" -Version $Version -Destination "$root/output/powershell"
    New-PesterJob "acceptance-$Version" $program ($Argument + '-Core', '-PowerShellVersion', $Version)
}

# Splits lab tests into several jobs, so that both labs finish at about the same time.
function Split-LabJob {
    param([string] $Name, [string] $Option, [string[]] $Value, [int] $Count, [string[]] $Filter)
    $Value | Where-Object { $_ } | Group-Object { $Value.IndexOf($_) % $Count + 1 } | ForEach-Object {
        New-XunitJob "$Name-$($_.Name)" $inLab ($Filter + ($_.Group | ForEach-Object { $Option, $_ }))
    }
}

# Runs jobs on two labs. The jobs in $Local keep both cores busy, so they finish before any test waits for a cluster.
function Invoke-OnLab {
    param([hashtable[]] $Local, [hashtable[]] $OnHosts)
    $labs = @(if (Test-LabPossible) { 'etcdha-test1', 'etcdha-test2' })
    try {
        $workers = foreach ($name in $labs) {
            Start-Lab (Get-Lab $name) -HostCount 5 | Out-Host
            # A job that hangs fails with the end of its log, instead of using up the time limit of CI.
            @{ Prefix = (Get-Lab $name) + 'exec', 'timeout', '--foreground', '--verbose', '--kill-after=10', ($Task -eq 'Soak' ? '2h' : '40m') }
        }
        if ($Local) { Invoke-TestJob $Local ($workers ?? @{}) $results }
        Invoke-TestJob $OnHosts ($workers ?? @{}) $results
    }
    finally {
        foreach ($name in $labs) {
            $command = Get-Lab $name
            Invoke-Quietly @command down | Out-Host
        }
    }
}

function Initialize-Test {
    # Test processes are short-lived and share few cores, so profiling for the JIT and spinning threads only cost time.
    $env:DOTNET_TieredPGO = $env:DOTNET_ThreadPool_UnfairSemaphoreSpinLimit = '0'
    Invoke-Build
    if (Test-Path $results) { Remove-Item $results -Recurse }
    $null = New-Item -ItemType Directory $results
    if ($Task -eq 'Unit') { return }

    Invoke-Package
    if (-not (Test-Path $pester)) { Invoke-Quietly dotnet package download "Pester@$(Split-Path $pester -Leaf)" --output "$root/output" }
    if (-not (Test-LabPossible)) { return }

    'Preparing the lab'
    Invoke-Quietly $lab tools

    # Tests are skipped only if there is no source of Kubernetes. Any other failure here ends the run.
    if ((Test-Conda) -or $env:ETCDHA_LAB_KUBERNETES) { Invoke-Quietly $lab fetch real }
    if (Test-Conda) { Invoke-Quietly $lab fetch 1.17.5 }
    if (Test-Conda) { Invoke-Quietly $lab fetch s3 }
}

function Complete-Test {
    param([object[]] $Result)
    Export-TestReport $Result "$results/junit.xml"
    "Logs and junit.xml are in $results."
    Format-TestSummary $Result
    if ($Result.Outcome -contains 'Failed') { exit 1 }
}

# Creates jobs for the named soak tests. The core tests download kubeadm, so they run outside the lab's network.
function New-SoakJob {
    param([string[]] $Test, [int] $LabJobCount)
    $byProject = $Test | Group-Object { $_ -replace '(?<=Tests)\..*' } -AsHashTable -AsString
    Split-LabJob soak-lab -Option '-method' -Value $byProject['EtcdHa.Lab.Tests'] -Count $LabJobCount
    foreach ($project in $core, $cmdlets | Where-Object { $byProject[$_] }) {
        (New-XunitJob "soak-$project" $project ($byProject[$project] | ForEach-Object { '-method', $_ })) + @{ Outside = $true }
    }
    if ($byProject['Acceptance']) { New-PesterJob soak-acceptance $pwsh '-Soak' }
    if ($byProject['Wine']) { New-WineJob }
}

# Wine is downloaded here, because the job runs inside the lab's network.
function New-WineJob {
    if (-not (Test-LabPossible) -or [Runtime.InteropServices.RuntimeInformation]::OSArchitecture -ne 'X64') {
        return @{ Name = 'soak-wine'; Skip = 'Wine needs the lab on an x86-64 machine' }
    }
    Invoke-Quietly $lab fetch wine | Out-Host
    New-PesterJob soak-wine $pwsh '-Wine'
}

# The Pester tests with the tag Soak count as one test, and so do those with the tag Wine.
function Find-SoakTest {
    $core, $cmdlets, $inLab | ForEach-Object { Find-Test $_ methods '-trait', 'tier=soak' }
    'Acceptance', 'Wine'
}

function Invoke-Unit {
    Initialize-Test
    $jobs = $core, $cmdlets | ForEach-Object { New-XunitJob $_ $_ '-trait-', 'tier=integration', '-trait-', 'tier=soak' }
    Complete-Test (Invoke-TestJob $jobs @{}, @{} $results)
}

function Invoke-Test {
    Initialize-Test
    $hash = if ($Commit) { $Commit } elseif (Test-Path "$root/.git") { git -C $root rev-parse --short=7 HEAD } else { '0' }
    $share = Select-SoakShare (Find-SoakTest) $hash
    "Commit $hash selects share $($share.Number) of $($share.Count) of the soak tests:"
    $share.Tests | ForEach-Object { "  $_" }

    $short, $real = ('-trait-', 'tier=soak'), 'EtcdHa.Lab.Tests.RealKubernetesTests'
    $onHosts = @(
        New-XunitJob real-kubernetes $inLab ($short + '-class', $real)
        New-XunitJob shared-cluster $inLab ($short + '-trait', 'cluster=shared')
        New-SoakJob $share.Tests -LabJobCount 2
        New-PesterJob acceptance $pwsh
        Split-LabJob own-cluster -Option '-class' -Value (Find-Test $inLab classes ($short + '-trait-', 'cluster=shared', '-class-', $real)) -Count 6 -Filter $short
        New-OlderPowerShellJob 7.4 '-Tls12'
        New-OlderPowerShellJob 7.5
    )
    # Many integration tests of the core wait for other processes, so they get more threads than there are cores.
    $local = (New-XunitJob $core $core ($short + '-maxThreads', '2.0x')), (New-XunitJob $cmdlets $cmdlets $short)
    Complete-Test (Invoke-OnLab -Local $local -OnHosts $onHosts)
}

function Invoke-Soak {
    Initialize-Test
    $env:ETCDHA_SEQUENCE_MINUTES ??= '20'
    Complete-Test (Invoke-OnLab -OnHosts (New-SoakJob (Find-SoakTest) -LabJobCount 24))
}

# Precompiles the assemblies that dominate startup time, for this platform. Other platforms load the portable assemblies.
function Add-ReadyToRun {
    param([string] $Bin)
    $dotnet, $runtime = [Environment]::Version, [Runtime.InteropServices.RuntimeInformation]::RuntimeIdentifier
    $package = "microsoft.netcore.app.crossgen2.$runtime"
    $compiler = "$root/output/$package/$dotnet/tools/crossgen2$(if ($IsWindows) { '.exe' })"
    if (-not (Test-Path $compiler)) { $null = dotnet package download "$package@$dotnet" --output "$root/output" 2>&1 }
    if (-not (Test-Path $compiler)) {
        Write-Warning "Could not download $package $dotnet. The module works without precompiled assemblies, but its first command takes a second longer."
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
    # The build writes bin/ into the target folder. The other files of the module are copied below.
    # Analyzers are skipped: they take most of the build time, and the solution build already runs them.
    Invoke-Build src/EtcdHa @('-c', 'Release', "-p:ModuleFolder=$target/bin/", '-p:RunAnalyzers=false')
    Add-ReadyToRun "$target/bin"
    Copy-Item "$root/EtcdHa.psd1", "$root/en-US" $target -Recurse
    Copy-Item "$root/tests/Cluster" "$target/Tests" -Recurse

    # The release notes are the first section of the changelog.
    $notes = ((Get-Content "$root/CHANGELOG.md" -Raw) -split '(?m)^## ')[1] -replace "'", "''"
    (Get-Content "$target/EtcdHa.psd1" -Raw) -replace "ReleaseNotes = ''", { "ReleaseNotes = '$notes'" } | Set-Content "$target/EtcdHa.psd1" -NoNewline
    Remove-Item "$root/output/EtcdHa.*.nupkg"
    Compress-PSResource $target "$root/output"
    $package = Get-Item "$root/output/EtcdHa.$version.nupkg"
    "Packaged $target and $($package.Name) ({0:0.0} MB)" -f ($package.Length / 1MB)
}

function Invoke-Docs {
    Invoke-Build src/EtcdHa.HelpBuilder @('-c', $Configuration, '-p:RunAnalyzers=false')
    $site = "$root/output/site"
    if (Test-Path $site) { Remove-Item $site -Recurse -Force }
    # dotnet finds the DocFX version through the current folder. DocFX reports a broken link as a warning.
    Push-Location $root
    try { Invoke-Program dotnet tool exec -y docfx '--' build docfx.json --warningsAsErrors --logLevel warning }
    finally { Pop-Location }
    "The site is in $site. To view it, run: dotnet tool exec -y docfx -- serve output/site"
}

function Invoke-Lab {
    if (-not (Test-LabPossible)) { throw 'The lab requires Debian and root. To use your own hosts, see docs/runbooks/install.md.' }
    Invoke-Build src/EtcdHa @('-c', $Configuration, '-p:RunAnalyzers=false')
    'Starting three hosts. The first run also downloads and builds their disks.'
    $null = & $lab status 2>&1
    $kubelet = @()
    if ($LASTEXITCODE -ne 0) {
        # No lab is up, so the kubelet can be chosen.
        $reason = "$(& $lab fetch real 2>&1 | Select-Object -Last 1)" -replace '^lab: '
        if ($LASTEXITCODE -eq 0) { $kubelet = '--kubelet', 'real' }
        elseif ($KubernetesPath) { throw "-KubernetesPath cannot be used: $reason" }
        else { Write-Host "Using the stand-in kubelet: $reason" }
    }
    else {
        $running = & $lab exec printenv ETCDHA_LAB_KUBELET
        "Using the hosts that are already running (kubelet: $running). For new hosts, run tests/Lab/lab down first."
    }
    Invoke-Quietly $lab up @kubelet
    # A cluster is bootstrapped once, so new hosts need a new staging folder.
    $hasData = 'infra0', 'infra1', 'infra2' | Where-Object { & $lab ssh $_ sudo test -d /var/lib/etcd/member; $LASTEXITCODE -eq 0 }
    if (-not $hasData -and (Test-Path "$root/output/lab-staging")) { Remove-Item "$root/output/lab-staging" -Recurse -Force }
    Invoke-Program $lab pwsh -NoProfile -Command @"
        if ([Console]::IsOutputRedirected) { `$PSStyle.OutputRendering = 'PlainText' }
        & '$root/examples/Build-EtcdCluster.ps1' `$env:ETCDHA_LAB_TOPOLOGY '$root/output/lab-staging'
"@
    @'
The hosts are still running.
  Log in to one:     tests/Lab/lab ssh infra0
  Use the module:    tests/Lab/lab pwsh
                     $topology = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
                     $topology | Get-EtcdMember -StagingPath output/lab-staging
  Remove the hosts:  tests/Lab/lab down
'@
}

function Invoke-Mutation {
    Invoke-Build src/EtcdHa.Core @('-c', 'Debug')
    Push-Location "$root/tests/Mutation/Tests"
    try { Invoke-Program dotnet tool exec -y dotnet-stryker '--' --skip-version-check --output "$root/output/mutation" }
    finally { Pop-Location }
}

function Invoke-Benchmark {
    if (-not (Test-LabPossible)) { throw 'The benchmark runs on the lab, which requires Debian and root.' }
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
    'Unit' { Invoke-Unit }
    'Test' { Invoke-Test }
    'Soak' { Invoke-Soak }
    'Mutation' { Invoke-Mutation }
    'Package' { Invoke-Package }
    'Docs' { Invoke-Docs }
    'Format' { Invoke-Program dotnet format "$root/EtcdHa.sln" --verify-no-changes }
    'Lab' { Invoke-Lab }
    'LabDown' { Invoke-Program $lab down }
    'Benchmark' { Invoke-Benchmark }
}
