using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The fields of a topology and of its members in the topology file.</summary>
internal static class TopologyFields
{
    // A file without initialClusterToken gets a generated token.
    private static EtcdTopology Defaults() => new() { Members = [], KubernetesVersion = "", InitialClusterTokenGenerated = true };

    public static readonly FieldTable<EtcdTopology> Topology =
        new FieldTable<EtcdTopology>(Defaults, ErrorOrder.TopologyListed, ErrorOrder.TopologyChecked)
        .RequiredText("apiVersion", _ => TopologyFile.ApiVersion, (t, _) => t)
        .RequiredText("kind", _ => TopologyFile.Kind, (t, _) => t)
        .Text("name", t => t.Name, (t, v) => t with { Name = v })
        .RequiredText("kubernetesVersion", t => t.KubernetesVersion, (t, v) => t with { KubernetesVersion = v })
        .Text("kubeadmApiVersion", KubeadmApiVersions.NonDefault, (t, v) => t with { KubeadmApiVersion = v })
        .Choice<EtcdManager>("managedBy", t => t.ManagedBy, (t, v) => t with { ManagedBy = v })
        .Text("imageRepository", t => NeedsFullImage(t) ? null : t.ImageRepository, (t, v) => t with { ImageRepository = v })
        .Text("imageTag", t => NeedsFullImage(t) ? null : t.ImageTag, (t, v) => t with { ImageTag = v })
        .Custom("image", t => NeedsFullImage(t) ? EtcdImage.For(t) : null, ReadImage, (yaml, column, v) => yaml.Text(column, "image", v))
        .Text("dataDir", t => t.DataDir, (t, v) => t with { DataDir = v })
        .Text("certificatesDir", t => t.CertificatesDir, (t, v) => t with { CertificatesDir = v })
        .Number("clientPort", t => t.ClientPort, (t, v) => t with { ClientPort = v })
        .Number("peerPort", t => t.PeerPort, (t, v) => t with { PeerPort = v })
        .Number("metricsPort", t => t.MetricsPort, (t, v) => t with { MetricsPort = v })
        .Choice<EtcdKeyAlgorithm>(
            "encryptionAlgorithm", t => t.EncryptionAlgorithm, (t, v) => t with { EncryptionAlgorithm = v }, KeyAlgorithmNames.KubeadmName)
        .Duration("certificateValidityPeriod", t => t.CertificateValidityPeriod, (t, v) => t with { CertificateValidityPeriod = v })
        .Duration("caCertificateValidityPeriod", t => t.CaCertificateValidityPeriod, (t, v) => t with { CaCertificateValidityPeriod = v })
        .Duration("healthCheckTimeout", t => t.HealthCheckTimeout, (t, v) => t with { HealthCheckTimeout = v })
        .Text("initialClusterToken", TokenOf, WithToken)
        .Custom(
            "initialClusterTokenGenerated", t => t.InitialClusterToken is not null && t.InitialClusterTokenGenerated, ReadTokenGenerated,
            (yaml, column, v) => yaml.Flag(column, "initialClusterTokenGenerated", v))
        .Text("clusterId", t => t.ClusterId, (t, v) => t with { ClusterId = v })
        .Text("clusterUid", t => t.ClusterUid, (t, v) => t with { ClusterUid = v })
        .Flag("memberListGuessed", t => t.MemberListGuessed, (t, v) => t with { MemberListGuessed = v })
        .Text("caKeyHost", t => t.CaKeyHost, (t, v) => t with { CaKeyHost = v })
        .Flag("throughSsh", t => t.ThroughSsh, (t, v) => t with { ThroughSsh = v })
        .Flag("cisHardening", t => t.CisHardening, (t, v) => t with { CisHardening = v })
        .Flag("keepBootstrap", t => t.KeepBootstrap, (t, v) => t with { KeepBootstrap = v })
        .Custom("unmanaged", t => t.Unmanaged, (t, map) => t with { Unmanaged = ReadUnmanaged(map) }, WriteUnmanaged)
        .Mapping("kubelet", KubeletFields.Table, t => t.Kubelet, (t, v) => t with { Kubelet = v })
        .Texts("serverCertSANs", t => t.ServerCertSans, (t, v) => t with { ServerCertSans = v })
        .Texts("peerCertSANs", t => t.PeerCertSans, (t, v) => t with { PeerCertSans = v })
        .Custom("extraArgs", t => t.ExtraArgs, (t, map) => t with { ExtraArgs = ArgumentFields.Read(map) }, ArgumentFields.Write)
        .Custom("extraEnvs", t => t.ExtraEnvs, (t, map) => t with { ExtraEnvs = EnvironmentFields.ReadAll(map) }, EnvironmentFields.Write)
        .Texts("omitArgs", t => t.OmitArgs, (t, v) => t with { OmitArgs = v })
        .Custom("patches", t => t.Patches, (t, map) => t with { Patches = [.. PatchFields.Read(map)] }, PatchFields.Write)
        .Mapping("ssh", SshFields.Settings, t => t.Ssh, (t, v) => t with { Ssh = v })
        .SshTargets("controlPlane", "control plane host", t => t.ControlPlane, (t, v) => t with { ControlPlane = v })
        .Text("controlPlaneCertificatesDir", t => t.ControlPlaneCertificatesDir, (t, v) => t with { ControlPlaneCertificatesDir = v })
        .Mapping("backupSchedule", BackupScheduleFields.Schedule, t => t.BackupSchedule, (t, v) => t with { BackupSchedule = v })
        .Custom("members", t => t.Members, (t, map) => t with { Members = ReadMembers(map) }, WriteMembers).AlwaysWritten();

    public static readonly FieldTable<EtcdMember> Member =
        new FieldTable<EtcdMember>(() => new("", ""), ErrorOrder.MemberListed, ErrorOrder.MemberChecked)
        .RequiredText("name", m => m.Name, (m, v) => m with { Name = v })
        .RequiredText("address", m => m.Address, (m, v) => m with { Address = v })
        .Text("dnsName", m => m.DnsName, (m, v) => m with { DnsName = v })
        .SshTarget("ssh", "ssh of member", m => m.Ssh, (m, v) => m with { Ssh = v })
        .Number("clientPort", m => m.ClientPort, (m, v) => m with { ClientPort = v })
        .Number("peerPort", m => m.PeerPort, (m, v) => m with { PeerPort = v })
        .Number("metricsPort", m => m.MetricsPort, (m, v) => m with { MetricsPort = v })
        .Text("unknownSettings", m => m.UnknownSettings, (m, v) => m with { UnknownSettings = v })
        .Texts("serverCertSANs", m => m.ServerCertSans, (m, v) => m with { ServerCertSans = v })
        .Texts("peerCertSANs", m => m.PeerCertSans, (m, v) => m with { PeerCertSans = v })
        .Custom("extraArgs", m => m.ExtraArgs, (m, map) => m with { ExtraArgs = ArgumentFields.Read(map) }, ArgumentFields.Write)
        .Custom("extraEnvs", m => m.ExtraEnvs, (m, map) => m with { ExtraEnvs = EnvironmentFields.ReadAll(map) }, EnvironmentFields.Write)
        .Texts("omitArgs", m => m.OmitArgs, (m, v) => m with { OmitArgs = v })
        .Custom("patches", m => m.Patches, (m, map) => m with { Patches = [.. PatchFields.Read(map)] }, PatchFields.Write)
        .Mapping("kubelet", KubeletFields.Table, m => m.Kubelet, (m, v) => m with { Kubelet = v });

    // imageRepository and imageTag cannot express another name or a digest.
    private static bool NeedsFullImage(EtcdTopology topology) => (topology.ImageName ?? topology.ImageDigest) is not null;

    private static EtcdTopology ReadImage(EtcdTopology topology, YamlMapReader map)
    {
        if (map.Text("image") is not { } image)
        {
            return topology;
        }

        if (topology.ImageRepository is not null || topology.ImageTag is not null)
        {
            throw map.Error(
                map.Find("image")!, EtcdError.TopologyFileValueInvalid, "image", image, "either image, or imageRepository and imageTag");
        }

        return EtcdImage.With(topology, image);
    }

    private static string? TokenOf(EtcdTopology topology)
        => topology.InitialClusterToken ?? (topology.InitialClusterTokenGenerated ? null : TopologyFile.NoToken);

    private static EtcdTopology WithToken(EtcdTopology topology, string token)
        => topology with { InitialClusterToken = token.Unless(TopologyFile.NoToken), InitialClusterTokenGenerated = false };

    // The field describes the token in the file, so it is ignored without one.
    private static EtcdTopology ReadTokenGenerated(EtcdTopology topology, YamlMapReader map) => topology.InitialClusterToken is null
        ? topology
        : topology with { InitialClusterTokenGenerated = map.Boolean("initialClusterTokenGenerated") == true };

    private static EtcdUnmanagedFiles ReadUnmanaged(YamlMapReader map)
    {
        EtcdUnmanagedFiles files = EtcdUnmanagedFiles.None;
        foreach (YamlTree item in map.Items("unmanaged") ?? [])
        {
            files |= map.TextOf(item, "an item of unmanaged") switch
            {
                nameof(EtcdUnmanagedFiles.Kubelet) => EtcdUnmanagedFiles.Kubelet,
                nameof(EtcdUnmanagedFiles.KubeadmConfig) => EtcdUnmanagedFiles.KubeadmConfig,
                var other => throw map.Error(item, EtcdError.TopologyFileValueInvalid, "unmanaged", other, "Kubelet or KubeadmConfig"),
            };
        }

        return files;
    }

    private static void WriteUnmanaged(YamlLines yaml, int column, EtcdUnmanagedFiles files)
        => yaml.List(column, "unmanaged", [.. files.ToString().Split(", ").Select(YamlText.Scalar)]);

    private static EtcdMember[] ReadMembers(YamlMapReader map) => [.. map.Maps("members", "member", Member.Names).Select(Member.Read)];

    private static void WriteMembers(YamlLines yaml, int column, IReadOnlyList<EtcdMember> members)
    {
        yaml.Line(column, members.Count == 0 ? "members: []" : "members:");
        foreach (EtcdMember member in members)
        {
            Member.WriteItem(yaml, column, member);
        }
    }
}
