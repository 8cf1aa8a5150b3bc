#requires -Version 7.4
<#
.SYNOPSIS
Installs an older PowerShell on Linux, and outputs the path of the program that starts it.

.DESCRIPTION
Nothing is downloaded if the version is already installed. Run this script outside the lab's network.

7.4 is built from the NuGet package Microsoft.PowerShell.SDK, with its own .NET 8.
7.5 comes from conda-forge, and needs micromamba or conda on the PATH.

.PARAMETER Destination
The folder that gets one subfolder for each version.
#>
[CmdletBinding()]
param(
    [Parameter(Mandatory)] [ValidateSet('7.4', '7.5')] [string] $Version,
    [Parameter(Mandatory)] [string] $Destination
)

$ErrorActionPreference = 'Stop'
$release = @{ '7.4' = '7.4.22'; '7.5' = '7.5.4' }[$Version]
$folder = $PSCmdlet.GetUnresolvedProviderPathFromPSPath("$Destination/$release")
$launcher = "$folder/pwsh"
$log = "$folder.log"

function Invoke-Logged {
    $program, [string[]] $arguments = $args
    & $program @arguments *>> $log
    if ($LASTEXITCODE -ne 0) { throw "PowerShell $Version was not installed: $program exited with code $LASTEXITCODE. See $log." }
}

function Install-FromNuGet {
    $source = New-Item -ItemType Directory "$folder/source"
    Set-Content "$source/Program.cs" 'return Microsoft.PowerShell.UnmanagedPSEntry.Start(args, args.Length);'
    Set-Content "$source/pwsh.csproj" @"
<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net8.0</TargetFramework>
    <SatelliteResourceLanguages>en</SatelliteResourceLanguages>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup>
    <PackageReference Include="Microsoft.PowerShell.SDK" Version="$release" />
    <!-- The SDK brings a newer version than .NET 8 has, which could hide a missing dependency of the module. -->
    <PackageReference Include="System.Formats.Asn1" Version="9.0.0" ExcludeAssets="all" />
  </ItemGroup>
</Project>
"@
    # The destination is usually inside the repository, whose build settings must not apply.
    Invoke-Logged dotnet publish $source --use-current-runtime --self-contained --output "$folder/home" --disable-build-servers `
        '-p:ImportDirectoryBuildProps=false' '-p:ImportDirectoryPackagesProps=false' '-p:RunAnalyzers=false'
    Copy-Item "$folder/home/runtimes/unix/lib/net8.0/Modules" "$folder/home" -Recurse
    Remove-Item $source -Recurse -Force
    'exec "$here/home/pwsh" "$@"'
}

function Install-FromCondaForge {
    $conda = Get-Command micromamba, conda -CommandType Application -ErrorAction Ignore | Select-Object -First 1
    if (-not $conda) { throw "PowerShell $Version was not installed: neither micromamba nor conda is on the PATH." }
    Invoke-Logged $conda.Source create --yes --quiet --prefix "$folder/home" --override-channels --channel conda-forge "powershell=$release"
    'DOTNET_ROOT="$here/home/lib/dotnet" exec "$here/home/bin/pwsh" "$@"'
}

if (-not $IsLinux) { throw "PowerShell $Version was not installed: this script supports only Linux." }

# The launcher appears last, so an interrupted installation starts again.
if (-not (Test-Path $launcher)) {
    $folder, $log | Where-Object { Test-Path $_ } | Remove-Item -Recurse -Force
    $null = New-Item -ItemType Directory $folder
    $command = if ($Version -eq '7.4') { Install-FromNuGet } else { Install-FromCondaForge }
    Set-Content "$launcher.partial" '#!/bin/sh', 'here=$(dirname "$0")', $command
    Invoke-Logged chmod +x "$launcher.partial"
    Invoke-Logged "$launcher.partial" -NoProfile -Command "exit [int] (`$PSVersionTable.PSVersion -ne '$release')"
    Move-Item "$launcher.partial" $launcher
}

$launcher
