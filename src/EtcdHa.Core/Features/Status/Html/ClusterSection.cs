using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class ClusterSection
{
    public static Markup Write(ClusterReport report)
    {
        ReportCluster cluster = report.Cluster;
        string spare = ReportText.Counted(report.Members.Count - cluster.Quorum, "member");
        (string leaves, string ca) =
            (ReportText.Hours(cluster.CertificateValidityHours), ReportText.Hours(cluster.CaCertificateValidityHours));
        return Section(
            "topology",
            "Topology",
            Pairs(
                ("Kubernetes", Text($"{cluster.KubernetesVersion}, kubeadm API {cluster.KubeadmApiVersion ?? "not chosen"}")),
                ("Image", Code(cluster.Image)),
                ("Members", Markup.Join(new Markup("<br/>"), cluster.InitialCluster.Split(',').Select(Code))),
                ("Quorum", Text($"{cluster.Quorum} of {report.Members.Count}; a whole cluster survives the loss of {spare}")),
                ("Cluster ID at founding", Code(cluster.FoundingClusterId)),
                ("Initial cluster token",
                    cluster.InitialClusterToken is null ? Text("none (etcd's default)") : Code(cluster.InitialClusterToken)),
                ("Directories", Lines(
                    Markup.Of($"{Code(cluster.DataDirectory)} data"),
                    Markup.Of($"{Code(cluster.CertificatesDirectory)} certificates"))),
                ("Certificates", Text($"{cluster.KeyAlgorithm}; leaves {leaves}, CA {ca}")),
                ("Startup", Text($"etcd may take {ReportText.Duration(cluster.HealthCheckTimeoutSeconds)} to become healthy")),
                ("Extra arguments", Several(cluster.ExtraArguments, report, member => member.ExtraArguments)),
                ("Extra environment", Several(cluster.ExtraEnvironment, report, member => member.ExtraEnvironment))));
    }

    private static Markup Several(IReadOnlyList<string> all, ClusterReport report, Func<ReportMember, IReadOnlyList<string>> own)
    {
        string[] values = [.. all, .. report.Members.SelectMany(m => own(m).Select(value => $"{m.Name}: {value}"))];
        return values.Length == 0 ? Text("none") : Lines([.. values.Select(Code)]);
    }
}
