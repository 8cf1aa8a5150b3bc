# Should -BeEtcdConformant asserts that the hosts and the running cluster match a topology. It works with Pester 5 and 6.
# Dot-source this file in BeforeAll, then write: $topology | Should -BeEtcdConformant -StagingPath ./etcd-staging

# Pester supplies ActualValue, Negate, Because and CallerSessionState. The other parameters are passed to Compare-EtcdCluster.
function Assert-EtcdConformance {
    param($ActualValue, [switch] $Negate, [string] $StagingPath, [switch] $SkipMembership, [string] $Because, $CallerSessionState)
    $compare = @{}
    'StagingPath', 'SkipMembership' | ForEach-Object { if ($PSBoundParameters.ContainsKey($_)) { $compare[$_] = $PSBoundParameters[$_] } }
    $failed = $null
    $found = @($ActualValue | Compare-EtcdCluster @compare -ErrorVariable failed -ErrorAction SilentlyContinue | ForEach-Object { "$_" }) + @($failed | ForEach-Object { "$_" })
    $why = if ($Because) { " because $Because" } else { '' }
    $text = if ($Negate) { "Expected $ActualValue to differ from its hosts$why, but found no difference." }
        else { "Expected the hosts of $ActualValue to match the topology$why, but:`n  " + ($found -join "`n  ") }
    $succeeded = ($found.Count -eq 0) -ne [bool] $Negate
    [pscustomobject] @{ Succeeded = $succeeded; FailureMessage = if ($succeeded) { '' } else { $text } }
}

# Several test files can load this script, and Pester refuses to register an operator twice.
if (-not (Get-ShouldOperator | Where-Object Name -eq BeEtcdConformant)) {
    Add-ShouldOperator -Name BeEtcdConformant -InternalName Assert-EtcdConformance -Test ${function:Assert-EtcdConformance}
}
