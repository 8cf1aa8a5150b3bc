# Runs each line of its input, and answers with the milliseconds that took, or with its error.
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
