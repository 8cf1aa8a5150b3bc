using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

internal sealed class TopologyFileWriter
{
    private readonly YamlLines _yaml = new();

    public static string Write(EtcdTopology topology)
    {
        var writer = new TopologyFileWriter();
        writer.Topology(topology);
        return writer._yaml.ToString();
    }

    private void Topology(EtcdTopology topology)
    {
        var defaults = new EtcdTopology { Members = [], KubernetesVersion = topology.KubernetesVersion };
        _yaml.Line(0, $"# yaml-language-server: $schema={TopologyFile.SchemaFileName}");
        _yaml.Line(0, "# An etcd cluster topology for EtcdHa. Omitted fields use their default values.");
        _yaml.Line(0, $"apiVersion: {TopologyFile.ApiVersion}");
        _yaml.Line(0, $"kind: {TopologyFile.Kind}");
        _yaml.Text(0, "name", topology.Name);
        _yaml.Text(0, "kubernetesVersion", topology.KubernetesVersion);
        _yaml.Text(0, "kubeadmApiVersion", KubeadmApiVersions.NonDefault(topology));
        _yaml.Text(0, "managedBy", topology.ManagedBy.Unless(defaults.ManagedBy)?.ToString());
        Image(topology);
        _yaml.Text(0, "dataDir", topology.DataDir.Unless(defaults.DataDir));
        _yaml.Text(0, "certificatesDir", topology.CertificatesDir.Unless(defaults.CertificatesDir));
        _yaml.Number(0, "clientPort", topology.ClientPort.Unless(defaults.ClientPort));
        _yaml.Number(0, "peerPort", topology.PeerPort.Unless(defaults.PeerPort));
        _yaml.Number(0, "metricsPort", topology.MetricsPort.Unless(defaults.MetricsPort));
        _yaml.Text(0, "encryptionAlgorithm", topology.EncryptionAlgorithm.Unless(defaults.EncryptionAlgorithm)?.KubeadmName());
        _yaml.Duration(0, "certificateValidityPeriod", topology.CertificateValidityPeriod.Unless(defaults.CertificateValidityPeriod));
        _yaml.Duration(0, "caCertificateValidityPeriod", topology.CaCertificateValidityPeriod.Unless(defaults.CaCertificateValidityPeriod));
        _yaml.Duration(0, "healthCheckTimeout", topology.HealthCheckTimeout.Unless(defaults.HealthCheckTimeout));

        // "none" means that the cluster has no token. An omitted field means that a token will be generated.
        _yaml.Text(
            0, "initialClusterToken",
            topology.InitialClusterToken ?? (topology.InitialClusterTokenGenerated ? null : TopologyFile.NoToken));
        _yaml.Flag(
            0, "initialClusterTokenGenerated",
            topology is { InitialClusterToken: not null, InitialClusterTokenGenerated: true } ? true : null);
        _yaml.Text(0, "clusterId", topology.ClusterId);
        _yaml.Text(0, "clusterUid", topology.ClusterUid);
        _yaml.Flag(0, "memberListGuessed", topology.MemberListGuessed ? true : null);
        _yaml.Text(0, "caKeyHost", topology.CaKeyHost);
        _yaml.Flag(0, "throughSsh", topology.ThroughSsh ? true : null);
        _yaml.Flag(0, "cisHardening", topology.CisHardening ? true : null);
        _yaml.Flag(0, "keepBootstrap", topology.KeepBootstrap ? true : null);
        Texts(0, "unmanaged", topology.Unmanaged.Unless(EtcdUnmanagedFiles.None)?.ToString().Split(", "));
        KubeletFields.Write(_yaml, 0, topology.Kubelet);
        Sans(0, topology.ServerCertSans, topology.PeerCertSans);
        EnvironmentFields.Write(_yaml, 0, topology.ExtraArgs, topology.ExtraEnvs);
        ManifestChanges(0, topology.OmitArgs, topology.Patches);
        if (topology.Ssh != new EtcdSshSettings())
        {
            _yaml.Line(0, "ssh:");
            SshOptions(2, topology.Ssh);
        }

        SshTargets(0, "controlPlane", topology.ControlPlane);
        string? directory = topology.ControlPlaneCertificatesDir.Unless(defaults.ControlPlaneCertificatesDir);
        _yaml.Text(0, "controlPlaneCertificatesDir", directory);
        BackupScheduleFields.Write(_yaml, topology.BackupSchedule);
        _yaml.Line(0, topology.Members.Count == 0 ? "members: []" : "members:");
        foreach (EtcdMember member in topology.Members)
        {
            Member(member);
        }
    }

    private void Member(EtcdMember member)
    {
        _yaml.Text(0, "- name", member.Name);
        _yaml.Text(2, "address", member.Address);
        _yaml.Text(2, "dnsName", member.DnsName);
        if (member.Ssh is EtcdSshTarget target)
        {
            SshTarget(TopologySecrets.Without(target));
        }

        _yaml.Number(2, "clientPort", member.ClientPort);
        _yaml.Number(2, "peerPort", member.PeerPort);
        _yaml.Number(2, "metricsPort", member.MetricsPort);
        _yaml.Text(2, "unknownSettings", member.UnknownSettings);
        Sans(2, member.ServerCertSans, member.PeerCertSans);
        EnvironmentFields.Write(_yaml, 2, member.ExtraArgs, member.ExtraEnvs);
        ManifestChanges(2, member.OmitArgs, member.Patches);
        KubeletFields.Write(_yaml, 2, member.Kubelet);
    }

    private void Image(EtcdTopology topology)
    {
        if ((topology.ImageName ?? topology.ImageDigest) is not null)
        {
            _yaml.Text(0, "image", EtcdImage.For(topology));
            return;
        }

        _yaml.Text(0, "imageRepository", topology.ImageRepository);
        _yaml.Text(0, "imageTag", topology.ImageTag);
    }

    private void ManifestChanges(int column, IReadOnlyList<string> omitted, IReadOnlyList<EtcdPatch> patches)
    {
        Texts(column, "omitArgs", omitted.Count == 0 ? null : omitted);
        PatchFields.Write(_yaml, column, patches);
    }

    private void Sans(int column, IReadOnlyList<string> server, IReadOnlyList<string> peer)
    {
        Texts(column, "serverCertSANs", server.Count == 0 ? null : server);
        Texts(column, "peerCertSANs", peer.Count == 0 ? null : peer);
    }

    private void SshTarget(EtcdSshTarget target)
    {
        if (IsPlainText(target))
        {
            _yaml.Text(2, "ssh", target.ToString());
            return;
        }

        _yaml.Line(2, "ssh:");
        _yaml.Text(4, "host", target.Host);
        SshOptions(4, target);
    }

    private void SshTargets(int column, string key, IReadOnlyList<EtcdSshTarget>? hosts)
    {
        if (hosts is null)
        {
            return;
        }

        _yaml.Line(column, hosts.Count == 0 ? $"{key}: []" : $"{key}:");
        foreach (EtcdSshTarget host in hosts.Select(TopologySecrets.Without))
        {
            if (IsPlainText(host))
            {
                _yaml.Line(column, "- " + YamlText.Scalar(host.ToString()));
                continue;
            }

            _yaml.Text(column, "- host", host.Host);
            SshOptions(column + 2, host);
        }
    }

    private void SshOptions(int column, EtcdSshOptions ssh)
    {
        var target = ssh as EtcdSshTarget;
        _yaml.Text(column, "user", ssh.User);
        _yaml.Number(column, "port", ssh.Port);
        Texts(column, "identityFile", ssh.IdentityFile);
        Texts(column, "certificateFile", ssh.CertificateFile);
        _yaml.Flag(column, "identitiesOnly", ssh.IdentitiesOnly);
        _yaml.Text(column, "identityAgent", ssh.IdentityAgent);
        Texts(column, "knownHostsFile", ssh.KnownHostsFile);
        _yaml.Text(column, "hostKeyPolicy", ssh.HostKeyPolicy?.ToString());
        _yaml.Text(column, "hostKeyFingerprint", target?.HostKeyFingerprint);
        _yaml.Duration(column, "connectTimeout", ssh.ConnectTimeout);
        _yaml.Duration(column, "commandTimeout", ssh.CommandTimeout);
        _yaml.Text(column, "sudoMode", ssh.SudoMode?.ToString());
        SshTargets(column, "jumpHost", ssh.JumpHost);
        _yaml.Flag(column, "allowWeakAlgorithms", ssh.AllowWeakAlgorithms);
        _yaml.Text(column, "configFile", target?.ConfigFile);
    }

    // Checks whether an SSH target can be written as the string [user@]host[:port] without losing any of its settings.
    private static bool IsPlainText(EtcdSshTarget target)
    {
        try
        {
            return new EtcdSshTarget(target.ToString()) == target;
        }
        catch (EtcdTopologyException)
        {
            return false;
        }
    }

    private void Texts(int column, string key, IReadOnlyList<string>? values)
        => _yaml.List(column, key, values?.Select(YamlText.Scalar).ToArray());
}
