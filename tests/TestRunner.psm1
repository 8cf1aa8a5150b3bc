#requires -Version 7.4
# Runs test programs for build.ps1 and reports their results. Every test runs once: a failure is never retried.
$ErrorActionPreference = 'Stop'

<#
.SYNOPSIS
Selects about two of the soak tests by a commit hash. Over many commits, every soak test is selected.
#>
function Select-SoakShare {
    param([string[]] $Test, [string] $Commit)
    $count = [Math]::Max(1, [Math]::Ceiling($Test.Count / 2))
    $index = [Convert]::ToUInt32($Commit.PadRight(7, '0').Substring(0, 7), 16) % $count
    $sorted = [Collections.Generic.SortedSet[string]]::new($Test, [StringComparer]::Ordinal)
    $position = 0
    [pscustomobject] @{ Number = $index + 1; Count = $count; Tests = @($sorted | Where-Object { $position++ % $count -eq $index }) }
}

<#
.SYNOPSIS
Runs jobs on a number of workers. Each worker takes the next job when it is free.

.PARAMETER Job
Hash tables. Name: unique, and valid as a file name. Command: the program and its arguments, to which the path of the JUnit report
is appended. Outside: true if the job must not get the worker's prefix. Skip: the reason why the job cannot run.

.PARAMETER Worker
Hash tables. Prefix: what the worker puts before each command, such as "lab exec".

.PARAMETER ResultPath
The folder for each job's log and report.

.OUTPUTS
One result for each test: Job, Class, Name, Outcome (Passed, Failed or Skipped), Seconds, Message.
#>
function Invoke-TestJob {
    param([hashtable[]] $Job, [hashtable[]] $Worker, [string] $ResultPath)
    $Job | Where-Object { $_.Skip } | ForEach-Object { New-TestResult $_.Name $_.Name $_.Name Skipped 0 $_.Skip }
    $queue = [Collections.Concurrent.ConcurrentQueue[hashtable]]::new([hashtable[]] $Job.Where({ -not $_.Skip }))
    $Worker | ForEach-Object -Parallel {
        $next = $null
        while (($using:queue).TryDequeue([ref] $next)) {
            $path = Join-Path $using:ResultPath $next.Name
            $program, [string[]] $arguments = @(if ($_.Prefix -and -not $next.Outside) { $_.Prefix }) + $next.Command + "$path.xml"
            $clock = [Diagnostics.Stopwatch]::StartNew()
            $global:LASTEXITCODE = -1
            try { & $program @arguments *> "$path.log" } catch { "$_" | Add-Content "$path.log" }
            @{ Name = $next.Name; Path = $path; ExitCode = $LASTEXITCODE; Seconds = $clock.Elapsed.TotalSeconds }
        }
    } | ForEach-Object {
        $results = @(Read-TestReport $_.Name $_.Path $_.ExitCode)
        Write-Host ('{0,-28} {1,5:0} s   {2}' -f $_.Name, $_.Seconds, (Format-TestCount $results))
        $results
    }
}

function New-TestResult {
    param([string] $Job, [string] $Class, [string] $Name, [string] $Outcome, [double] $Seconds, [string] $Message)
    [pscustomobject] @{ Job = $Job; Class = $Class; Name = $Name; Outcome = $Outcome; Seconds = $Seconds; Message = $Message }
}

function Read-TestReport {
    param([string] $Job, [string] $Path, [int] $ExitCode)
    $report = try { [xml] (Get-Content "$Path.xml" -Raw) } catch { }
    $results = @(foreach ($case in ${report}?.SelectNodes('//testcase')) {
            $failure, $skipped = $case.SelectSingleNode('failure|error'), $case.SelectSingleNode('skipped')
            $outcome = if ($failure) { 'Failed' } elseif ($skipped -or $case.GetAttribute('status') -notin '', 'Passed') { 'Skipped' } else { 'Passed' }
            $message = if ($detail = $failure ?? $skipped) { "$($detail.GetAttribute('message'))`n$($detail.InnerText)".Trim() }
            New-TestResult $Job $case.GetAttribute('classname') $case.GetAttribute('name') $outcome $case.GetAttribute('time') $message
        })
    $results

    # A crash, a failed cleanup or a filter that matches nothing is a failure, too.
    $hasError = $ExitCode -ne 0 -or ${report}?.SelectSingleNode('//testsuite/error | //*[@errors > 0]')
    if (-not $results -or ($hasError -and $results.Outcome -notcontains 'Failed')) {
        $log = Get-Content "$Path.log" -Tail 30 | Out-String
        New-TestResult $Job $Job $Job Failed 0 "Exit code $ExitCode after $($results.Count) tests. The end of $Path.log:`n$log"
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
            $xml.WriteAttributeString('name', $test.Name)
            $xml.WriteAttributeString('time', "$($test.Seconds)")
            if ($test.Outcome -ne 'Passed') {
                $xml.WriteElementString(($test.Outcome -eq 'Failed' ? 'failure' : 'skipped'), ($test.Message -replace '[\x00-\x08\x0b-\x1f]'))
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
        '{0,7:0.0} s  {1}' -f $_.Seconds, ($_.Name -replace '^EtcdHa\.(\w+\.)?Tests\.' -replace '(?s)^(.{105}).{4,}', '$1...')
    }
    $Result | Where-Object Outcome -EQ Skipped | Group-Object Message | ForEach-Object { "Skipped $($_.Count): $($_.Name ? $_.Name : $_.Group.Name -join '; ')" }
    $Result | Where-Object Outcome -EQ Failed | ForEach-Object { '', "FAILED in $($_.Job): $($_.Name)", $_.Message }
    '', (Format-TestCount $Result)
}

Export-ModuleMember Select-SoakShare, Invoke-TestJob, Export-TestReport, Format-TestSummary
