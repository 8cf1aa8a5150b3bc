using System.Globalization;
using EtcdHa.Core.Cluster.Etcd;
using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

/// <summary>Writes the sections of the HTML report that show the members' health, IDs and hosts.</summary>
internal static class MembersSection
{
    private static readonly string[] HealthHeads =
        ["Member", "Health", "Role", "etcd", "Raft term", "Raft index", "Database", "Latency"];

    private static readonly string[] HostHeads =
        ["Member", "Host", "kubelet", "Container runtime", "Image and digest"];

    public static Markup Write(ClusterReport report) => Markup.Join(
    [
        Section(
            "health",
            "Health",
            Note("Each endpoint was checked over mutual TLS with a linearizable read, and queried for its alarms and status."),
            Table("health", HealthHeads, Body(report.Members.Select(Health)))),
        Section(
            "identities",
            "Member IDs and URLs",
            Note("An original member keeps the ID that it got when the cluster was created. Members added or replaced later get new IDs."),
            Table("identities", ["Member", "URLs", "Member ID", "Joined", "Cluster ID"], Body(report.Members.Select(Identity)))),
        Section("hosts", "Hosts", Table("hosts", HostHeads, Body(report.Members.Select(Host)))),
    ]);

    private static Markup Health(ReportMember member)
    {
        if (member.Health is not { } health)
        {
            return Row(Text(member.Name), State(Tone.Doubtful, "not checked"), Unknown, Unknown, Unknown, Unknown, Unknown, Unknown);
        }

        Markup state = health.Healthy ? State(Tone.Good, "healthy")
            : Lines(State(Tone.Bad, "unhealthy"), Small(health.Error));
        return Row(
            Lines(Text(member.Name), Small(health.Endpoint), Small(health.From is null ? "" : "through " + health.From)),
            Lines([state, .. health.Alarms.Select(a => State(Tone.Bad, "alarm " + a))]),
            Text(health.Role),
            Lines(Text(health.Version), Small(health.StorageVersion is null ? "" : "storage " + health.StorageVersion)),
            Number(health.RaftTerm),
            Lines(Number(health.RaftIndex), Small(health.RaftAppliedIndex is { } applied ? $"applied {applied}" : "")),
            Database(health),
            Text(ReportText.Duration(health.TookSeconds)));
    }

    private static Markup Database(ReportHealth health) => Lines(
        health.DbSize is { } size ? Text(EtcdHealthText.Size(size)) : Unknown,
        Small(health.DbSizeInUse is { } used ? EtcdHealthText.Size(used) + " in use" : ""),
        Small(health.DbSizeQuota is { } quota ? EtcdHealthText.Size(quota) + " quota" : ""));

    private static Markup Identity(ReportMember member)
    {
        Markup joined = member.BootstrapMemberId is not { } id ? Unknown
            : member.Health?.MemberId is not { } running ? Unknown
            : running == id ? Text("at bootstrap")
            : Text("later");
        return Row(
            Lines(Text(member.Name), Small(member.Address)),
            Lines(Code(member.ClientUrl), Code(member.PeerUrl), Code(member.MetricsUrl)),
            Code(member.Health?.MemberId),
            joined,
            Code(member.Health?.ClusterId));
    }

    private static Markup Host(ReportMember member)
    {
        ReportHost host = member.Host;
        return host.Problem is { } problem
            ? Row(
                Text(member.Name), Lines(Code(host.SshTarget), State(Tone.Bad, "not inspected"), Small(problem)), Unknown, Unknown, Unknown)
            : Row(
                Text(member.Name),
                Lines(Code(host.SshTarget), Small(host.HostName), Small(host.OperatingSystem), Small(host.Kernel)),
                Lines(Text(host.KubeletVersion), Small(host.KubeletState)),
                host.ContainerRuntimes.Count == 0 ? Unknown : Lines([.. host.ContainerRuntimes.Select(Text)]),
                Lines(Code(host.Image), Hash(host.ImageDigest), Small(host.ImageTool is null ? "" : "reported by " + host.ImageTool)));
    }

    private static Markup Number(ulong? value) => value is { } number ? Text(number.ToString(CultureInfo.InvariantCulture)) : Unknown;
}
