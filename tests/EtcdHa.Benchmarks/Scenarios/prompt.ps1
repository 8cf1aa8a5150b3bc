# Runs each line of its input, and prints the duration in milliseconds, or the error.
$ErrorActionPreference = 'Stop'
$WarningPreference = $ProgressPreference = 'SilentlyContinue'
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
