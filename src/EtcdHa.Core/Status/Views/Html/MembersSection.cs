using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

/// <summary>Writes the sections of the HTML report that show the members' health, IDs and hosts.</summary>
internal static class MembersSection
{
    private static readonly string[] HealthHeads =
        ["Member", "Health", "Role", "etcd", "Raft term", "Raft index", "Database", "Latency"];

    private static readonly string[] HostHeads =
        ["Member", "Host", "kubelet", "Container runtime", "Image and digest"];

    public static Markup Write(StatusFacts facts) => Markup.Join(
    [
        Section(
            "health",
            "Health",
            Note("Each endpoint was checked over mutual TLS with a linearizable read, and queried for its alarms and status."),
            Table("health", HealthHeads, Body(facts.Topology.Members.Select(member => Health(facts, member))))),
        Section(
            "identities",
            "Member IDs and URLs",
            Note("An original member keeps the ID that it got when the cluster was created. Members added or replaced later get new IDs."),
            Table(
                "identities", ["Member", "URLs", "Member ID", "Joined", "Cluster ID"],
                Body(MemberIdentities.Of(facts.Topology, null).Select(member => Identity(member, HealthOf(facts, member.Member)))))),
        Section("hosts", "Hosts", Table("hosts", HostHeads, Body(facts.Topology.Members.Select(member => Host(facts, member))))),
    ]);

    public static EtcdEndpointHealth? HealthOf(StatusFacts facts, EtcdMember member) => facts.View.Find(member)?.Health;

    private static Markup Health(StatusFacts facts, EtcdMember member)
    {
        EtcdQuorumMember? entry = facts.View.Find(member);
        if (entry?.Health is not { } health)
        {
            return Row(Text(member.Name), State(Tone.Doubtful, "not checked"), Unknown, Unknown, Unknown, Unknown, Unknown, Unknown);
        }

        string word = StatusSummary.HealthOf(entry, entry.Member, facts);
        Markup state = entry.ServingState == EtcdServingState.Serving
            ? State(Tone.Good, word)
            : Lines(State(Tone.Bad, word), Small(health.Error));
        return Row(
            Lines(Text(member.Name), Small(health.Endpoint), Small(health.From is null ? "" : "through " + health.From)),
            Lines([state, .. health.Alarms.Select(a => State(Tone.Bad, "alarm " + a))]),
            Text(health.Role),
            Lines(Text(health.Version), Small(health.StorageVersion is null ? "" : "storage " + health.StorageVersion)),
            Number(health.RaftTerm),
            Lines(Number(health.RaftIndex), Small(health.RaftAppliedIndex is { } applied ? $"applied {applied}" : "")),
            Database(health),
            Text(ReportText.Duration(health.Took.TotalSeconds)));
    }

    private static Markup Database(EtcdEndpointHealth health) => Lines(
        health.DbSize is { } size ? Text(EtcdHealthText.Size(size)) : Unknown,
        Small(health.DbSizeInUse is { } used ? EtcdHealthText.Size(used) + " in use" : ""),
        Small(health.DbSizeQuota is { } quota ? EtcdHealthText.Size(quota) + " quota" : ""));

    private static Markup Identity(EtcdMemberIdentity identity, EtcdEndpointHealth? health)
    {
        Markup joined = Unknown;
        if (identity.MemberId is { } original && health?.MemberId is { } running)
        {
            joined = Text(running == original ? "at bootstrap" : "later");
        }

        return Row(
            Lines(Text(identity.Member.Name), Small(identity.Member.Address)),
            Lines(Code(identity.ClientUrl), Code(identity.PeerUrl), Code(identity.MetricsUrl)),
            Code(health?.MemberId),
            joined,
            Code(health?.ClusterId));
    }

    private static Markup Host(StatusFacts facts, EtcdMember member)
    {
        if (facts.HostOf(member) is not { } host)
        {
            Markup target = Code(member.Ssh?.ToString() ?? member.Address);
            Markup reason = Small(facts.HostErrors.GetValueOrDefault(member.Name));
            return Row(Text(member.Name), Lines(target, State(Tone.Bad, "not inspected"), reason), Unknown, Unknown, Unknown);
        }

        string? tool = host.ImageDigest?.Tool;
        return Row(
            Text(member.Name),
            Lines(Code(host.HostName), Small(host.Kubelet?.HostName), Small(host.OperatingSystem), Small(host.Kernel)),
            Lines(Text(host.Kubelet?.Version), Small(StateOf(host.KubeletUnit))),
            Runtimes(host),
            Lines(Code(host.Image), Hash(host.ImageDigest?.Digest), Small(tool is null ? "" : "reported by " + tool)));
    }

    private static string? StateOf(UnitState? unit)
        => unit?.LoadState == "loaded" ? $"{unit.ActiveState} ({unit.SubState})" : unit?.LoadState;

    private static Markup Runtimes(ExaminedHost host)
    {
        if (host.Kubelet?.Runtimes is not { Count: > 0 } runtimes)
        {
            return Unknown;
        }

        string? fallback = runtimes.Count == 1 ? host.CriVersion : null;
        return Lines([.. runtimes.Select(r => Text($"{r.Runtime} {r.Version?.ToString() ?? fallback}".TrimEnd()))]);
    }

    private static Markup Number(ulong? value) => value is { } number ? Text(number.ToString(CultureInfo.InvariantCulture)) : Unknown;
}
