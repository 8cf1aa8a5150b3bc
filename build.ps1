#requires -Version 7.6
<#
.SYNOPSIS
Builds, tests and packages EtcdHa, builds its documentation site, and runs the local lab.

.DESCRIPTION
Requires only the .NET SDK, which builds PowerShell from tests/pwsh. Run this from the repository:

    dotnet run --project tests/pwsh -- ./build.ps1 -Task Test

The lab requires Debian and root. It installs its other dependencies from the machine's Debian mirror.

.PARAMETER Task
Build     Builds the solution with the analyzers. You can then import ./EtcdHa.psd1.
Unit      Runs the unit tests. They need neither root nor a network, and run on any operating system.
Test      Runs the unit tests, the core Pester tests, and the life of one cluster on the lab. Without the lab, runs the demonstration.
CI        Runs Test, the core Pester tests in PowerShell 7.6, the integration tests, a cluster on real Kubernetes, four kills, fixed
          sequences, and the analyzers. Needs the lab, and micromamba or conda.
Soak      Runs all other tests. Needs the lab.
          The test tasks build first, write logs and junit.xml to output/test-results, and end with "N passed, N failed, N skipped".
Approve   Updates the approved texts, the golden files and the recorded output of the runbooks. Review the diff afterwards.
          -Part casebook updates only the files of the casebook, and needs no lab.
          -Part surface updates only the list of what scripts can rely on, and needs no lab.
Package   Creates the module folder output/EtcdHa/<version>, and output/EtcdHa.<version>.nupkg for Install-PSResource.
Docs      Builds the documentation site in output/site. Fails if a link is broken.
Format    Checks the code style and runs the analyzers. Changes nothing.
Lab       Starts three hosts on this machine, builds an etcd cluster on them, and shows its health.
          Where the hosts cannot start, runs examples/Invoke-EtcdDemo.ps1 instead.
LabDown   Stops and removes the lab hosts.
Benchmark Compares the module with the same work by hand on lab hosts. Prints a table and writes output/speed.json.

.PARAMETER Part
The parts of Test, CI, Soak or Approve to run, separated by commas. tests/Tiers.ps1 lists them. Default: all.

.PARAMETER Coverage
Makes a test task measure which lines of the module its jobs run. Writes index.html, Summary.txt and cobertura.xml to output/coverage.
The package of such a run is instrumented, so the task deletes the package afterwards.

.PARAMETER Scenario
The scenarios that Benchmark measures, separated by commas. tests/EtcdHa.Benchmarks/README.md lists them. Default: all.

.PARAMETER Rounds
How often Benchmark repeats each measurement. By default, each scenario has its own number.

.PARAMETER Record
Makes Benchmark write its results to docs/speed.md and to the benchmark's folder. The scenarios that it did not measure keep their rows.

.PARAMETER KubernetesPath
A folder with kubelet, kubeadm, kubectl, kube-apiserver, kube-controller-manager and kube-scheduler for the lab.
By default, the lab installs them from conda-forge with the micromamba or conda on the PATH.
#>
[CmdletBinding()]
param(
    [ValidateSet('Build', 'Unit', 'Test', 'CI', 'Soak', 'Approve', 'Package', 'Docs', 'Format', 'Lab', 'LabDown', 'Benchmark')]
    [string] $Task = 'Build',

    [string[]] $Part = @(),

    [switch] $Coverage,

    [string[]] $Scenario = @(),

    [ValidateRange(1, 1000)]
    [int] $Rounds,

    [switch] $Record,

    [string] $KubernetesPath
)

$ErrorActionPreference = 'Stop'
$root = $PSScriptRoot
$lab = "$root/tests/Lab/lab"
$version = (Import-PowerShellDataFile "$root/EtcdHa.psd1").ModuleVersion
$results = "$root/output/test-results"
$coverageReport = "$root/output/coverage"
$pester = "$root/output/pester/6.2.0"
# The tests run in this PowerShell, whichever one runs this script.
$pwsh = 'dotnet', 'exec', "$root/tests/pwsh/bin/Release/net11.0/pwsh.dll"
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
        $log | Out-Host
        throw "$args failed with exit code $LASTEXITCODE."
    }
}

function New-Step {
    param([string] $Name, [string[]] $Command, [string] $Lane, [switch] $Optional)
    @{ Name = $Name; Command = $Command; Lane = $Lane; NoReport = $true; Optional = $Optional }
}

# Runs set-up steps at the same time, and stops the build if a required one fails. The others finish first, because a killed apt needs repair.
function Invoke-Step {
    param([hashtable[]] $Step)
    $required = $Step.Where({ -not $_.Optional }).Name
    $failed = Invoke-Job $Step "$root/output/logs" -ThrottleLimit 4 | Where-Object { $_.Outcome -eq 'Failed' -and $_.Job -in $required }
    if ($failed) {
        $failed.Message | Write-Host
        throw "This step failed: $($failed.Job -join ', ')."
    }
}

# The analyzers take half of the build time, so only Build and CI run them.
function New-BuildStep {
    param([string] $Project = 'EtcdHa.sln', [switch] $Analyze)
    New-Step build ('dotnet', 'build', "$root/$Project", '-c', 'Release', '-nologo', '-nodeReuse:false', "-p:RunAnalyzers=$Analyze")
}

# Returns why the lab's hosts cannot start on this machine, or nothing.
function Get-LabObstacle {
    if (-not $IsLinux) { return 'this machine does not run Linux' }
    if (-not (Select-String '^ID="?debian"?$' /etc/os-release -Quiet -ErrorAction Ignore)) { return 'this machine does not run Debian' }
    if (-not [Environment]::IsPrivilegedProcess) { return 'this user is not root' }
    $message = & $lab check 2>&1
    if ($LASTEXITCODE -ne 0) { "$($message | Select-Object -Last 1)" -replace '^lab: ' }
}

# Returns the path of micromamba or conda, or nothing.
function Get-Conda {
    Get-Command micromamba, conda -CommandType Application -ErrorAction Ignore | Select-Object -First 1 -ExpandProperty Source
}

# Returns the command for a named lab, which is separate from the lab of -Task Lab.
function Get-Lab {
    param([string] $Name)
    'env', "ETCDHA_LAB_NETNS=$Name", "ETCDHA_LAB_STATE=/run/$Name", $lab
}

# Always creates new hosts, because the disks of a killed run can still contain an injected fault.
function New-LabStep {
    param([string] $Name, [int] $HostCount)
    $command = Get-Lab $Name
    Invoke-Quietly @command down
    New-Step $Name ($command + 'up', '--hosts', $HostCount) -Lane lab
}

function Complete-Test {
    param([object[]] $Result)
    Export-TestReport $Result "$results/junit.xml"
    "Logs and junit.xml are in $results."
    Format-TestSummary $Result
    if ($Result.Outcome -contains 'Failed') { exit 1 }
}

function Invoke-Coverlet {
    param([string] $Target)
    $project = "$root/tests/Coverage/Coverage.csproj"
    Invoke-Step (New-Step "coverage-$Target" ('dotnet', 'msbuild', $project, '-restore', '-nodeReuse:false', "-t:$Target", "-p:ReportFolder=$coverageReport"))
}

# Nobody may use or publish an instrumented assembly. The precompiled core, the package and its installations are instrumented too.
function Remove-Instrumentation {
    $copies = 'bin/Dependencies/*/EtcdHa.Core.dll', 'output/EtcdHa', 'output/EtcdHa.*.nupkg', 'output/home'
    Get-Item $copies.ForEach({ "$root/$_" }) -ErrorAction Ignore | Remove-Item -Recurse -Force -ProgressAction SilentlyContinue
    Invoke-Coverlet uninstrument
}

# Builds, prepares what the parts need, and returns the results of their jobs.
function Invoke-Part {
    param([hashtable[]] $Selected)
    $needs = @($Selected.Needs | Select-Object -Unique)
    $labs = @(if ('lab' -in $needs -and -not $obstacle) { 1..($Task -eq 'Test' ? 1 : 2) | ForEach-Object { "etcdha-test$_" } })
    $project = if ($Selected.Count -eq 1 -and -not $Coverage) { $Selected[0].Project }
    $isInstrumented = $false
    try {
        Invoke-Step @(
            New-BuildStep ($project ?? 'EtcdHa.sln') -Analyze:('analyzers' -in $needs)
            $labs | ForEach-Object { New-LabStep $_ -HostCount 5 }
            $needs | ForEach-Object { New-DownloadStep $_ }
        )
        if ($Coverage) {
            $isInstrumented = $true
            Invoke-Coverlet instrument
        }
        if ($Task -ne 'Unit' -and -not $project) { New-Package }
        $prefixes = @($labs | ForEach-Object { @{ Prefix = (Get-Lab $_) + 'exec' } })
        Invoke-Job ($Selected | ForEach-Object { & $_.Jobs }) $results -Lab $prefixes
        if ($Coverage) {
            Invoke-Coverlet report
            Write-Host "The coverage report is $coverageReport/index.html."
        }
    }
    finally {
        try {
            if ($isInstrumented) { Remove-Instrumentation }
        }
        finally {
            foreach ($name in $labs) {
                $command = Get-Lab $name
                Invoke-Quietly @command down
            }
        }
    }
}

function Invoke-Tier {
    $obstacle = if ($Task -ne 'Unit') { Get-LabObstacle }
    . "$root/tests/Tiers.ps1"
    $parts = $tiers[$Task]

    # "pwsh -File" passes a list as one string.
    $names = @($Part -split ',' | Where-Object { $_ } | Select-Object -Unique)
    if ($unknown = $names | Where-Object { $_ -notin $parts.Keys }) {
        throw "-Task $Task has no part $($unknown -join ', '). Its parts are: $($parts.Keys -join ', ')."
    }

    # Test processes are short-lived and share few cores, so profiling for the JIT and spinning threads only cost time.
    $env:DOTNET_TieredPGO = $env:DOTNET_ThreadPool_UnfairSemaphoreSpinLimit = '0'
    if (Test-Path $results) { Remove-Item $results -Recurse }
    $null = New-Item -ItemType Directory $results
    if ($Coverage -and (Test-Path $coverageReport)) { Remove-Item $coverageReport -Recurse -ProgressAction SilentlyContinue }

    $approve = $env:ETCDHA_APPROVE
    $result = try {
        if ($obstacle -and ($Task -in 'CI', 'Soak' -or $env:CI -eq 'true')) { throw "The lab cannot start, because $obstacle." }
        if ($obstacle) { Write-Host "The lab cannot start, because $obstacle. The lab tests are skipped." }
        $env:ETCDHA_APPROVE = if ($Task -eq 'Approve') { '1' }
        Invoke-Part (($names ? $names : $parts.Keys) | ForEach-Object { $parts[$_] })
    }
    catch { New-TestResult set-up set-up set-up Failed 0 "$_" }
    finally { $env:ETCDHA_APPROVE = $approve }
    Complete-Test $result
}

# Precompiles the assemblies that dominate startup time, for this platform and for the runtimes of PowerShell 7.6 and 7.7.
# Other platforms load the portable assemblies. The next build removes the result from bin/.
function Add-ReadyToRun {
    $query = '-nodeReuse:false', '-getItem:KnownCrossgen2Pack', '-getProperty:NETCoreSdkPortableRuntimeIdentifier'
    $sdk = Invoke-Program dotnet msbuild "$root/src/EtcdHa" @query | ConvertFrom-Json
    foreach ($compiler in $sdk.Items.KnownCrossgen2Pack | Where-Object TargetFramework -In 'net10.0', 'net11.0') {
        Invoke-Crossgen $compiler.Crossgen2PackVersion $sdk.Properties.NETCoreSdkPortableRuntimeIdentifier
    }
}

function Invoke-Crossgen {
    param([version] $Dotnet, [string] $Platform)
    $compilerPackage = "microsoft.netcore.app.crossgen2.$Platform"
    $runtimePackage = "microsoft.netcore.app.runtime.$Platform"
    $compiler = "$root/output/$compilerPackage/$Dotnet/tools/crossgen2$(if ($IsWindows) { '.exe' })"
    $runtime = "$root/output/$runtimePackage/$Dotnet/runtimes/$Platform"
    if ((Test-Path $compiler, $runtime) -contains $false) {
        $download = 'dotnet', 'package', 'download', "$compilerPackage@$Dotnet", "$runtimePackage@$Dotnet", '--output', "$root/output"
        Invoke-Step (New-Step "download-crossgen-$($Dotnet.Major)" $download -Optional)
    }
    if ((Test-Path $compiler, $runtime) -contains $false) {
        Write-Warning "Could not download $compilerPackage and $runtimePackage $Dotnet. On that runtime, the module's first command takes a second longer."
        return
    }
    if (-not $IsWindows) { Invoke-Program chmod +x $compiler }
    $dependencies = "$root/bin/Dependencies"
    $target = New-Item -ItemType Directory "$dependencies/net$($Dotnet.Major)-$Platform" -Force
    $references = "$runtime/lib/net$($Dotnet.Major).0", "$root/bin", $dependencies | ForEach-Object { "--reference=$_/*.dll" }
    Invoke-Step ('EtcdHa.Core', 'BouncyCastle.Cryptography', 'Renci.SshNet', 'YamlDotNet', 'Tomlyn', 'Grpc.Net.Client' | ForEach-Object {
            New-Step "precompile-$($Dotnet.Major)-$_" ($compiler, "$dependencies/$_.dll", '--optimize', '--out', "$target/$_.dll" + $references)
        })
}

# Packages the built module. The package is a copy of bin/, so the tests that load bin/ run the same files.
function New-Package {
    Remove-Item "$root/output/EtcdHa.*.nupkg" -ErrorAction Ignore
    Add-ReadyToRun
    $target = "$root/output/EtcdHa/$version"
    if (Test-Path $target) { Remove-Item $target -Recurse -ProgressAction SilentlyContinue }
    $null = New-Item -ItemType Directory $target
    Copy-Item "$root/EtcdHa.psd1", "$root/bin", "$root/en-US", "$root/examples" $target -Recurse -ProgressAction SilentlyContinue
    Copy-Item "$root/src/ClusterTests" "$target/Tests" -Recurse
    if (Test-Path "$root/LICENSE") { Copy-Item "$root/LICENSE" $target }
    & "$root/src/ThirdParty/Write-Notices.ps1" -Module $target

    # The release notes are the first section of the changelog.
    $notes = ((Get-Content "$root/CHANGELOG.md" -Raw) -split '(?m)^## ')[1] -replace "'", "''"
    (Get-Content "$target/EtcdHa.psd1" -Raw) -replace "ReleaseNotes = ''", { "ReleaseNotes = '$notes'" } | Set-Content "$target/EtcdHa.psd1" -NoNewline
    Compress-PSResource $target "$root/output"
    $package = Get-Item "$root/output/EtcdHa.$version.nupkg"
    Write-Host ("Packaged $target and $($package.Name) ({0:0.0} MB)" -f ($package.Length / 1MB))
}

function Invoke-Package {
    Invoke-Step (New-BuildStep src/EtcdHa)
    New-Package
}

function Invoke-Docs {
    Invoke-Step (New-BuildStep src/EtcdHa.HelpBuilder)
    $site = "$root/output/site"
    if (Test-Path $site) { Remove-Item $site -Recurse -Force }
    # dotnet finds the DocFX version through the current folder. DocFX reports a broken link as a warning.
    Push-Location $root
    try { Invoke-Program dotnet tool exec -y docfx '--' build docfx.json --warningsAsErrors --logLevel warning }
    finally { Pop-Location }
    "The site is in $site. To view it, run: dotnet tool exec -y docfx -- serve output/site"
}

function Invoke-Lab {
    if ($obstacle = Get-LabObstacle) {
        "The lab's hosts cannot start, because $obstacle. Running a local demonstration instead."
        Invoke-Step (New-BuildStep src/EtcdHa)
        Import-Module "$root/EtcdHa.psd1"
        & "$root/examples/Invoke-EtcdDemo.ps1"
        return
    }

    'Starting three hosts. The first run also downloads and builds their disks.'
    $null = & $lab status 2>&1
    $isUp = $LASTEXITCODE -eq 0
    Invoke-Step @(
        New-BuildStep src/EtcdHa
        if (-not $isUp -and ((Get-Conda) -or $env:ETCDHA_LAB_KUBERNETES)) {
            New-Step download-kubernetes ($lab, 'fetch', 'real') -Optional:(-not $KubernetesPath)
        }
    )

    Invoke-Step (New-Step start-hosts ($lab, 'up'))
    & $lab fetched real
    if ($isUp) {
        $running = & $lab exec printenv ETCDHA_LAB_KUBELET
        "Using the hosts that are already running (kubelet: $running). For new hosts, run tests/Lab/lab down first."
    }
    elseif ($LASTEXITCODE -eq 0) {
        'Installing the real kubelet on the hosts.'
        Invoke-Program $lab try real
    }
    else { 'Using the stand-in kubelet, because Kubernetes could not be installed with micromamba or conda.' }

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

function Invoke-Benchmark {
    if ($obstacle = Get-LabObstacle) { throw "The benchmark runs on the lab, which cannot start, because $obstacle." }
    Invoke-Step (New-BuildStep tests/EtcdHa.Benchmarks)
    Invoke-Package
    $runner = 'dotnet', 'exec', "$root/tests/EtcdHa.Benchmarks/bin/Release/net11.0/EtcdHa.Benchmarks.dll"
    $names = @($Scenario -split ',' | Where-Object { $_ })
    $own = Get-Lab etcdha-benchmark
    try {
        Invoke-Program @own fetch real
        Invoke-Step (New-LabStep etcdha-benchmark -HostCount 4)
        Invoke-Program @own exec @runner measure "$root/output/EtcdHa/$version/EtcdHa.psd1" "$root/output/speed.json" $Rounds @names
    }
    finally {
        Invoke-Program @own down
    }
    if ($Record) { Invoke-Program @runner record "$root/output/speed.json" $root }
}

switch ($Task) {
    'Build' { Invoke-Step (New-BuildStep -Analyze) }
    { $_ -in 'Unit', 'Test', 'CI', 'Soak', 'Approve' } { Invoke-Tier }
    'Package' { Invoke-Package }
    'Docs' { Invoke-Docs }
    'Format' { Invoke-Step (New-BuildStep); Invoke-Step (New-Step format ('dotnet', 'format', "$root/EtcdHa.sln", '--verify-no-changes', '--no-restore')) }
    'Lab' { Invoke-Lab }
    'LabDown' { Invoke-Program $lab down }
    'Benchmark' { Invoke-Benchmark }
}
