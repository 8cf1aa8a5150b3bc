using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Restore;

namespace EtcdHa.Core.Tests.Features.Restore;

public sealed class BackupTopologyTests
{
    private const string SshOptions = "IdentityFile CertificateFile IdentitiesOnly IdentityAgent KnownHostsFile HostKeyPolicy "
        + "ConnectTimeout CommandTimeout SudoMode JumpHost AllowWeakAlgorithms";

    private const string HostileSsh = "identityFile: [~/a], certificateFile: [~/b], identitiesOnly: true, identityAgent: /c, "
        + "knownHostsFile: [~/.bashrc], hostKeyPolicy: AcceptNew, connectTimeout: 1s, commandTimeout: 1s, sudoMode: Auto, "
        + "allowWeakAlgorithms: true, jumpHost: [{host: 'id>~/marker;'}]";

    private const string Header = "apiVersion: etcdha/v1\nkind: EtcdTopology\nkubernetesVersion: v1.33.13\n";

    // A restore takes these fields from a backup, and its plan shows them. Each field of a topology must be in this list or in the next.
    private static readonly Dictionary<Type, string> Taken = new()
    {
        [typeof(EtcdTopology)] = "Name Members KubernetesVersion KubeadmApiVersion Image ImageRepository ImageTag ImageName ImageDigest "
            + "DataDir CertificatesDir ClientPort PeerPort MetricsPort EncryptionAlgorithm CertificateValidityPeriod "
            + "CaCertificateValidityPeriod "
            + "Kubelet ThroughSsh HealthCheckTimeout ExtraArgs ExtraEnvs OmitArgs Patches CisHardening KeepBootstrap ManagedBy Unmanaged "
            + "ServerCertSans PeerCertSans InitialClusterToken InitialClusterTokenGenerated ClusterId ClusterUid MemberListGuessed Ssh "
            + "ControlPlane ControlPlaneCertificatesDir BackupSchedule",
        [typeof(EtcdMember)] = "Name Address DnsName Ssh ClientPort PeerPort MetricsPort ServerCertSans PeerCertSans ExtraArgs "
            + "ExtraEnvs OmitArgs Patches Kubelet UnknownSettings",
        [typeof(EtcdSshSettings)] = "User Port",
        [typeof(EtcdSshTarget)] = "Host User Port",
        [typeof(EtcdKubeletOptions)] = "DropInPath ConfigPath Generation CgroupDriver ContainerRuntimeEndpoint Settings",
        [typeof(EtcdBackupScheduleSettings)] = "Interval TimeOfDay KeepLast KeepDaily PruneDailyOnLowDisk KeepWeekly Copy",
        [typeof(EtcdBackupCopySettings)] = "Command CredentialsFile Timeout EncryptionCertificate AllowUnencrypted",
        [typeof(EtcdNameValue)] = "Name Value",
        [typeof(EtcdEnvironmentVariable)] = "Name Value FieldPath",
        [typeof(EtcdPatch)] = "Type Patch",
    };

    private static readonly Dictionary<Type, string> LeftOut = new()
    {
        [typeof(EtcdTopology)] = "Path CaKeyHost",
        [typeof(EtcdSshSettings)] = SshOptions,
        [typeof(EtcdSshTarget)] = SshOptions + " HostKeyFingerprint ConfigFile Password SudoPassword KeyPassphrase",
    };

    [Fact]
    public void Every_field_of_a_topology_has_a_decision_about_backups()
    {
        foreach ((Type type, string taken) in Taken)
        {
            string[] decided = $"{taken} {LeftOut.GetValueOrDefault(type)}".Split(' ', StringSplitOptions.RemoveEmptyEntries);
            Assert.Equal(decided.Order(), type.GetProperties().Select(field => field.Name).Order());

            IEnumerable<Type> nested = type.GetProperties().Where(field => taken.Split(' ').Contains(field.Name))
                .SelectMany(field => field.PropertyType.GenericTypeArguments.Append(field.PropertyType))
                .Where(inner => inner.Assembly == type.Assembly && !inner.IsEnum);
            Assert.Empty(nested.Except(Taken.Keys));
        }
    }

    [Fact]
    public void Every_field_that_is_taken_keeps_its_value_and_is_shown()
    {
        string yaml = Header + $$$"""
            name: prod
            kubeadmApiVersion: v1beta4
            managedBy: Kubeadm
            image: example.com/other:3.5.30-0@sha256:{{{new string('a', 64)}}}
            dataDir: /data
            certificatesDir: /pki
            clientPort: 3379
            peerPort: 3380
            metricsPort: 3381
            encryptionAlgorithm: ECDSA-P256
            certificateValidityPeriod: 100h
            caCertificateValidityPeriod: 1000h
            healthCheckTimeout: 5m
            initialClusterToken: abc
            initialClusterTokenGenerated: true
            clusterId: 1a2b3c4d5e6f7a8b
            clusterUid: 0b1c2d3e-0000-4000-8000-000000000001
            memberListGuessed: true
            caKeyHost: none
            throughSsh: true
            cisHardening: true
            keepBootstrap: true
            unmanaged: [Kubelet]
            kubelet: {cgroupDriver: cgroupfs}
            serverCertSANs: [a.example.com]
            peerCertSANs: [b.example.com]
            extraArgs: {max-wals: "7"}
            extraEnvs: [{name: A, value: b}]
            omitArgs: [snapshot-count]
            patches: [{patch: {spec: {hostPID: true} } }]
            ssh: {user: ubuntu, port: 2222}
            controlPlane: ["admin@cp1:22"]
            controlPlaneCertificatesDir: /cp
            backupSchedule: {keepLast: 3, copy: {command: "true"} }
            members:
            - name: a
              address: 10.0.0.6
              dnsName: a.internal
              ssh: root@alias:2022
              clientPort: 4379
              peerPort: 4380
              metricsPort: 4381
              unknownSettings: no manifest
              serverCertSANs: [c.example.com]
              peerCertSANs: [d.example.com]
              extraArgs: {max-snapshots: "8"}
              extraEnvs: [{name: B, value: c}]
              omitArgs: [listen-metrics-urls]
              patches: [{patch: {spec: {hostIPC: true} } }]
              kubelet: {configPath: /etc/k.yaml}
            """;
        EtcdTopology written = TopologyFile.Read(yaml, "topology.yaml");
        RequireNoDefaults(written, new() { Members = [], KubernetesVersion = "" });
        RequireNoDefaults(written.Members[0], new("", ""));

        EtcdTopology taken = BackupTopology.Read(yaml, "topology.yaml").Unconfirmed;

        Assert.Equal(written, taken);
        string shown = string.Join('\n', BackupReview.Settings(taken).Split('\n').Skip(1).Select(line => line["  | ".Length..]));
        EtcdTopology fromPlan = TopologyFile.Read($"apiVersion: etcdha/v1\nkind: EtcdTopology\n{shown}", "plan");
        Assert.Equal(written, TopologyRules.Validate(fromPlan).Topology);
    }

    [Fact]
    public void Of_the_SSH_settings_only_the_host_the_user_and_the_port_are_taken_and_no_host_gets_the_CA_key()
    {
        const string Target = $"{{host: h, user: u, port: 2, hostKeyFingerprint: x, configFile: /d, {HostileSsh}}}";

        EtcdTopology taken = Read($$"""
            caKeyHost: a
            ssh: {user: ubuntu, port: 2222, {{HostileSsh}}}
            controlPlane: [{{Target}}]
            members: [{name: a, address: 10.0.0.6, ssh: {{Target}}}]
            """);

        Assert.Equal(new EtcdSshSettings { User = "ubuntu", Port = 2222 }, taken.Ssh);
        Assert.Equal([new("u@h:2"), new EtcdSshTarget("u@h:2")], [taken.Members[0].Ssh!, .. taken.ControlPlane!]);
        Assert.Equal(EtcdTopology.NoCaKeyHost, taken.CaKeyHost);
    }

    [Fact]
    public void Neither_a_long_value_nor_the_name_of_a_secret_hides_a_command_but_a_secret_is_not_shown()
    {
        string shown = BackupReview.Settings(Read($$$"""
            extraEnvs: [{name: DB_PASSWORD, value: hunter2}]
            patches: [{patch: {metadata: {annotations: {token: "a; first-command"} } } }]
            backupSchedule: {copy: {command: "true {{{new string('x', 5000)}}}; second-command"} }
            members: [{name: a, address: 10.0.0.6}]
            """));

        Assert.All(["first-command", "second-command", "DB_PASSWORD"], text => Assert.Contains(text, shown, StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", shown, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("extraArgs: {auth-token: effective}")]
    [InlineData("extraArgs: {'listen-metrics-urls': '$(CLUSTER_TOKEN)'}\nextraEnvs: [{name: CLUSTER_TOKEN, value: effective}]")]
    [InlineData("extraEnvs: [{name: A_TOKEN, value: effective}, {name: ETCD_CORS, value: '$(A_TOKEN)'}]")]
    [InlineData("extraEnvs: [{name: ETCD_AUTH_TOKEN, value: effective}]")]
    [InlineData("extraEnvs: [{name: A_TOKEN, value: effective}]\npatches: [{patch: {metadata: {annotations: {a: $A_TOKEN} } } }]")]
    [InlineData("extraEnvs: [{name: A_TOKEN, value: effective}]\n"
        + "patches: [{type: json, patch: [{op: copy, from: /spec/containers/0/env/0/value, path: /spec/containers/0/command/-}]}]")]
    public void A_value_that_takes_effect_is_shown_whatever_its_name(string fields) => Assert.Contains(
        "effective", BackupReview.Settings(Read($"{fields}\nmembers: [{{name: a, address: 10.0.0.6}}]")), StringComparison.Ordinal);

    private static EtcdTopology Read(string fields) => BackupTopology.Read(Header + fields, "topology.yaml").Unconfirmed;

    private static void RequireNoDefaults<T>(T value, T defaults) => Assert.All(
        Taken[typeof(T)].Split(' ').Select(name => typeof(T).GetProperty(name)!),
        field => Assert.NotEqual(field.GetValue(defaults), field.GetValue(value)));
}
