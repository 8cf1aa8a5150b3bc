# Runs each line of its input, and prints the duration in milliseconds, or the error.
$ErrorActionPreference = 'Stop'
$WarningPreference = $ProgressPreference = 'SilentlyContinue'
if ($env:ETCDHA_BENCHMARK_VERBOSE -eq '1') { $PSDefaultParameterValues['Restore-EtcdCluster:Verbose'] = $true }
while ($line = [Console]::In.ReadLine()) {
    try {
        $block = [scriptblock]::Create($line)
        $watch = [Diagnostics.Stopwatch]::StartNew()
        $null = . $block
        [Console]::WriteLine("answer: $($watch.Elapsed.TotalMilliseconds)")
    }
    catch {
        [Console]::WriteLine("answer: $_".ReplaceLineEndings(' '))
    }
}
