#requires -Version 7.6
<#
.SYNOPSIS
Installs the package into a temporary folder, imports it, and creates a CA and certificates. Needs no hosts.

.PARAMETER Package
The output folder of build.ps1 -Task Package.
#>
[CmdletBinding()]
param([Parameter(Mandatory)] [string] $Package)

$ErrorActionPreference = 'Stop'

# The folder is not deleted, because Windows locks the assemblies of an imported module.
$folder = [IO.Directory]::CreateTempSubdirectory('etcdha-package-').FullName
Register-PSResourceRepository -Name EtcdHaImportTest -Uri (Convert-Path $Package) -Trusted -Force
try { Save-PSResource EtcdHa -Repository EtcdHaImportTest -Path $folder }
finally { Unregister-PSResourceRepository -Name EtcdHaImportTest }

$module = Import-Module "$folder/EtcdHa" -PassThru

# These cmdlets load the module's private assemblies, and use the cryptography and the file permissions of the operating system.
$configs = New-EtcdMember infra0 10.0.0.6 | New-EtcdTopology -WarningAction Ignore | New-EtcdKubeadmConfig -StagingPath "$folder/staging"
$null = $configs | New-EtcdCertificateAuthority
$count = @(($configs | New-EtcdCertificateSet).Certificates).Count
if ($count -ne 4) { throw "Expected 4 certificates, but got $count." }

"EtcdHa $($module.Version) with $($module.ExportedCmdlets.Count) cmdlets works in PowerShell $($PSVersionTable.PSVersion) on $($PSVersionTable.OS)."
