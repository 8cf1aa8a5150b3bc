using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>Which copy of a topology wins. <see cref="StagedTopologyTests"/> has the rules for the token.</summary>
public sealed class TopologyResolverTests : IDisposable
{
    private const string Uid = "0b0e7f3c-5a53-4f0e-9d0a-6c1f2f3a4b5c";

    private static readonly EtcdTopology Given = Samples.Guide() with { InitialClusterToken = "first" };

    private static readonly EtcdTopology Recorded = Given with
    {
        ClusterId = "beef",
        ClusterUid = Uid,
        CaKeyHost = "infra1",
        ControlPlane = [new("cp1")],
        BackupSchedule = new() { KeepLast = 7 },
    };

    private readonly TemporaryFolder _folder = new();

    private string Staging => _folder["staging"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_staged_copy_supplies_every_recorded_field_that_is_missing()
    {
        TopologyRecorder.WriteStaged(Recorded, Staging);

        AssertSame(Recorded, TopologyResolver.Resolve(Given, Staging));
    }

    [Fact]
    public void An_edited_file_decides_the_recorded_fields_and_the_variable_decides_all_others()
    {
        EtcdTopology edited = Recorded with { CaKeyHost = "infra2", ControlPlane = [new("cp2")], BackupSchedule = new() { KeepLast = 9 } };
        TopologyRecorder.WriteStaged(Recorded, Staging);
        EtcdTopology held = Recorded with { Path = Export(edited with { ServerCertSans = ["etcd.example.org"] }) };

        AssertSame(edited, TopologyResolver.Resolve(held, Staging));
    }

    [Fact]
    public void A_schedule_that_neither_copy_has_is_dropped_and_the_control_plane_hosts_are_joined()
    {
        EtcdTopology held = Recorded with { ControlPlane = [new("cp2")] };
        AssertSame(held, TopologyResolver.Resolve(held, Staging));

        TopologyRecorder.WriteStaged(Recorded with { BackupSchedule = null }, Staging);

        AssertSame(held with { ControlPlane = [new("cp1"), new("cp2")], BackupSchedule = null }, TopologyResolver.Resolve(held, Staging));
        Assert.Empty(TopologyResolver.Resolve(held with { ControlPlane = [] }, Staging).ControlPlane!);
    }

    [Theory]
    [InlineData("beef")]
    [InlineData("dead")]
    public void The_variable_keeps_its_cluster_ID_against_the_file_only_if_the_staged_copy_confirms_it(string staged)
    {
        TopologyRecorder.WriteStaged(Recorded with { ClusterId = staged }, Staging);
        EtcdTopology held = Recorded with { Path = Export(Recorded with { ClusterId = "dead" }) };

        Assert.Equal(staged, TopologyResolver.Resolve(held, Staging).ClusterId);
    }

    [Fact]
    public void A_file_that_now_describes_another_cluster_is_ignored()
    {
        string file = Export(Recorded with { Members = [new("other", "10.0.1.1")], CaKeyHost = "other" });

        AssertSame(Given, TopologyResolver.Resolve(Given with { Path = file }, Staging));
    }

    [Fact]
    public void A_resolution_from_the_file_takes_no_setting_and_accepts_an_outdated_or_invalid_staged_copy()
    {
        EtcdTopology held = Given with { Path = Export(Recorded) };
        EtcdTopology expected = Recorded with { ControlPlane = null, BackupSchedule = null };
        TopologyRecorder.WriteStaged(Recorded with { InitialClusterToken = "second", ClusterId = "dead" }, Staging);

        Assert.Equal("StagingTokenMismatch", Assert.Throws<EtcdStagingException>(() => TopologyResolver.Resolve(held, Staging)).ErrorId);
        AssertSame(expected, TopologyResolver.ResolveFromFile(held, Staging));

        File.WriteAllText(new StagingFolder(Staging).TopologyPath, "invalid");
        AssertSame(expected, TopologyResolver.ResolveFromFile(held with { ClusterId = "a1" }, Staging));
    }

    [Fact]
    public void A_confirmed_topology_takes_the_staged_identity_but_no_setting_and_no_edit_of_the_file()
    {
        TopologyRecorder.WriteStaged(Recorded, Staging);
        EtcdTopology confirmed = Given with { Path = Export(Recorded with { CaKeyHost = "infra2" }) };

        AssertSame(Recorded with { ControlPlane = null, BackupSchedule = null }, TopologyResolver.ResolveAfterLock(confirmed, Staging));
    }

    [Fact]
    public void An_import_replaces_a_staged_guess_but_is_refused_for_any_other_staged_copy_with_another_ID()
    {
        EtcdTopology found = Given with { ClusterId = "dead" };
        TopologyRecorder.WriteStaged(Recorded with { MemberListGuessed = true }, Staging);
        AssertSame(found, TopologyResolver.ResolveImported(found, Staging));

        TopologyRecorder.WriteStaged(Recorded, Staging);
        Assert.Equal("StagingClusterIdMismatch", RefusalOf(found));

        TopologyRecorder.WriteStaged(Given with { Members = [new("other", "10.0.1.1")], MemberListGuessed = true }, Staging);
        Assert.Equal("StagingFolderClusterMismatch", RefusalOf(found));

        string RefusalOf(EtcdTopology topology)
            => Assert.Throws<EtcdStagingException>(() => TopologyResolver.ResolveImported(topology, Staging)).ErrorId;
    }

    [Fact]
    public void A_resolution_of_the_settings_keeps_the_identity_and_accepts_another_staged_token()
    {
        TopologyRecorder.WriteStaged(Recorded with { InitialClusterToken = "second" }, Staging);

        EtcdTopology resolved = TopologyResolver.ResolveSettings(Given, StagedTopology.Find(Staging));

        AssertSame(Recorded with { ClusterId = null, ClusterUid = null }, resolved);
    }

    [Fact]
    public void An_export_keeps_the_recorded_fields_that_it_lacks_unless_it_edits_the_file_or_has_another_token()
    {
        EtcdTopology file = TopologyFiles.Load(Export(Recorded));
        EtcdTopology ownSchedule = Given with { BackupSchedule = new() { KeepLast = 9 } };
        EtcdTopology edit = file with { BackupSchedule = null };
        EtcdTopology another = Given with { InitialClusterToken = "second" };

        AssertSame(Recorded with { BackupSchedule = ownSchedule.BackupSchedule }, TopologyResolver.ResolveExported(ownSchedule, file));
        AssertSame(edit, TopologyResolver.ResolveExported(edit, file));
        AssertSame(another, TopologyResolver.ResolveExported(another, file));
    }

    private static void AssertSame(EtcdTopology expected, EtcdTopology actual)
        => Assert.Equal(StagedTopology.Text(expected), StagedTopology.Text(actual));

    private string Export(EtcdTopology topology)
    {
        TopologyFiles.Export(topology, _folder["etcd.yaml"], withSchema: false, replace: false);
        return _folder["etcd.yaml"];
    }
}
