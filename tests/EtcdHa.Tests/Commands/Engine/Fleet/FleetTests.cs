using System.Collections.Concurrent;
using System.Management.Automation;
using EtcdHa.Async;
using EtcdHa.Commands;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>Runs the test's code for each cluster.</summary>
[Cmdlet(VerbsLifecycle.Invoke, "Fleet", SupportsShouldProcess = true)]
internal sealed class InvokeFleetCommand : ClusterCommand
{
    [Parameter]
    public Func<string, IPipeline, CancellationToken, Task> Work { get; set; } =
        (_, _, _) => throw new InvalidOperationException("No -Work.");

    [Parameter]
    public SwitchParameter Change { get; set; }

    private protected override string Activity => "Testing";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override bool ChangesClusters => Change;

    private protected override Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        cluster.Pipeline.WriteVerbose("working");
        cluster.Pipeline.WriteProgress(new(1, Activity, "working"));
        return Work(cluster.Topology.ToString(), cluster.Pipeline, cancellationToken);
    }
}

/// <summary>The clusters c1 to c4 in one pipeline. Gates decide the order of events, so a sequential cmdlet would hang.</summary>
public sealed class FleetTests() : CommandTest(typeof(InvokeFleetCommand))
{
    private const string Clusters = """
        1..4 | ForEach-Object { [pscustomobject] @{ StagingPath = "s$_"
            Topology = New-EtcdMember "c$_" "192.0.2.$_" -SshTarget "127.0.0.1:$_" |
                New-EtcdTopology -InitialClusterToken "t$_" -WarningAction SilentlyContinue } }
        """;

    private const string Command = Clusters + " | Invoke-Fleet -Work $work ";

    private readonly ConcurrentDictionary<string, TaskCompletionSource> _gates = [];
    private readonly ConcurrentQueue<string> _changed = [];

    [Fact]
    public void Clusters_run_in_parallel_and_results_keep_the_pipeline_order()
    {
        ScriptResult result = Invoke(Command, async (name, pipeline, _) =>
        {
            if (name != "c4")
            {
                await Passed($"c{name[1] - '0' + 1}");
            }

            pipeline.WriteObject(name);
            Open(name);
        });

        Assert.Equal(["c1", "c2", "c3", "c4"], result.RequireNoErrors().As<string>());
    }

    [Fact]
    public void Messages_errors_and_progress_name_their_cluster()
    {
        ScriptResult result = Invoke(Command + "-Verbose", (name, pipeline, _) =>
        {
            pipeline.WriteWarning(name);
            pipeline.WriteHost(name, "test");
            Exception error = name switch
            {
                "c2" => new InvalidOperationException("bug"),
                "c3" => new OperationCanceledException(),
                _ => Failure(),
            };
            throw error;
        });

        string[] named = ["[c1] c1", "[c2] c2", "[c3] c3", "[c4] c4"];
        Assert.Null(result.Terminating);
        Assert.Equal(named, result.Warnings.Order());
        Assert.Equal(named, result.Information.Select(record => record.ToString()).Order());
        Assert.Contains("[c3] working", result.Verbose);
        Assert.Equal(["[c1]", "[c2]", "[c3]", "[c4]"], result.Errors.Select(error => error.ToString()[..4]).Order());
        Assert.All(result.Errors, error => Assert.NotEmpty(error.ErrorDetails.RecommendedAction));
        ProgressRecord[] bars = [.. result.Progress.Where(bar => bar.StatusDescription == "working")];
        Assert.Equal(["c1", "c2", "c3", "c4"], bars.DistinctBy(bar => bar.ActivityId).Select(bar => bar.Activity).Order());
    }

    [Fact]
    public void Clusters_with_the_same_name_are_distinguished_by_their_address() => Assert.Equal(
        ["[m (192.0.2.1)] working", "[m (192.0.2.2)] working"],
        Invoke(
            "1..2 | ForEach-Object { New-EtcdTopology m=192.0.2.$_ } | Invoke-Fleet -Work $work -Verbose", (_, _, _) => Task.CompletedTask)
            .Verbose.Order());

    [Theory]
    [InlineData("-Confirm")]
    [InlineData("-WhatIf")]
    public void Plans_are_shown_in_pipeline_order_with_the_name_of_their_cluster(string option)
    {
        Invoke(Command + "-Change " + option, async (name, pipeline, _) =>
        {
            if (name != "c4")
            {
                await Passed($"c{name[1] - '0' + 1}");
            }

            Task asked = pipeline.ShouldProcessAsync("plan", "plan?", "plan");
            Open(name);
            await asked;
        }).RequireNoErrors();

        Assert.Equal(
            ["[c1]", "[c2]", "[c3]", "[c4]"],
            Session.Host.Questions.Concat(Session.Host.Lines)
                .Select(text => text.Substring(text.IndexOf('[', StringComparison.Ordinal), 4)));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("-FailureLimit 2", 2)]
    [InlineData("-FailureLimit 2 -ClusterThrottleLimit 1", 2)]
    [InlineData("-FailureLimit 9", 4)]
    public void A_change_that_always_fails_reaches_no_more_clusters_than_the_failure_limit(string options, int reached)
    {
        ScriptResult result = Invoke(Command + "-Change " + options, async (name, pipeline, _) =>
        {
            await ChangeAsync(name, pipeline);
            throw Failure();
        });

        string[] all = ["c1", "c2", "c3", "c4"];
        Assert.Equal(all[..reached], _changed.Order());
        Assert.Equal(
            [.. Enumerable.Repeat("MemberRequired", reached), .. Enumerable.Repeat("ClusterSkipped", 4 - reached)], result.ErrorIds);
        Assert.Equal(
            all[reached..], result.Errors.Skip(reached).Select(error => Assert.IsType<EtcdTopology>(error.TargetObject).ToString()));
    }

    [Theory]
    [InlineData("", "", false)]
    [InlineData("", "-ErrorAction Stop -FailureLimit 9", true)]
    [InlineData("$ErrorActionPreference = 'Stop'; ", "", true)]
    public void A_failure_lets_a_change_in_progress_finish(string preference, string options, bool stops)
    {
        string script =
            $"$done = [Collections.ArrayList]::new(); {preference}{Command} -Change {options} | ForEach-Object {{ $null = $done.Add($_) }}";
        ScriptResult result = Invoke(script, async (name, pipeline, token) =>
        {
            if (name == "c2")
            {
                await Passed("changing");
                pipeline.WriteError(new(Failure(), "Failed", ErrorCategory.NotSpecified, null));
                Open("failed");
                return;
            }

            await ChangeAsync(name, pipeline);
            Open("changing");
            await Passed("failed");

            // This call returns only after PowerShell has processed everything that was written before it.
            await pipeline.CallAsync("Write-Output", "");
            token.ThrowIfCancellationRequested();
            pipeline.WriteObject(name);
        });

        Assert.Equal(["c1"], _changed);
        Assert.Equal(["c1"], All<string>("$done"));
        Assert.Equal(stops, result.Terminating is not null);
        Assert.StartsWith("[c2] ", (result.Terminating?.ErrorRecord ?? result.Errors[0]).ToString(), StringComparison.Ordinal);
        Assert.Equal(2, stops ? result.Warnings.Count : result.ErrorIds.Count(id => id == "ClusterSkipped"));
    }

    [Fact]
    public void A_later_command_cannot_end_the_pipeline_during_a_change()
    {
        bool hasFinished = false;
        ScriptResult result = Invoke(
            Command + "-Change -ClusterThrottleLimit 2 -FailureLimit 2 | Select-Object -First 1", async (name, pipeline, token) =>
            {
                pipeline.WriteObject(name);
                if (name == "c2")
                {
                    await ChangeAsync(name, pipeline);
                    Open("changing");

                    // c3 starts only after c1 has finished.
                    await Passed("c3");
                    await pipeline.CallAsync("Write-Output", "");
                    hasFinished = !token.IsCancellationRequested;
                }
                else if (name == "c1")
                {
                    await pipeline.ShouldProcessAsync("plan", "plan?", "plan");
                    await Passed("changing");
                }

                Open(name);
            });

        Assert.Equal(["c1"], result.As<string>());
        Assert.True(hasFinished);
    }

    [Fact]
    public async Task Ctrl_C_cancels_the_running_and_the_waiting_clusters_and_starts_no_other()
    {
        ConcurrentQueue<string> started = [];
        SetWork(async (name, pipeline, token) =>
        {
            try
            {
                started.Enqueue(name);
                Open(name);
                await ChangeAsync(name, pipeline);
                Open("changing");
                await Task.Delay(HangGuard.Never, token);
            }
            finally
            {
                Open("ended " + name);
            }
        });
        using PowerShell shell = Session.Create(Command + "-Change -ClusterThrottleLimit 2");
        _ = shell.BeginInvoke();
        await Task.WhenAll(Passed("changing"), Passed("c2"));

        HangGuard.Run(shell.Stop);

        await Task.WhenAll(Passed("ended c1"), Passed("ended c2"));
        Assert.Equal(["c1", "c2"], started.Order());
        Assert.Equal(["c1"], _changed);
        Assert.Empty(shell.Streams.Error);
    }

    [Theory]
    [InlineData("Uninstall-EtcdCluster -Confirm:$false", 3)]
    [InlineData("Install-EtcdImage", 3)]
    [InlineData("Install-EtcdKubeletService", 3)]
    [InlineData("Move-EtcdLeader", 3)]
    [InlineData("Test-EtcdQuorum", 0)]
    [InlineData("Test-EtcdQuorum -FailureLimit 2", 2)]
    [InlineData("Backup-EtcdCluster ./backups", 0)]
    [InlineData("Get-EtcdRunJournal", 0)]
    [InlineData("Get-EtcdRunJournal -FailureLimit 2", 2)]
    [InlineData("Unlock-EtcdHost -Confirm:$false", 0)]
    public void Only_cmdlets_that_change_clusters_have_a_default_failure_limit(string command, int skipped)
    {
        ScriptResult result = Session.Invoke($"{Clusters} | {command} -ClusterThrottleLimit 1");

        Assert.StartsWith("[c1] ", result.Errors[0].ToString(), StringComparison.Ordinal);
        Assert.Equal(skipped, result.ErrorIds.Count(id => id == "ClusterSkipped"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-Refresh")]
    public void An_import_that_fails_for_one_cluster_continues_with_the_others(string options)
    {
        ScriptResult result = Session.Invoke($"{Clusters} | ForEach-Object Topology | Import-EtcdCluster {options}");

        Assert.Equal(["[c1]", "[c2]", "[c3]", "[c4]"], result.Errors.Select(error => error.ToString()[..4]).Order());
        Assert.DoesNotContain("ClusterSkipped", result.ErrorIds);
    }

    [Fact]
    public void A_step_without_a_prompt_also_changes_the_first_cluster_alone()
    {
        ScriptResult result = Session.Invoke(Clusters + " | Install-EtcdKubeletService -Verbose");

        Assert.Equal(3, result.ErrorIds.Count(id => id == "ClusterSkipped"));
        Assert.Equal(
            ["[c1]"], result.Verbose.Where(text => text.Contains("connecting", StringComparison.Ordinal)).Select(text => text[..4]));
    }

    private static EtcdTopologyException Failure() => new(EtcdError.MemberRequired, "cluster");

    private async Task ChangeAsync(string name, IPipeline pipeline)
    {
        Assert.True(await pipeline.ShouldProcessAsync("plan", "plan?", "plan"));
        _changed.Enqueue(name);
    }

    private TaskCompletionSource Gate(string name) => _gates.GetOrAdd(name, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    private void Open(string gate) => Gate(gate).TrySetResult();

    private Task Passed(string gate) => Gate(gate).Task.Guarded();

    private void SetWork(Func<string, IPipeline, CancellationToken, Task> work)
        => Session.Runspace.SessionStateProxy.SetVariable("work", work);

    private ScriptResult Invoke(string script, Func<string, IPipeline, CancellationToken, Task> work)
    {
        SetWork(work);
        ScriptResult? result = null;
        HangGuard.Run(() => result = Session.Invoke(script));
        Assert.NotNull(result);
        return result;
    }
}
