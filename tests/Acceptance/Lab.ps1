# Shared functions of the acceptance tests, which dot-source this file in BeforeAll and BeforeDiscovery.

function Test-InsideLab { $env:ETCDHA_LAB -eq '1' }

# Skips the running test outside the lab, with the reason.
function Assert-InsideLab {
    $reason = $env:ETCDHA_TEST_SKIP_REASON ?? 'it needs the lab''s hosts: run it inside tests/Lab/lab exec'
    if (-not (Test-InsideLab)) { Set-ItResult -Skipped -Because $reason }
}

# Kubernetes 1.33 is the newest version whose etcd, 3.5, the lab has. The tag is that of the lab's image.
function New-LabTopology {
    $tag = ($env:ETCDHA_LAB_IMAGES -split ' ' -match '/etcd:3\.5\.' | Select-Object -Last 1) -replace '.*:'
    $hosts = $env:ETCDHA_LAB_HOSTS -split ' ' | Select-Object -First 3
    $hosts | ForEach-Object { $name, $address = $_ -split '='; New-EtcdMember $name $address } |
        New-EtcdTopology -KubernetesVersion v1.33.13 -ImageTag $tag -EncryptionAlgorithm ECDSA-P256 -SshUser ubuntu -IdentityFile $env:ETCDHA_LAB_KEY -KnownHostsFile $env:ETCDHA_LAB_KNOWN_HOSTS @args
}

# Runs a lab command, such as off, on, reset or ssh.
function Invoke-Lab {
    $output = & $env:ETCDHA_LAB_COMMAND @args 2>&1
    if ($LASTEXITCODE -ne 0) { throw "lab $args ended with exit code $LASTEXITCODE`: $output" }
    $output | Where-Object { $_ -isnot [System.Management.Automation.ErrorRecord] }
}

# Returns the program and the first arguments that start this PowerShell. The one in tests/pwsh has no executable.
function Get-PowerShellCommand {
    if ([Environment]::ProcessPath -match '\bdotnet(\.exe)?$') { [Environment]::ProcessPath, @('exec', [Reflection.Assembly]::GetEntryAssembly().Location) }
    else { [Environment]::ProcessPath, @() }
}
