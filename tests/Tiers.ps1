# The contents of the test tasks. build.ps1 dot-sources this file, after it has set $obstacle: why the lab cannot start, if it cannot.
# A task has parts, which -Part selects. A part lists what it needs, and creates its jobs after the build. See Invoke-Job in TestRunner.psm1.
# A part with a Project needs neither the other projects nor the package.

# Each xUnit test project is an executable.
$core, $cmdlets, $inLab = 'EtcdHa.Core.Tests', 'EtcdHa.Tests', 'Lab/EtcdHa.Lab.Tests'

$labSkipReason = $obstacle ? "the lab cannot start, because $obstacle" : $null

function Get-TestProgram {
    param([string] $Project)
    'dotnet', 'exec', "$root/tests/$Project/bin/Release/net11.0/$(Split-Path $Project -Leaf).dll", '-noColor', '-noLogo', '-noAutoReporters'
}

function New-XunitJob {
    param([string] $Name, [string] $Project, [string[]] $Filter, [string[]] $Prefix = @())
    @{ Name = $Name; Command = $Prefix + (Get-TestProgram $Project) + $Filter + '-reporter', 'verbose', '-result-junit' }
}

function New-LabJob {
    param([string] $Name, [string[]] $Filter)
    (New-XunitJob $Name $inLab $Filter) + @{ OnLab = $true; Skip = $labSkipReason }
}

# The integration tests run inside a lab, because the lab provides the etcd programs.
function New-CoreIntegrationJob {
    param([string] $Name, [string[]] $Filter)
    # The etcd processes of the labs are processes of this machine too. Tests that look for processes must not see them.
    $isolation = @(if (-not $obstacle) { 'unshare', '--pid', '--fork', '--kill-child', '--mount-proc' })

    # Many tests of the core wait for other processes, so they get more threads than there are cores.
    (New-XunitJob $Name $core ($Filter + '-maxThreads', '2.0x') $isolation) + @{ OnLab = $true }
}

function New-IntegrationJob {
    param([string] $Name, [string[]] $Filter)
    New-CoreIntegrationJob "$Name-core" $Filter
    (New-XunitJob "$Name-cmdlets" $cmdlets ($Filter + '-class-', $demoTests)) + @{ OnLab = $true }
}

# Each job gets a home folder of its own, into which it may install the package.
function New-PesterJob {
    param([string] $Name, [string[]] $Argument = @(), [string[]] $PowerShell = $pwsh, [string] $Version = '7.7')
    $homeFolder = New-Item -ItemType Directory "$root/output/home/$Name" -Force
    $environment = @(if (-not $IsWindows) { 'env', "HOME=$homeFolder" })
    $script = '-NoProfile', '-File', "$root/tests/Acceptance/Invoke-Acceptance.ps1", '-Pester', "$pester/tools/Pester.psd1", '-Package', "$root/output"
    $script += '-PowerShellVersion', $Version
    $reason = @(if ($labSkipReason) { '-SkipReason', $labSkipReason })
    @{ Name = $Name; Command = $environment + $PowerShell + $script + $Argument + $reason + '-ResultPath'; OnLab = $true }
}

# The long-term release of PowerShell runs on .NET 10, which conda-forge's package includes.
$pwsh76Folder = "$root/output/powershell-7.6"

function New-PowerShell76Step {
    $conda = Get-Conda
    if (-not $conda) { throw 'PowerShell 7.6 cannot be installed, because neither micromamba nor conda is on the PATH.' }
    $command = $conda, 'create', '--yes', '--quiet', '--prefix', $pwsh76Folder, '--override-channels', '--channel', 'conda-forge', 'powershell=7.6'
    New-Step download-powershell $command -Lane lab
}

# Returns the set-up step for an entry of a part's Needs. Tests whose download has no source on this machine skip themselves,
# except in CI, which then fails.
function New-DownloadStep {
    param([string] $Need)
    if ($Need -eq 'pester' -and -not (Test-Path $pester)) {
        return New-Step download-pester ('dotnet', 'package', 'download', "Pester@$(Split-Path $pester -Leaf)", '--output', "$root/output")
    }
    if ($obstacle) { return }
    switch ($Need) {
        'tools' { New-Step install-tools ($lab, 'tools') -Lane lab }
        'real' { if ((Get-Conda) -or $env:ETCDHA_LAB_KUBERNETES -or $Task -eq 'CI') { New-Step download-kubernetes ($lab, 'fetch', 'real') -Lane lab } }
        { $_ -in '1.17.2', '1.17.5', '1.34.3', 's3' } { if (Get-Conda) { New-Step "download-$_" ($lab, 'fetch', $_) -Lane lab } }
        'powershell' { New-PowerShell76Step }
        'ubuntu' { New-Step download-ubuntu ($lab, 'fetch', 'ubuntu') -Lane lab }
        'wine' { if ($isX64) { New-Step download-wine ($lab, 'fetch', 'wine') -Lane lab } }
    }
}

# The folders of tests/Lab/EtcdHa.Lab.Tests in each part of Soak. "." stands for the files that are in no folder.
$soakFolders = [ordered] @{
    sequences     = 'Sequences'
    interruptions = 'Engine'
    kubernetes    = '.', 'Migration'
    runbooks      = 'Runbooks'
    recovery      = 'Membership', 'Restore', 'Backup', 'Objects'
    rescue        = 'Rescue'
    causes        = 'Causes'
    outages       = 'Outages'
    operations    = 'Certificates', 'CaRotation', 'Upgrade', 'Maintenance', 'ControlPlane'
    safety        = 'Cluster', 'Status', 'Configuration'
    install       = 'Install', 'Import', 'Preflight', 'Transport', 'Staging', 'Uninstall'
    profiles      = 'Profiles'
    slow          = 'Slow'
}

# Distributes the soak tests of a part across several jobs, so that both labs finish at about the same time.
function New-SoakJob {
    param([string] $Name, [int] $JobCount = 4, [string[]] $Filter = @())
    $project = "$root/tests/$inLab"
    $folderOf = @{}
    Get-ChildItem $project -Recurse -Filter *Tests.cs | ForEach-Object { $folderOf[$_.BaseName] = [IO.Path]::GetRelativePath($project, $_.DirectoryName) }
    $program = Get-TestProgram $inLab
    $index = 0
    Invoke-Program @program -list methods/json -trait- tier=smoke -trait- tier=integration @Filter | ConvertFrom-Json | Sort-Object | Where-Object {
        $folder = $folderOf[$_.Split('.')[-2]]
        if ($folder -notin ($soakFolders.Values | Write-Output)) { throw "No part of Soak has the test $_. Add its folder to tests/Tiers.ps1." }
        $folder -in $soakFolders[$Name]
    } | ForEach-Object { [pscustomobject] @{ Method = $_; Job = $index++ % $JobCount + 1 } } | Group-Object Job | ForEach-Object {
        New-LabJob "$Name-$($_.Name)" ($_.Group.Method | ForEach-Object { '-method', $_ })
    }
}

$isX64 = [Runtime.InteropServices.RuntimeInformation]::OSArchitecture -eq 'X64'
$demoTests = 'EtcdHa.Tests.Examples.DemoTests'
$everyState = '*.DecisionTests.Every_state_of_three_members*'
$integration = '-trait', 'tier=integration', '-trait-', 'tier=soak'
$unitOnly = '-trait-', 'tier=integration', '-trait-', 'tier=soak'
$unit = @{ Jobs = { (New-XunitJob unit-core $core $unitOnly), (New-XunitJob unit-cmdlets $cmdlets $unitOnly) } }

$slowIntegration = { New-CoreIntegrationJob integration '-filter', '/[(tier=soak)&(tier=integration)]' }

# These tests download etcd, so they run outside the lab's network.
$demonstration = @{ Jobs = { New-XunitJob demonstration $cmdlets '-class', $demoTests } }

$test = [ordered] @{
    unit       = $unit
    acceptance = @{ Needs = 'lab', 'pester'; Jobs = { New-PesterJob acceptance '-Core' } }
    lifecycle  = @{ Needs = 'lab'; Jobs = { New-LabJob lifecycle '-trait', 'tier=smoke' } }
}

# The lab's test classes that have a part of their own in CI.
$ciClasses = @{
    kubernetes = 'RealKubernetesTests'
    salvage    = 'DamagedDatabaseTests'
    company    = 'CompanyTests'
    kills      = 'InterruptionTests'
    members    = 'UninstallTests', 'DataTests', 'MemberTests', 'MembershipTests'
    procedures = 'MigrationTests', 'LiveCaRotationTests', 'ClusterIdentityTests'
}

function New-CiJob {
    param([string] $Name)
    New-LabJob $Name ($integration + ($ciClasses[$Name] | ForEach-Object { '-class', "*.$_" }))
}

$tiers = @{
    Unit    = @{ unit = $unit }

    Test    = $test + ($obstacle ? @{ demonstration = $demonstration } : @{})

    CI      = $test + [ordered] @{
        integration = @{ Needs = 'lab', 'tools'; Jobs = { New-IntegrationJob integration $integration } }
        kubernetes  = @{ Needs = 'lab', 'real'; Jobs = { New-CiJob kubernetes } }
        salvage     = @{ Needs = 'lab', 'real'; Jobs = { New-CiJob salvage } }
        company     = @{ Needs = 'lab', 'real'; Jobs = { New-CiJob company } }
        kills       = @{ Needs = 'lab'; Jobs = { New-CiJob kills } }
        procedures  = @{ Needs = 'lab'; Jobs = { New-CiJob procedures } }

        # This part also takes any other lab test that is marked [Integration].
        sequences   = @{
            Needs = 'lab'
            Jobs  = { New-LabJob sequences ($integration + ($ciClasses.Values | Write-Output | ForEach-Object { '-class-', "*.$_" })) }
        }
        members     = @{ Needs = 'lab'; Jobs = { New-CiJob members } }

        acceptance76 = @{
            Needs = 'lab', 'pester', 'powershell'
            Jobs  = { New-PesterJob acceptance76 '-Core' -PowerShell "$pwsh76Folder/bin/pwsh" -Version '7.6' }
        }

        # The README's commands run the demonstration for everyone who cannot start the lab.
        demonstration = $demonstration

        # The build checks the code style and runs the analyzers. "dotnet format" would compile everything again to do the same.
        format      = @{
            Needs = 'analyzers'
            Jobs  = { New-Step format ('dotnet', 'format', 'whitespace', $root, '--folder', '--verify-no-changes') }
        }
    }

    Soak    = [ordered] @{}

    Approve = [ordered] @{
        casebook = @{ Project = "tests/$core"; Jobs = { New-XunitJob casebook $core '-class', '*.Casebook*' } }
        surface  = @{ Project = "tests/$cmdlets"; Jobs = { New-XunitJob surface $cmdlets '-class', '*.PublicSurfaceTests' } }
        messages = @{ Needs = 'lab', 'tools'; Jobs = { New-IntegrationJob messages '-trait-', 'tier=soak'; & $slowIntegration } }
        kubeadm  = @{ Needs = 'tools'; Jobs = { New-XunitJob kubeadm $core '-class', '*.RealKubeadmTests' } }
        runbooks = @{ Needs = 'lab', 'tools', 'real', 's3', 'pester'; Jobs = { New-SoakJob runbooks } }
    }
}

foreach ($name in $soakFolders.Keys) {
    $tiers.Soak[$name] = @{ Needs = 'lab', 'tools', 'real', '1.17.2', '1.17.5', '1.34.3', 's3'; Jobs = [scriptblock]::Create("New-SoakJob $name") }
}

# The interruptions take too long for one part. The migration has the most phases, and needs a part of its own.
$migration = '*.An_interrupted_migration*'
$needs = $tiers.Soak.interruptions.Needs
$tiers.Soak.Remove('interruptions')
$tiers.Soak.interruptions1 = @{ Needs = $needs; Jobs = { (New-SoakJob interruptions -JobCount 8 -Filter '-method-', $migration)[0..3] } }
$tiers.Soak.interruptions2 = @{ Needs = $needs; Jobs = { (New-SoakJob interruptions -JobCount 8 -Filter '-method-', $migration)[4..7] } }
$tiers.Soak.interruptions3 = @{ Needs = $needs; Jobs = { New-LabJob interruptions-migration '-method', $migration } }

$tiers.Soak.runbooks.Needs += 'pester'
$tiers.Soak.profiles.Needs = 'lab', 'real', 'ubuntu'
$tiers.Soak.slow.Needs = 'lab'

# The rescue test is one method, so each of four jobs runs it with a share of its rows.
$tiers.Soak.rescue.Needs = 'lab'
$tiers.Soak.rescue.Jobs = {
    $rows = '*.An_operator_who_arrives*'
    New-SoakJob rescue -JobCount 2 -Filter '-method-', $rows
    foreach ($share in 1..4) {
        $job = New-LabJob "rescue-rows-$share" '-method', $rows
        $job.Command = 'env', "ETCDHA_RESCUE_SHARE=$share/4" + $job.Command
        $job
    }
}

# The series of random sequences starts new seeds for this long.
if ($Task -eq 'Soak') { $env:ETCDHA_SEQUENCE_MINUTES ??= '20' }

# These tests download kubeadm, so they run outside the lab's network.
$tiers.Soak.core = @{ Needs = 'tools'; Jobs = { New-XunitJob core $core '-trait', 'tier=soak', '-trait-', 'tier=integration', '-method-', $everyState } }

$tiers.Soak.integration = @{ Needs = 'lab', 'tools'; Jobs = $slowIntegration }

# xUnit runs the rows of a theory one after another, which would take longer than a job may run.
$tiers.Soak.states = @{
    Jobs = { 1..4 | ForEach-Object { New-XunitJob "states-$_" $core '-preEnumerateTheories', '-method', $everyState, '-trait', "share=$_" } }
}

$tiers.Soak.acceptance = @{
    Needs = 'lab', 'pester', 'wine'
    Jobs  = {
        New-PesterJob acceptance-examples '-Examples'
        New-PesterJob acceptance-installed
        New-PesterJob acceptance-readme '-Readme'
        $isX64 ? (New-PesterJob acceptance-wine '-Wine') : @{ Name = 'acceptance-wine'; Skip = 'Wine needs an x86-64 machine' }
    }
}
