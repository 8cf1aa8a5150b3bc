using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class ClusterSection
{
    public static Markup Write(ClusterReport report)
    {
        ReportCluster cluster = report.Cluster;
        string tolerated = Plural.Of(report.Members.Count - cluster.Quorum, "failure");
        (string leaves, string ca) =
            (ReportText.Hours(cluster.CertificateValidityHours), ReportText.Hours(cluster.CaCertificateValidityHours));
        return Section(
            "topology",
            "Topology",
            Pairs(
                ("Kubernetes", Text($"{cluster.KubernetesVersion}, kubeadm API {cluster.KubeadmApiVersion ?? "not set"}")),
                ("Image", Code(cluster.Image)),
                ("Members", Markup.Join(new Markup("<br/>"), cluster.InitialCluster.Split(',').Select(Code))),
                ("Quorum", Text($"{cluster.Quorum} of {report.Members.Count}; a healthy cluster tolerates {tolerated}")),
                ("Cluster ID at bootstrap", Code(cluster.BootstrapClusterId)),
                ("Initial cluster token",
                    cluster.InitialClusterToken is null ? Text("none (etcd's default)") : Code(cluster.InitialClusterToken)),
                ("Directories", Lines(
                    Markup.Of($"{Code(cluster.DataDirectory)} data"),
                    Markup.Of($"{Code(cluster.CertificatesDirectory)} certificates"))),
                ("Certificates", Text($"{cluster.KeyAlgorithm}; leaf certificates are valid for {leaves}, and the CA is valid for {ca}")),
                ("Startup timeout", Text(ReportText.Duration(cluster.HealthCheckTimeoutSeconds))),
                ("Extra arguments", Several(cluster.ExtraArguments, report, member => member.ExtraArguments)),
                ("Extra environment", Several(cluster.ExtraEnvironment, report, member => member.ExtraEnvironment))));
    }

    private static Markup Several(IReadOnlyList<string> all, ClusterReport report, Func<ReportMember, IReadOnlyList<string>> own)
    {
        string[] values = [.. all, .. report.Members.SelectMany(m => own(m).Select(value => $"{m.Name}: {value}"))];
        return values.Length == 0 ? Text("none") : Lines([.. values.Select(Code)]);
    }
}
