#requires -Version 7.6
<#
.SYNOPSIS
Runs a three-member etcd cluster on this machine, from the files that EtcdHa generates. Needs neither root nor hosts.

.DESCRIPTION
The cmdlets write the kubeadm configurations, certificates and manifests of three members. The script starts etcd on 127.0.0.1 with the
arguments from each manifest, and shows the health. It then stops one member and shows the health again.

All files are in a temporary folder. The script stops etcd and deletes the folder when it ends, also after an error or Ctrl+C.

It takes etcd 3.4 or later from the PATH, from conda-forge (with micromamba or conda), or from the Debian package, which it only unpacks.

.EXAMPLE
./Invoke-EtcdDemo.ps1
#>
[CmdletBinding()]
param()

$ErrorActionPreference = 'Stop'
$PSNativeCommandUseErrorActionPreference = $false

# Returns a Kubernetes version whose manifest works with an etcd version, or nothing.
function Get-KubernetesVersion([version] $Etcd) {
    if ($Etcd -ge '3.8') { return }
    if ($Etcd -ge '3.7') { return 'v1.37.1' }
    if ($Etcd -ge '3.6') { return 'v1.36.3' }
    if ($Etcd -ge '3.5.11') { return 'v1.33.13' }
    if ($Etcd -ge '3.4') { return 'v1.24.17' }
}

function Find-Program([string[]] $Name) {
    Get-Command $Name -CommandType Application -All -ErrorAction Ignore | ForEach-Object Source
}

function Install-EtcdFromConda([string] $Folder) {
    $conda = Find-Program micromamba, conda | Select-Object -First 1
    if (-not $conda) { return }
    Write-Host 'Downloading etcd from conda-forge'

    # By default, conda would keep the packages and the name of the environment in the home folder.
    $before = $env:CONDA_PKGS_DIRS, $env:CONDA_REGISTER_ENVS
    try {
        $env:CONDA_PKGS_DIRS, $env:CONDA_REGISTER_ENVS = "$Folder/packages", 'false'
        & $conda create --yes --quiet --prefix "$Folder/conda" --override-channels --channel conda-forge etcd 2>&1 | Write-Verbose
    }
    finally { $env:CONDA_PKGS_DIRS, $env:CONDA_REGISTER_ENVS = $before }
    Find-Program "$Folder/conda/bin/etcd", "$Folder/conda/bin/etcd.exe", "$Folder/conda/Library/bin/etcd.exe"
}

function Expand-EtcdDebianPackage([string] $Folder) {
    if (-not (Find-Program apt-get)) { return }
    Write-Host 'Downloading the Debian package etcd-server'

    # Only root can update the package lists of the machine, so apt gets lists of its own.
    $apt = New-Item -ItemType Directory "$Folder/apt"
    $null = New-Item -ItemType Directory "$apt/lists/partial"
    $options = '-o', "Dir::State::Lists=$apt/lists", '-o', "Dir::Cache=$apt", '-o', 'Acquire::Languages=none'
    Push-Location $apt
    try {
        apt-get @options update 2>&1 | Write-Verbose
        apt-get @options download etcd-server 2>&1 | Write-Verbose
    }
    finally { Pop-Location }
    Get-ChildItem $apt -Filter *.deb | ForEach-Object { dpkg-deb --extract $_.FullName "$Folder/debian" }
    Find-Program "$Folder/debian/usr/bin/etcd"
}

function Get-EtcdProgram([string] $Folder) {
    foreach ($source in { Find-Program etcd }, { Install-EtcdFromConda $Folder }, { Expand-EtcdDebianPackage $Folder }) {
        foreach ($path in & $source) {
            $version = try { [regex]::Match("$(& $path --version 2>&1)", 'etcd Version: (\d+\.\d+\.\d+)').Groups[1].Value } catch { }
            $kubernetes = if ($version) { Get-KubernetesVersion $version }
            if ($kubernetes) { return [pscustomobject] @{ Path = $path; Version = $version; KubernetesVersion = $kubernetes } }
            Write-Host "Not using $path, because it is not a working etcd 3.4 to 3.7."
        }
    }
    $message = 'The demonstration needs etcd 3.4 to 3.7 on the PATH, and could not download it. On macOS, run: brew install etcd. ' +
        'Elsewhere, unpack a release from https://github.com/etcd-io/etcd/releases and add its folder to the PATH.'
    throw [Management.Automation.ErrorRecord]::new([IO.FileNotFoundException]::new($message), 'EtcdNotFound', 'NotInstalled', 'etcd')
}

# All listeners stay open until the end, so that no port is returned twice.
function Get-FreePort([int] $Count) {
    $listeners = 1..$Count | ForEach-Object { [Net.Sockets.TcpListener]::new([ipaddress]::Loopback, 0) }
    $listeners.Start()
    $listeners.LocalEndpoint.Port
    $listeners.Stop()
}

# Does the kubelet's work: takes the arguments from the manifest, and replaces the paths of the pod's volumes with local folders.
function New-EtcdProcess([string] $Program, [object] $Manifest) {
    $memberFolder = Join-Path $Manifest.StagingPath $Manifest.Member.Name
    $start = [Diagnostics.ProcessStartInfo] @{ FileName = $Program; RedirectStandardError = $true }
    foreach ($match in [regex]::Matches($Manifest.Content, '(?m)^ +- (--.+)$')) {
        $start.ArgumentList.Add($match.Groups[1].Value.
            Replace("=$($Manifest.Topology.CertificatesDir)", "=$memberFolder/pki").
            Replace("=$($Manifest.Topology.DataDir)", "=$memberFolder/data"))
    }

    # etcd refuses to start if a variable such as ETCD_NAME conflicts with a flag. etcd 3.4 needs ETCD_UNSUPPORTED_ARCH on ARM.
    foreach ($name in @($start.Environment.Keys) -like 'ETCD_*' -ne 'ETCD_UNSUPPORTED_ARCH') { $null = $start.Environment.Remove($name) }
    [Diagnostics.Process] @{ StartInfo = $start }
}

function Stop-EtcdProcess([Diagnostics.Process] $Process) {
    # A process that was never started has no ID.
    if (-not $Process.Id) { return }

    # The program on the PATH can be a wrapper that starts etcd as its child.
    $Process.Kill($true)
    $Process.WaitForExit()
}

# Waits until the running members are healthy. Fails at once if the etcd of one of them has exited.
function Wait-EtcdHealthy {
    foreach ($attempt in 1..20) {
        # The next steps and the warnings are meant for a production cluster.
        $check = @{ StagingPath = $staging; Member = @($processes.Keys); Timeout = 3; WarningAction = 'SilentlyContinue' }
        if ($topology | Test-EtcdClusterHealth @check -Quiet 6>$null) { return }
        foreach ($name in $processes.Keys.Where({ $processes[$_].HasExited })) {
            # etcd prints an invalid flag before its usage text, and any other error at the end.
            $lines = $logs[$name].Result.Trim() -split '\n'
            throw "The etcd of $name has exited. The first and last lines of its log:`n$($lines[0])`n$($lines[-1])"
        }
    }
    throw 'The members did not become healthy within a minute.'
}

if (-not (Get-Command New-EtcdTopology -ErrorAction Ignore)) { Import-Module "$PSScriptRoot/../EtcdHa.psd1" }

$processes = [ordered] @{}
$logs = @{}
$folder = [IO.Directory]::CreateTempSubdirectory('etcdha-demo-').FullName
try {
    $etcd = Get-EtcdProgram $folder
    $staging = Join-Path $folder 'staging'

    $ports = Get-FreePort 9
    $topology = 0..2 |
        ForEach-Object { New-EtcdMember "infra$_" 127.0.0.1 -ClientPort $ports[$_] -PeerPort $ports[$_ + 3] -MetricsPort $ports[$_ + 6] } |
        New-EtcdTopology -Name demo -KubernetesVersion $etcd.KubernetesVersion -ImageTag "$($etcd.Version)-0" -WarningAction SilentlyContinue

    Write-Host "1. Write the kubeadm configurations, the CA, the certificates and the manifests`n   to $staging"
    $manifests = $topology | New-EtcdKubeadmConfig -StagingPath $staging | New-EtcdCertificateSet | New-EtcdStaticPodManifest
    Write-Host "   Skipped, because they need SSH hosts:`n   Install-EtcdKubeletService, Copy-EtcdMemberFiles, Install-EtcdStaticPod"

    Write-Host "2. Start etcd $($etcd.Version) with the arguments from each manifest, and mutual TLS"
    foreach ($manifest in $manifests) {
        $name = $manifest.Member.Name
        $processes[$name] = New-EtcdProcess $etcd.Path $manifest
        $null = $processes[$name].Start()
        $logs[$name] = $processes[$name].StandardError.ReadToEndAsync()
        Write-Host "   $name has process ID $($processes[$name].Id)"
    }

    Write-Host '3. Check the health with Test-EtcdClusterHealth'
    Wait-EtcdHealthy
    $health = $topology | Test-EtcdClusterHealth -StagingPath $staging -ErrorAction Ignore 6>$null
    Write-Host ($health | Out-String)

    $stopped = ($health | Where-Object { -not $_.IsLeader } | Select-Object -Last 1).Member.Name
    Write-Host "4. Stop $stopped, and check the health again"
    Stop-EtcdProcess $processes[$stopped]
    $processes.Remove($stopped)
    Wait-EtcdHealthy
    $health = $topology | Test-EtcdClusterHealth -StagingPath $staging -ErrorAction Ignore 6>$null
    Write-Host ($health | Out-String)
    if ("$($health.Where({ -not $_.Healthy }).Member)" -ne $stopped) { throw "Only $stopped should be unhealthy." }
    Write-Host 'Two of three members are a quorum, so the cluster is still available.'
}
finally {
    foreach ($process in $processes.Values) { Stop-EtcdProcess $process }
    Remove-Item -LiteralPath $folder -Recurse -Force -ProgressAction SilentlyContinue
    Write-Host "Cleaned up: no etcd is left running, and the folder is deleted."
}
