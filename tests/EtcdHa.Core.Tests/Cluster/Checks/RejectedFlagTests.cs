using System.Text.Json;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Tests.Status.Diagnosis;

namespace EtcdHa.Core.Tests.Cluster.Checks;

/// <summary>The cause of an exit after a manifest was edited by hand. The errors are those in etcd's source.</summary>
public sealed class RejectedFlagTests
{
    [Theory]
    [InlineData("cipher-suites=\"TLS_A,TLS_B\"", "fatal", "unexpected TLS cipher suite \"\\\"TLS_A\"")]
    [InlineData("auto-compaction-retention=7d", "fatal", "error parsing CompactionRetention: time: unknown unit \"d\" in duration \"7d\"")]
    [InlineData("metrics=basic,later", "fatal", "a message that no release has yet, about \"later\"")]
    [InlineData("log-outputs=/no/log", "warn", "open sink \"/no/log\": open /no/log: no such file or directory")]
    [InlineData(
        "heartbeat-interval=500", "warn",
        "--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[500ms]")]
    [InlineData("auth-token=simpel", "fatal", "auth: invalid auth options")]
    public void The_cause_names_the_flag_and_the_file(string flag, string level, string error)
    {
        HostCause cause = Assert.Single(CausesOf(flag, level, error));

        Assert.Equal(EtcdFindingId.ManifestInvalid, cause.Id);
        Wording.Mentions(cause.Evidence, $"--{flag.Split('=')[0]} in {MemberItems.ManifestPath}");
    }

    [Theory]
    [InlineData("log-level=error", "an error without quotes")]
    [InlineData("max-wals=5", "cannot access data directory \"/var/lib/etcd\"")]
    [InlineData("max-wals=5", "tocommit(5) is out of range [lastIndex(0)]")]
    public void A_flag_is_not_blamed_for_an_error_that_only_contains_its_value(string flag, string error)
        => Assert.Empty(CausesOf(flag, "fatal", error));

    private static IReadOnlyList<HostCause> CausesOf(string flag, string level, string error)
    {
        string line = JsonSerializer.Serialize(new { level, msg = level == "warn" ? "failed to verify flags" : "discovery failed", error });
        EtcdTopology topology = FactEdits.Healthy.Topology;
        return RecordedAnswers.Load("conflicting-flags")
            .Replacing("- --heartbeat-interval=500", $"- --{flag}")
            .With("etcd-log", $"2027-01-04T09:40:27.8Z stderr F {line}")
            .ChecksOf(topology, topology.Members[2], "10.0.0.8").FindCauses();
    }
}
