using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// What Import-EtcdCluster -Refresh found on one host. Because the topology may be outdated, the host may run a member of this cluster, a
/// member of another cluster, or no member at all.
/// </summary>
/// <param name="Via">The topology member whose address and SSH settings were used to connect to the host.</param>
/// <param name="Files">The host's etcd manifest and settings, which are read even if the member is stopped. The manifest is empty if the
/// host has none.</param>
/// <param name="Certificates">The certificates on the host. The dictionary key is kubeadm's file name for the certificate without the
/// extension, such as <c>etcd/server</c>.</param>
internal sealed record SurveyedHost(EtcdMember Via, ObservedHost Files, IReadOnlyDictionary<string, string> Certificates)
{
    /// <summary>The cluster ID that is stored in the host's etcd data directory; null if the host has no etcd data.</summary>
    public string? ClusterId { get; init; }

    /// <summary>The member ID that is stored in the host's etcd data directory; null if the host has no etcd data.</summary>
    public string? MemberId { get; init; }

    public bool IsEtcdRunning { get; init; }

    public IReadOnlyList<ClusterRecord> Records { get; init; } = [];

    public ClusterIdentity Identity => ClusterIdentity.OfHost(
        ClusterId, Records, Placed(KubeadmCertificates.CaName), Placed(KubeadmCertificates.PeerName));

    public AppliedSettings Decisions { get; init; } = AppliedSettings.None;

    /// <summary>The host's kubeadmcfg.yaml; null if it is missing or invalid.</summary>
    public KubeadmEtcdConfig? Config { get; init; }

    public string? Name => Files.Settings["name"];
    public string? PeerUrl => Files.Settings["initial-advertise-peer-urls"]?.Split(',')[0];
    public string? Ca => Certificates.GetValueOrDefault(KubeadmCertificates.CaName);

    /// <summary>Inspects a host and changes nothing.</summary>
    public static async Task<SurveyedHost> InspectAsync(
        HostSession session, EtcdTopology topology, EtcdMember via, CancellationToken cancellationToken)
    {
        HostQuery<HostEtcd> query = HostEtcd.Query(topology, via);
        HostQuery<IReadOnlyDictionary<string, string>> texts = MemberFacts.TextsOf([MemberSteps.KubeadmConfigPath]);
        HostQuery<AppliedSettings> decisions = AppliedSettings.Query(topology, via);
        HostAnswer answer = await session.QueryAsync([query, texts, decisions, ClusterRecord.Query], cancellationToken);
        HostEtcd etcd = answer.Of(query);
        string ca = via.PathOf(topology, KubeadmCertificates.CaCertificateFile);
        var files = new ObservedHost(
            session.HostName, etcd.Manifest ?? etcd.Stopped ?? "",
            etcd.Settings ?? EtcdCommandLine.Read([$"--trusted-ca-file={ca}"], [], []),
            answer.Of(texts).GetValueOrDefault(MemberSteps.KubeadmConfigPath), KubeletVersion: null);
        return new(via, files, await files.CertificatesAsync(session, cancellationToken))
        {
            ClusterId = etcd.DataIds is { } data ? EtcdIds.Hex(data.ClusterId) : null,
            MemberId = etcd.DataIds is { } ids ? EtcdIds.Hex(ids.MemberId) : null,
            IsEtcdRunning = etcd.Own.Count > 0,
            Records = answer.Of(ClusterRecord.Query),
            Config = topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.KubeadmConfig) ? null : TryRead(files),
            Decisions = answer.Of(decisions),
        };
    }

    /// <summary>Checks whether the host's etcd CA file contains at least one of the given PEM-encoded CA certificates.</summary>
    public bool Trusts(string? cas)
        => Pem.Certificates(Ca ?? "").Any(own => Pem.Certificates(cas ?? "").Any(other => own.SequenceEqual(other)));

    private PlacedCertificate? Placed(string name) => Certificates.TryGetValue(name, out string? pem) ? new(pem, default) : null;

    private static KubeadmEtcdConfig? TryRead(ObservedHost files)
    {
        try
        {
            return files.KubeadmConfig is { } text ? KubeadmConfigReader.Read(text, files.HostName).Config : null;
        }
        catch (EtcdTopologyException)
        {
            return null;
        }
    }
}
