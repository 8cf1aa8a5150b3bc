#requires -Version 7.6
# Runs programs for build.ps1 and reports their results. Every test runs once: a failure is never retried.
$ErrorActionPreference = 'Stop'
$clock = [Diagnostics.Stopwatch]::StartNew()

<#
.SYNOPSIS
Runs jobs in their order, several at a time. Prints a line when a job ends, and shows the running jobs while none ends.

.PARAMETER Job
Hash tables with these keys:
  Name      Unique, and valid as a file name.
  Command   The program and its arguments. The path of the JUnit report is appended.
  NoReport  The program writes no report. The job counts as one test, which passes if the exit code is 0.
  OnLab     The job waits for a free lab and runs inside it.
  Lane      Jobs with the same lane run one after another.
  Skip      The reason why the job cannot run.

.PARAMETER LogPath
The folder for each job's log and report.

.PARAMETER Lab
Hash tables. Prefix: the command that runs a program inside that lab. Without a lab, jobs with OnLab run outside.

.PARAMETER TimeLimit
A job that takes longer is killed, and fails with the end of its log instead of using up the time limit of CI.

.OUTPUTS
One result for each test: Job, Class, Name, Outcome (Passed, Failed or Skipped), Seconds, Message.
#>
function Invoke-Job {
    param(
        [hashtable[]] $Job,
        [string] $LogPath,
        [hashtable[]] $Lab = @(),
        [int] $ThrottleLimit = 2,
        [timespan] $TimeLimit = '0:45:00',
        [timespan] $ProgressInterval = '0:0:20'
    )
    $null = New-Item -ItemType Directory $LogPath -Force
    $Job | Where-Object { $_.Skip } | ForEach-Object { New-TestResult $_.Name $_.Name $_.Name Skipped 0 $_.Skip }
    $waiting = [Collections.Generic.List[hashtable]] @($Job | Where-Object { -not $_.Skip })
    $running = [Collections.Generic.List[hashtable]]::new()
    $silence = [Diagnostics.Stopwatch]::StartNew()
    try {
        while ($waiting.Count + $running.Count -gt 0) {
            foreach ($next in @($waiting)) {
                $freeLab = $Lab | Where-Object { $_ -notin $running.Lab } | Select-Object -First 1
                $waitsForLab = $next.OnLab -and $Lab -and -not $freeLab
                $waitsForLane = $next.Lane -and $next.Lane -in $running.Job.Lane
                if ($running.Count -ge $ThrottleLimit -or $waitsForLab -or $waitsForLane) { continue }
                $running.Add((Start-Run $next (Join-Path $LogPath $next.Name) ($next.OnLab ? $freeLab : $null)))
                $null = $waiting.Remove($next)
            }

            while (-not $running.Where({ $_.Process.HasExited -or $_.Clock.Elapsed -gt $TimeLimit })) {
                if ($silence.Elapsed -ge $ProgressInterval) {
                    $running | ForEach-Object { Write-RunLine $_ "... $(Get-LastLine $_)" }
                    $silence.Restart()
                }
                [Threading.Thread]::Sleep(200)
            }

            foreach ($run in $running.Where({ $_.Process.HasExited -or $_.Clock.Elapsed -gt $TimeLimit })) {
                $null = $running.Remove($run)
                $results = @(Read-Result $run (Stop-Run $run))
                Write-RunLine $run ($run.Job.NoReport ? ($results.Outcome -eq 'Passed' ? 'done' : 'FAILED') : (Format-TestCount $results))
                $silence.Restart()
                $results
            }
        }
    }
    finally {
        foreach ($run in $running) { $null = Stop-Run $run }
    }
}

function Start-Run {
    param([hashtable] $Job, [string] $Path, [hashtable] $Lab)
    $program, [string[]] $arguments = @(if ($Lab) { $Lab.Prefix }) + $Job.Command + @(if (-not $Job.NoReport) { "$Path.xml" })
    $start = [Diagnostics.ProcessStartInfo]::new($program, [string[]] @($arguments | Where-Object { $null -ne $_ }))
    $start.RedirectStandardInput = $start.RedirectStandardOutput = $start.RedirectStandardError = $true
    $process = [Diagnostics.Process]::Start($start)
    $process.StandardInput.Close()

    # Without a buffer, the log can be read while the job runs.
    $log = [IO.Stream]::Synchronized([IO.FileStream]::new("$Path.log", 'Create', 'Write', 'ReadWrite', 0))
    $copies = $process.StandardOutput.BaseStream.CopyToAsync($log), $process.StandardError.BaseStream.CopyToAsync($log)
    @{ Job = $Job; Path = $Path; Lab = $Lab; Process = $process; Log = $log; Copies = $copies; Clock = [Diagnostics.Stopwatch]::StartNew() }
}

# Returns why the program failed, or nothing.
function Stop-Run {
    param([hashtable] $Run)
    $Run.Clock.Stop()
    $isKilled = -not $Run.Process.HasExited
    if ($isKilled) { $Run.Process.Kill($true) }

    # A server that the job started, such as the C# compiler, can keep the output open.
    $null = [Threading.Tasks.Task]::WhenAll([Threading.Tasks.Task[]] $Run.Copies).Wait(1000)
    $Run.Log.Dispose()
    if ($isKilled) { 'Killed at the time limit' } elseif ($Run.Process.ExitCode -ne 0) { "Exit code $($Run.Process.ExitCode)" }
}

function Write-RunLine {
    param([hashtable] $Run, [string] $Text)
    Write-Host ('{0,3:0}:{1:00}  {2,-26} {3,5:0} s  {4}' -f
        [Math]::Floor($clock.Elapsed.TotalMinutes), $clock.Elapsed.Seconds, $Run.Job.Name, $Run.Clock.Elapsed.TotalSeconds, $Text)
}

function Get-LastLine {
    param([hashtable] $Run)
    Format-TestName ("$(Get-Content -LiteralPath "$($Run.Path).log" -Tail 1)" -replace '\e\[[0-9;]*m| \[STARTING\]$').Trim() -Width 80
}

function Format-TestName {
    param([string] $Name, [int] $Width)
    $Name -replace '^EtcdHa\.(\w+\.)?Tests\.' -replace "(?s)^(.{$($Width - 3)}).{4,}", '$1...'
}

function New-TestResult {
    param([string] $Job, [string] $Class, [string] $Name, [string] $Outcome, [double] $Seconds, [string] $Message)
    [pscustomobject] @{ Job = $Job; Class = $Class; Name = $Name; Outcome = $Outcome; Seconds = $Seconds; Message = $Message }
}

function Read-Result {
    param([hashtable] $Run, [string] $Failure)
    $job, $path, $seconds = $Run.Job.Name, $Run.Path, $Run.Clock.Elapsed.TotalSeconds
    if ($Run.Job.NoReport -and -not $Failure) { return New-TestResult $job $job $job Passed $seconds }

    $report = try { [xml] (Get-Content -LiteralPath "$path.xml" -Raw) } catch { }
    $results = @(foreach ($case in ${report}?.SelectNodes('//testcase')) {
            $failed, $skipped = $case.SelectSingleNode('failure|error'), $case.SelectSingleNode('skipped')
            $outcome = if ($failed) { 'Failed' } elseif ($skipped -or $case.GetAttribute('status') -notin '', 'Passed') { 'Skipped' } else { 'Passed' }
            $message = if ($detail = $failed ?? $skipped) { "$($detail.GetAttribute('message'))`n$($detail.InnerText)".Trim() }
            New-TestResult $job $case.GetAttribute('classname') $case.GetAttribute('name') $outcome $case.GetAttribute('time') $message
        })
    $results

    # A crash, a failed cleanup or a filter that matches nothing is a failure, too.
    $hasError = $Failure -or ${report}?.SelectSingleNode('//testsuite/error | //*[@errors > 0]')
    if (-not $results -or ($hasError -and $results.Outcome -notcontains 'Failed')) {
        $log = Get-Content -LiteralPath "$path.log" -Tail 30 | Out-String
        New-TestResult $job $job $job Failed $seconds "$($Failure ? $Failure : 'The report is empty or has an error'). The end of $path.log:`n$log"
    }
}

function Format-TestCount {
    param([object[]] $Result)
    ('Passed', 'Failed', 'Skipped' | ForEach-Object { "$(@($Result | Where-Object Outcome -EQ $_).Count) $($_.ToLower())" }) -join ', '
}

<#
.SYNOPSIS
Writes all results as one JUnit report.
#>
function Export-TestReport {
    param([object[]] $Result, [string] $Path)
    $notXml = '[\x00-\x08\x0b-\x1f\ufffe\uffff]'
    $xml = [Xml.XmlWriter]::Create($Path, [Xml.XmlWriterSettings] @{ Indent = $true })
    $xml.WriteStartElement('testsuites')
    foreach ($job in $Result | Group-Object Job) {
        $xml.WriteStartElement('testsuite')
        $xml.WriteAttributeString('name', $job.Name)
        $xml.WriteAttributeString('tests', $job.Count)
        $xml.WriteAttributeString('failures', @($job.Group | Where-Object Outcome -EQ Failed).Count)
        $xml.WriteAttributeString('skipped', @($job.Group | Where-Object Outcome -EQ Skipped).Count)
        foreach ($test in $job.Group) {
            $xml.WriteStartElement('testcase')
            $xml.WriteAttributeString('classname', $test.Class)
            $xml.WriteAttributeString('name', ($test.Name -replace $notXml))
            $xml.WriteAttributeString('time', "$($test.Seconds)")
            if ($test.Outcome -ne 'Passed') {
                $xml.WriteElementString(($test.Outcome -eq 'Failed' ? 'failure' : 'skipped'), ($test.Message -replace $notXml))
            }
            $xml.WriteEndElement()
        }
        $xml.WriteEndElement()
    }
    $xml.Dispose()
}

<#
.SYNOPSIS
Lists the ten slowest tests, the reasons for skipped tests and the failures. The last line has the counts.
#>
function Format-TestSummary {
    param([object[]] $Result)
    '', 'The ten slowest tests:'
    $Result | Sort-Object Seconds -Descending -Top 10 | ForEach-Object {
        '{0,7:0.0} s  {1}' -f $_.Seconds, (Format-TestName $_.Name -Width 108)
    }
    $Result | Where-Object Outcome -EQ Skipped | Group-Object Message | ForEach-Object { "Skipped $($_.Count): $($_.Name ? $_.Name : $_.Group.Name -join '; ')" }
    $Result | Where-Object Outcome -EQ Failed | ForEach-Object { '', "FAILED in $($_.Job): $($_.Name)", $_.Message }
    '', (Format-TestCount $Result)
}

Export-ModuleMember Invoke-Job, New-TestResult, Export-TestReport, Format-TestSummary
