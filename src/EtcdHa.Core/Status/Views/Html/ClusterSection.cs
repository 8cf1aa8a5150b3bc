using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

internal static class ClusterSection
{
    public static Markup Write(EtcdTopology topology)
    {
        int quorum = QuorumRule.MajorityOf(topology.Members.Count);
        string tolerated = Plural.Of(topology.Members.Count - quorum, "failure");
        string leaves = ReportText.Hours(topology.CertificateValidityPeriod.TotalHours);
        string ca = ReportText.Hours(topology.CaCertificateValidityPeriod.TotalHours);
        return Section(
            "topology",
            "Topology",
            Pairs(
                ("Kubernetes", Text($"{topology.KubernetesVersion}, kubeadm API {topology.KubeadmApiVersion ?? "not set"}")),
                ("Image", Code(EtcdImage.For(topology))),
                ("Members", Markup.Join(new Markup("<br/>"), topology.InitialCluster().Split(',').Select(Code))),
                ("Quorum", Text($"{quorum} of {topology.Members.Count}; a healthy cluster tolerates {tolerated}")),
                ("Cluster ID at bootstrap", Code(EtcdIds.AreKnown(topology) ? EtcdIds.Hex(EtcdIds.ClusterId(topology)) : null)),

                // The token is not a secret. It only distinguishes clusters.
                ("Initial cluster token",
                    topology.InitialClusterToken is null ? Text("none (etcd's default)") : Code(topology.InitialClusterToken)),
                ("Directories", Lines(
                    Markup.Of($"{Code(topology.DataDir)} data"),
                    Markup.Of($"{Code(topology.CertificatesDir)} certificates"))),
                ("Certificates", Text(
                    $"{topology.EncryptionAlgorithm.KubeadmName()}; leaf certificates are valid for {leaves}, "
                        + $"and the CA is valid for {ca}")),
                ("Startup timeout", Text(ReportText.Duration(topology.HealthCheckTimeout.TotalSeconds))),
                ("Extra arguments", Several(topology, topology.ExtraArgs, member => member.ExtraArgs, Redaction.Setting)),

                // The values of environment variables can be secret.
                ("Extra environment", Several(topology, topology.ExtraEnvs, member => member.ExtraEnvs, variable => variable.Name))));
    }

    private static Markup Several<T>(
        EtcdTopology topology, IEnumerable<T> shared, Func<EtcdMember, IEnumerable<T>> own, Func<T, string> show)
    {
        string[] values = [.. shared.Select(show), .. topology.Members.SelectMany(m => own(m).Select(value => $"{m.Name}: {show(value)}"))];
        return values.Length == 0 ? Text("none") : Lines([.. values.Select(Code)]);
    }
}
