using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Restore;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

public sealed class DataCopyTests
{
    private static readonly ModelHost Up = ModelHost.Healthy;
    private static readonly ModelHost Wiped = new(Role.Voter, Data.Empty, Pod.Exited);
    private static readonly ModelHost PoweredOff = new(Role.Voter, Data.Own, Pod.Exited, IsReachable: false);
    private static readonly RestoreRequest FromFolder = new([]) { SnapshotPath = "/prod/backup.db", IsSnapshotUnnamed = true };

    [Fact]
    public void Survivors_and_snapshots_are_listed_with_the_newest_data_first()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Wiped, Wiped]));
        EtcdSnapshot older = ModelFacts.Snapshot(facts.Topology, "older", 20), newer = ModelFacts.Snapshot(facts.Topology, "newer", 500);
        EtcdSnapshot foreign = newer with { Path = "foreign", Revision = 900, ClusterUid = ModelFacts.OtherUid };

        EtcdClusterStatus status = ClusterStatus.Of(facts with { Snapshots = [new(foreign), new(older), new(newer)] });

        Assert.Equal(["newer", "infra0", "older", "foreign"], status.Copies.Select(copy => copy.Member ?? copy.Path));
        Assert.Equal(["newer", "infra0", "older"], Sources(status));
        Assert.Matches(@"\b20\b.*\b500\b", status.Copies[2].Action!.DataLoss);
        Assert.Equal(ModelFacts.OtherUid, status.Copies[3].Action!.Parameters["SourceCluster"]);
    }

    [Fact]
    public void A_survivor_with_an_unreadable_database_comes_last() => Assert.Equal(
        ["/prod/backup.db", "infra0"], Sources(ClusterStatus.Of(ModelFacts.Of(new([Up, Wiped, Wiped]), h => h.WithPosition(null)))));

    [Fact]
    public void A_restore_leaves_out_an_unreachable_host_only_after_the_step_that_starts_it()
    {
        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(ModelFacts.Of(new([Up, Wiped, PoweredOff]))).NextSteps;

        Assert.Equal(
            [(EtcdActionKind.Stop, "infra1"), (EtcdActionKind.Reconnect, "infra2")], steps.Take(2).Select(s => (s.Kind, s.Members[0])));
        Assert.EndsWith("-FromMember infra0 -ClusterName prod -LostMember infra2", steps[2].Command, StringComparison.Ordinal);
    }

    [Fact]
    public void A_restore_needs_Rollback_and_is_for_later_while_a_majority_has_its_data()
    {
        IReadOnlyList<EtcdAction> steps = ClusterStatus.Of(ModelFacts.Of(new([Up, Up with { Pod = Pod.Stopped }, Wiped]))).NextSteps;

        Assert.Equal(EtcdActionKind.Start, steps[0].Kind);
        Assert.Equal(
            [(EtcdActionTiming.Later, true)], steps.Skip(1).Select(s => (s.Timing, s.Parameters.ContainsKey("Rollback"))).Distinct());
    }

    [Theory]
    [InlineData(18, "/prod/backup.db")]
    [InlineData(200, "infra0")]
    public void The_last_host_is_restored_alone_from_the_newer_of_its_data_and_the_backup(long revision, string source)
    {
        var status = ClusterStatus.Of(ModelFacts.Of(new([Up, PoweredOff, PoweredOff]), h => h.WithPosition(new(revision, 9, 1))));

        Assert.Equal(source, Sources(status).First());
        Assert.All(
            status.NextSteps.Where(step => step.Kind == EtcdActionKind.Restore), step => Assert.Contains("SingleMember", step.Parameters));
    }

    [Fact]
    public void A_restore_by_hand_keeps_its_kind() => Assert.All(
        ClusterStatus.Of(Casebook.Cases["quorum: two dead services"]()).NextSteps.Where(step => step.DataLoss.Length > 0),
        step => Assert.Equal((EtcdActionKind.Restore, ""), (step.Kind, step.Cmdlet)));

    [Theory]
    [InlineData("quorum: two wiped members", false, true)]
    [InlineData("quorum: two wiped members", true, false)]
    [InlineData("copies: the survivor is older than the backup", false, false)]
    [InlineData("copies: a second disaster, with files from before the first", false, true)]
    [InlineData("copies: a backup of a rehearsal", true, false)]
    [InlineData("copies: the data was moved aside by hand", false, true)]
    [InlineData("copies: a scheduled backup is newer than the folder", false, true)]
    public void A_copy_that_may_be_newer_stops_the_choice_from_a_folder_and_is_a_note_for_a_named_file(
        string name, bool rollsBack, bool stops)
    {
        StatusFacts facts = Casebook.Cases[name]();
        RestoreRequest request = FromFolder with { RollsBack = rollsBack };
        var named = new NewerCopies(facts, request with { IsSnapshotUnnamed = false });

        Assert.Equal(stops, new NewerCopies(facts, request).Refusal() is not null);
        Assert.Null(named.Refusal());
        Assert.Equal(stops, named.Notes().Any());
    }

    [Theory]
    [InlineData("copies: a scheduled backup is newer than the folder", true, true, false)]
    [InlineData("copies: a scheduled backup is newer than the folder", true, false, true)]
    [InlineData("copies: a scheduled backup is newer than the folder", false, true, true)]
    [InlineData("copies: a second disaster, with files from before the first", true, true, true)]
    public void Only_a_rollback_accepts_a_piped_backup_despite_a_newer_copy_and_only_within_its_history(
        string name, bool rollsBack, bool isPiped, bool stops)
    {
        var copies = new NewerCopies(Casebook.Cases[name](), FromFolder with { RollsBack = rollsBack, IsSnapshotPiped = isPiped });

        Assert.Equal(stops, copies.Refusal() is not null);
        Assert.NotEmpty(copies.Notes());
    }

    [Fact]
    public void The_refusal_of_a_piped_backup_ends_with_the_command_that_confirms_it()
    {
        RestoreRequest request = FromFolder with { IsSnapshotPiped = true, CommandWith = path => new($"Restore -BackupPath {path}") };

        var refusal = new NewerCopies(Casebook.Cases["copies: a scheduled backup is newer than the folder"](), request).Refusal()!;

        Assert.Matches(@"Pass the file's path to confirm.*\s+Restore -BackupPath /prod/backup.db$", refusal.RecommendedAction);
    }

    [Theory]
    [InlineData(ModelFacts.OtherUid, false)]
    [InlineData(ModelFacts.Uid, true)]
    [InlineData(null, true)]
    public void A_directory_with_a_higher_revision_may_be_newer_unless_it_has_another_UID(string? uid, bool mayBeNewer)
    {
        const string Database = "/var/lib/etcd.20270104T000000Z/member/snap/db";
        StatusFacts facts = ModelFacts.Of(new([Wiped, Wiped, Wiped]));
        EtcdSnapshot outline = ModelFacts.Snapshot(facts.Topology, Database, 22120243700001) with { ClusterUid = uid };
        OtherDatabase database = new(Database) { Content = outline, ClusterId = "f0" };
        facts = facts with { Hosts = [.. facts.Hosts.Select(host => host with { OtherDatabases = [database] })] };

        EtcdDataCopy shown = ClusterStatus.Of(facts).Copies.First(copy => copy.Path == Database);

        Assert.Equal(mayBeNewer, new NewerCopies(facts, FromFolder).Notes().Any());
        Assert.Equal(mayBeNewer, shown.Relation != EtcdDataCopyRelation.OtherCluster);
    }

    [Fact]
    public void A_UID_in_a_database_never_disowns_data_that_may_have_the_ID_of_the_cluster()
    {
        StatusFacts facts = ModelFacts.Of(new([Up, Wiped, Wiped]));
        OtherDatabase database = new("/var/lib/etcd.bak/member/snap/db") { Content = ModelFacts.Snapshot(facts.Topology, "db", 500) };

        Assert.True(CopyReader.MayBeForeign(facts, database with { ClusterId = "f0" }));
        Assert.False(CopyReader.MayBeForeign(facts, database with { ClusterId = facts.ClusterId }));
        Assert.False(CopyReader.MayBeForeign(facts, database with { ClusterId = null }));
    }

    [Theory]
    [InlineData("prod", false)]
    [InlineData("etcd-cluster-0123456789abcdef0123456789abcdef", true)]
    public void Only_a_random_token_identifies_a_snapshot_without_a_UID(string token, bool isOurs)
    {
        EtcdTopology topology = FactEdits.Healthy.Topology with { InitialClusterToken = token, ClusterId = null };
        EtcdSnapshot snapshot = ModelFacts.Snapshot(topology, "earlier.db", 9) with
        {
            ClusterUid = null,
            Members = [.. topology.Members.Select(m => new EtcdSnapshotMember(EtcdIds.Hex(EtcdIds.MemberId(topology, m)), m.Name))],
        };

        Assert.Equal(isOurs, ClusterIdentity.Of(topology).Owns(ClusterIdentity.Of(snapshot, null)) == Ownership.Ours);
    }

    private static IEnumerable<object?> Sources(EtcdClusterStatus status)
        => status.NextSteps.Where(step => step.Kind == EtcdActionKind.Restore)
        .Select(step => step.Parameters.GetValueOrDefault("FromMember") ?? step.Parameters["BackupPath"]);
}
