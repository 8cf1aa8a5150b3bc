using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Migration;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Tests.Features.Migration;

public sealed class MigrationTopologiesTests
{
    private static readonly EtcdMember[] Added = [new("new0=10.0.1.1"), new("new1=10.0.1.2")];

    private static readonly EtcdTopology Stacked = new()
    {
        KubernetesVersion = "v1.33.1",
        ManagedBy = EtcdManager.Kubeadm,
        ClusterId = "c1",
        CaKeyHost = "cp0",
        Members = [new("cp0=10.0.0.1"), new("cp1=10.0.0.2")],
    };

    [Fact]
    public void New_members_inherit_shared_flags_but_not_the_listeners_of_an_old_host()
    {
        EtcdNameValue[] listeners =
            [new("listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379"), new("listen-metrics-urls=http://10.0.0.1:2381")];
        EtcdTopology source = Stacked with { Members = [Stacked.Members[0]], ExtraArgs = [new("max-wals=7"), .. listeners] };

        var topologies = MigrationTopologies.Of(source, Added);

        Assert.Equal(listeners, topologies.Old[0].ExtraArgs);
        Assert.Equal([new("max-wals=7")], topologies.Destination.ExtraArgs);
        Assert.Equal(
            (EtcdManager.EtcdHa, "none", "c1"),
            (topologies.Destination.ManagedBy, topologies.Destination.CaKeyHost, topologies.Destination.ClusterId));
        Assert.Equal(EtcdManager.Kubeadm, topologies.Combined.ManagedBy);
    }

    [Fact]
    public void A_topology_that_was_refreshed_during_the_migration_has_the_same_old_members()
        => Assert.Equal(Stacked.Members, MigrationTopologies.Of(Stacked with { Members = [.. Stacked.Members, Added[0]] }, Added).Old);

    [Theory]
    [InlineData("max-wals=7", "listen-metrics-urls=http://10.0.0.2:2381", "max-wals=7")]
    [InlineData("quota-backend-bytes=10000000000", "quota-backend-bytes=8000000000", "quota-backend-bytes=10000000000")]
    [InlineData("client-cert-allowed-hostname=api", "log-outputs=/var/lib/etcd/log", "client-cert-allowed-hostname=api")]
    public void New_members_inherit_the_flag_of_a_single_member_and_the_largest_quota(string first, string second, string inherited)
    {
        var topologies = MigrationTopologies.Of(WithFlags(first, second), Added);

        Assert.Equal([new(inherited)], topologies.Destination.ExtraArgs);
        Assert.Null(topologies.SettingsRefusal([]));
    }

    [Theory]
    [InlineData("max-wals=7", "max-wals=8")]
    [InlineData("client-crl-file=/etc/kubernetes/pki/etcd/crl.pem", "max-wals=8")]
    [InlineData("peer-cert-allowed-hostname=10.0.0.2", "max-wals=8")]
    public void A_flag_that_cannot_be_inherited_is_refused_until_the_new_members_have_it(string first, string second)
    {
        EtcdTopology source = WithFlags(first, second);
        EtcdNameValue flag = new(first);

        EtcdHaException? refusal = MigrationTopologies.Of(source, Added).SettingsRefusal([]);

        Assert.Equal(EtcdError.MigrationRefused, refusal?.Id);
        Wording.Mentions(refusal!.Message, flag.Name);
        Assert.Null(MigrationTopologies.Of(source, Added.Select(member => member with { ExtraArgs = [flag] })).SettingsRefusal([]));
    }

    [Fact]
    public void A_limit_that_only_a_service_or_a_variable_of_one_member_has_is_refused()
    {
        EtcdNameValue[] service = [new("client-crl-file=/etc/etcd/crl.pem"), new("log-outputs=/var/log/etcd")];
        EtcdTopology withList = Stacked with { ExtraArgs = [new("client-crl-file=/etc/kubernetes/pki/etcd/crl.pem")] };
        EtcdMember limited = Stacked.Members[0] with { ExtraEnvs = [new("ETCD_CLIENT_CERT_ALLOWED_HOSTNAME=api")] };

        Assert.Equal(EtcdError.MigrationRefused, MigrationTopologies.Of(Stacked, Added).SettingsRefusal(service)?.Id);
        Assert.Null(MigrationTopologies.Of(withList, Added).SettingsRefusal(service));
        Assert.Equal(
            EtcdError.MigrationRefused, MigrationTopologies.Of(Stacked with { Members = [limited] }, Added).SettingsRefusal([])?.Id);
    }

    [Fact]
    public void A_secret_that_only_the_old_hosts_have_is_refused() => Assert.Equal(
        EtcdError.SecretVariableUnknown,
        MigrationTopologies.Of(Stacked with { ExtraEnvs = [new("API_TOKEN", Redaction.Mark)] }, Added).SettingsRefusal([])?.Id);

    // The hosts have recorded a migration to new0, new1 and new2. The topology was refreshed when new0 and new1 had joined.
    [Theory]
    [InlineData("new0 new1 new2", true, true)]
    [InlineData("new2 new1 new0", true, true)]
    [InlineData("new0 new1 new3", true, false)]
    [InlineData("new0 new1", true, false)]
    [InlineData("new0 new2", false, false)]
    [InlineData("new0 new1 cp1", false, false)]
    [InlineData("new0 new1 new2 new3", false, false)]
    [InlineData("cp0 cp1", false, false)]
    public void The_new_members_must_be_those_of_the_recorded_migration(string names, bool mayResume, bool mayUndo)
    {
        EtcdMember[] all = [.. Stacked.Members, .. Added, new("new2=10.0.1.3"), new("new3=10.0.1.4")];
        var topologies = MigrationTopologies.Of(
            Stacked with { Members = all[..4] }, names.Split(' ').Select(name => all.Single(m => m.Name == name)));
        var cluster = new EtcdQuorum
        {
            Topology = topologies.Combined,
            IsMemberListKnown = true,
            Members = [.. all[..4].Select(
                m => new EtcdQuorumMember { Name = m.Name, ServingState = EtcdServingState.Serving, PeerUrls = [m.PeerUrl(Stacked)] })],
        };
        OperationRecord record = new MigrationRecord(["new0=10.0.1.1", "new1=10.0.1.2", "new2=10.0.1.3"], KeepsOldMembers: true);
        MigrationState state = new(topologies, cluster, [], [], topologies.Combined.Members.ToDictionary(m => m, _ => record));

        Assert.Equal((mayResume, mayUndo), (state.Conflict(isUndo: false) is null, state.Conflict(isUndo: true) is null));
        Assert.Equal(
            EtcdError.MigrationRefused,
            (state with { Records = new Dictionary<EtcdMember, OperationRecord>() }).Conflict(isUndo: false)?.Id);
    }

    [Theory]
    [InlineData("cp0=10.0.1.1")]
    [InlineData("new0=10.0.0.1")]
    [InlineData("new0")]
    public void A_new_member_needs_its_own_name_and_address(string member)
        => Assert.Throws<EtcdTopologyException>(() => MigrationTopologies.Of(Stacked, [new(member)]));

    [Theory]
    [InlineData("cp0 cp1", null)]
    [InlineData("cp0 cp1 new0*", null)]
    [InlineData("cp1 new0 new1", null)]
    [InlineData("new0 new1", null)]
    [InlineData("cp0", EtcdError.MemberListMismatch)]
    [InlineData("cp0 cp1*", EtcdError.MemberListMismatch)]
    [InlineData("cp0 cp1 stranger", EtcdError.MigrationRefused)]
    public void The_member_list_must_be_a_stage_of_the_migration(string listed, object? error)
    {
        var topologies = MigrationTopologies.Of(Stacked, Added);
        var cluster = new EtcdQuorum
        {
            Topology = topologies.Combined,
            ClusterId = "c1",
            IsMemberListKnown = true,
            Members = [.. listed.Split(' ').Select(Entry)],
        };

        Assert.Equal(error, topologies.Mismatch(cluster, new("refresh"))?.Id);
        Assert.NotNull(topologies.Mismatch(cluster with { ClusterId = "other" }, new("refresh")));

        // A star marks a learner.
        EtcdQuorumMember Entry(string name) => new()
        {
            Name = name,
            IsLearner = name.EndsWith('*'),
            ServingState = EtcdServingState.Serving,
            PeerUrls =
                [topologies.Combined.Members.FirstOrDefault(m => m.Name == name.TrimEnd('*'))?.PeerUrl(Stacked) ?? "https://10.9.9.9:2380"],
        };
    }

    private static EtcdTopology WithFlags(string first, string second) => Stacked with
    {
        Members = [Stacked.Members[0] with { ExtraArgs = [new(first)] }, Stacked.Members[1] with { ExtraArgs = [new(second)] }],
    };
}
