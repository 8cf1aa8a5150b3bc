using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.Salvage.Database;
using EtcdHa.Core.Tests.Documents.Snapshots;
using EtcdHa.Core.Tests.Staging;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;
using static EtcdHa.EtcdSalvageState;
using static Etcdserverpb.AlarmRequest.Types;

namespace EtcdHa.Core.Tests.Features.Salvage;

/// <summary>Which writes a salvage takes from the logs of real etcd.</summary>
[Integration]
public sealed class LogSalvageTests : IDisposable
{
    private readonly string _program = PlainEtcd.ProgramOf("3.5");
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public void An_empty_database_beside_a_complete_log_gives_every_field_of_every_key_and_etcd_serves_it()
    {
        var written = WrittenDatabase.Of("3.5");

        SalvagedFile result = new([], written.Log);

        Assert.Equal(written.Keys, result.Keys);
        Assert.All(result.Salvage.Findings, finding => Assert.Equal(FromLog, finding.State));
        File.WriteAllBytes(_folder["salvaged.db"], result.Bytes);
        using var etcd = PlainEtcd.Restore(_program, _folder["salvaged.db"], _folder["data"]);
        Assert.Equal(written.Keys, etcd.ReadAll());
        long lease = written.Keys.Values.Max(entry => entry.Lease);
        Assert.Contains("TTL(3600s)", etcd.Ctl("lease", "timetolive", $"{lease:x}"));
    }

    [Fact]
    public void A_log_that_ends_before_the_database_changes_nothing()
    {
        var written = WrittenDatabase.Of("3.5");
        byte[] database = written.Damaged("256 KiB", seed: 1);

        SalvagedFile result = new(database, WrittenDatabase.Cut(written.Log, "end zeroed"));

        // The damage can also cut a large value, depending on where etcd has put it. The log then repairs that very version.
        SalvagedFile alone = new(database);
        IEnumerable<string> cut = alone.Salvage.Findings.Where(one => one.Reason == SalvageNote.ValueDamaged.Reason).Select(one => one.Key);
        Assert.Empty(result.Keys.Keys.Except(alone.Keys.Keys).Except(cut));
        Assert.All(written.Keys.Intersect(alone.Keys), key => Assert.Equal(key.Value, result.Keys[key.Key]));
        Assert.Contains(result.Salvage.Warnings(), warning => warning.Contains("ends before the database"));
    }

    [Fact]
    public void A_write_before_a_gap_is_only_reported_and_the_revision_is_above_it()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        etcd.Ctl("put", "old", "1");
        byte[] database = etcd.ReadDatabase();
        string[] keys = ["before", "damaged", "after"];
        long revision = keys.Max(key => Put(etcd, key, $"value of {key}"));
        byte[] log = etcd.ReadLog();
        log[log.AsSpan().IndexOf("value of damaged"u8)] ^= 1;

        SalvagedFile result = new(database, log);

        Assert.Equal(["old"], result.Keys.Keys);
        Assert.Equal([Lost], result.States["before"]);
        Assert.InRange(result.Snapshot!.CompactRevision!.Value, revision, revision + 5);
    }

    [Fact]
    public void Records_inside_a_value_are_not_applied_if_the_beginning_of_its_own_record_is_lost()
    {
        // The log of a twin cluster is the best forgery: it has the right indexes, and the values that the database has.
        byte[] forged;
        using (PlainEtcd twin = new(_program, _folder["twin"]))
        {
            Put(twin, "admin", "ada");
            Put(twin, "own", "a value that the forger knows");
            Put(twin, "admin", "mallory");
            Put(twin, "last", "1");
            forged = twin.ReadLog();
        }

        using PlainEtcd etcd = new(_program, _folder["data"]);
        Put(etcd, "admin", "ada");
        Put(etcd, "own", "a value that the forger knows");
        byte[] database = etcd.ReadDatabase();
        byte[] value = [.. Enumerable.Range(0, 8).SelectMany(_ => (byte[])[1, .. forged[..(forged.Length / 8 * 8)]])];
        PutRequest forgery = new() { Key = Bytes("own"), Value = ByteString.CopyFrom(value) };
        etcd.Kv.Put(forgery, cancellationToken: Token);
        byte[] log = etcd.ReadLog();

        // The record of the forger's earlier write is lost too, so that only the forged one matches the database.
        int from = WrittenDatabase.RecordsIn(log).Last(start => start < log.AsSpan().IndexOf("a value that the forger knows"u8));
        Array.Clear(log, from, log.AsSpan().IndexOf(value) - from);
        SalvagedFile result = new(database, log);

        Assert.Equal(SalvagedFile.KeysIn(database), result.Keys);
    }

    [Fact]
    public void The_records_after_a_hole_are_applied_if_they_are_too_many_to_lie_inside_a_value()
    {
        var written = WrittenDatabase.Of("3.5");
        byte[] log = [.. written.Log];
        Array.Clear(log, WrittenDatabase.Page, 3 * WrittenDatabase.Page);
        Assert.InRange(log.Length, 3_300_000, int.MaxValue);

        SalvagedFile result = new(written.Damaged("last 30 s", seed: 0), log);

        Assert.Equal(written.Keys, result.Keys);
    }

    [Fact]
    public void A_failed_creation_is_not_taken_for_the_value_of_a_lost_key()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        PutIf(etcd, "password", 0, "the real one");
        KubernetesRequests apiServer = new(etcd, seed: 0);
        apiServer.Create(100);
        PutIf(etcd, "password", 0, "one that etcd refused");
        PutIf(etcd, "new", 0, "one that etcd stored");
        apiServer.Create(3);
        PutIf(etcd, "password", 0, "another that etcd refused");
        byte[] database = etcd.ReadDatabase();
        for (int at; (at = database.AsSpan().IndexOf("the real one"u8)) >= 0;)
        {
            Array.Clear(database, at / WrittenDatabase.Page * WrittenDatabase.Page, WrittenDatabase.Page);
        }

        SalvagedFile result = new(database, WrittenDatabase.Cut(etcd.ReadLog(), "recent"));

        Assert.DoesNotContain("password", result.Keys);
        Assert.Equal([Lost], result.States["password"]);
        Assert.Contains("new", result.Keys);
    }

    [Fact]
    public void A_write_that_an_alarm_has_refused_is_not_applied()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        Put(etcd, "key", "stored");
        byte[] database = etcd.ReadDatabase();
        ChangeAlarm(etcd, AlarmAction.Activate, AlarmType.Corrupt);
        Assert.Throws<RpcException>(() => Put(etcd, "key", "refused"));

        SalvagedFile result = new(database, etcd.ReadLog());

        Assert.Equal("stored", result.Keys["key"].Value.ToStringUtf8());
        Assert.Equal([PossiblyOutdated], result.States["key"]);
    }

    [Fact]
    public void A_complete_log_gives_every_key_although_the_database_was_full_for_a_while()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        KubernetesRequests apiServer = new(etcd, seed: 0);
        apiServer.Create(20);
        ChangeAlarm(etcd, AlarmAction.Activate, AlarmType.Nospace);
        foreach (KeyValue entry in etcd.ReadAll().Values)
        {
            Assert.Throws<RpcException>(() => PutIf(etcd, entry.Key.ToStringUtf8(), entry.ModRevision, "refused"));
        }

        etcd.Ctl("del", "/registry/pods/shop/object-16");
        ChangeAlarm(etcd, AlarmAction.Deactivate, AlarmType.Nospace);
        apiServer.Work(seconds: 10);

        Assert.Equal(etcd.ReadAll(), new SalvagedFile([], etcd.ReadLog()).Keys);
    }

    [Fact]
    public void The_failed_revocation_of_lease_0_deletes_no_key()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        Put(etcd, "key", "without a lease");
        Assert.Throws<RpcException>(() => etcd.Leases.LeaseRevoke(new() { ID = 0 }, cancellationToken: Token));
        Put(etcd, "later", "1");

        Assert.Equal(etcd.ReadAll(), new SalvagedFile(etcd.ReadDatabase(), etcd.ReadLog()).Keys);
    }

    [Fact]
    public void A_revocation_that_the_authentication_has_refused_deletes_no_key()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        string lease = $"{etcd.Leases.LeaseGrant(new() { TTL = 3600 }, cancellationToken: Token).ID:x}";
        etcd.Ctl("put", "key", "value", $"--lease={lease}");
        etcd.Ctl("user", "add", "root:secret");
        etcd.Ctl("user", "add", "ada:secret");
        etcd.Ctl("auth", "enable");
        Assert.ThrowsAny<Exception>(() => etcd.Ctl("--user=ada:secret", "lease", "revoke", lease));
        etcd.Ctl("--user=root:secret", "auth", "disable");

        Assert.Contains("key", new SalvagedFile(etcd.ReadDatabase(), etcd.ReadLog()).Keys);
    }

    [Fact]
    public void A_failed_update_of_a_key_whose_deletion_is_lost_does_not_hide_the_writes_after_it()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        long gone = PutIf(etcd, "gone", 0, "deleted before the log begins");
        etcd.Ctl("del", "gone");
        KubernetesRequests apiServer = new(etcd, seed: 0);
        apiServer.Create(100);
        long revision = PutIf(etcd, "key", 0, "first");
        byte[] database = etcd.ReadDatabase();
        byte[] tombstone = [.. EtcdEntry.WriteRevision(gone + 1, 0), (byte)'t'];
        for (int at; (at = database.AsSpan().IndexOf(tombstone)) >= 0;)
        {
            Array.Clear(database, at, tombstone.Length);
        }

        PutIf(etcd, "gone", gone, "refused");
        revision = PutIf(etcd, "key", revision, "second");
        PutIf(etcd, "key", revision, "third");

        SalvagedFile result = new(database, WrittenDatabase.Cut(etcd.ReadLog(), "recent"));

        Assert.Equal("third", result.Keys["key"].Value.ToStringUtf8());
        Assert.NotEqual("refused", result.Keys.GetValueOrDefault("gone")?.Value.ToStringUtf8());
    }

    [Fact]
    public void Of_two_updates_that_expect_the_same_revision_the_first_is_applied()
    {
        SalvagedFile result = SalvageAfter((etcd, revision) =>
        {
            PutIf(etcd, "contested", revision, "stored");
            PutIf(etcd, "contested", revision, "refused");
            PutIf(etcd, "contested", revision, "refused again");
        });

        Assert.Equal("stored", result.Keys["contested"].Value.ToStringUtf8());
        Assert.Equal([FromLog], result.States["contested"]);
    }

    [Fact]
    public void An_update_that_loses_against_a_deletion_does_not_keep_the_key()
    {
        SalvagedFile result = SalvageAfter((etcd, revision) =>
        {
            WriteIf(etcd, "contested", revision, new() { RequestDeleteRange = new() { Key = Bytes("contested") } });
            PutIf(etcd, "contested", revision, "refused");
        });

        Assert.DoesNotContain("contested", result.Keys);
    }

    [Fact]
    public void The_first_of_two_such_updates_is_not_applied_if_its_lease_may_be_missing()
    {
        SalvagedFile result = SalvageAfter((etcd, revision) =>
        {
            Assert.Throws<RpcException>(() => PutIf(etcd, "contested", revision, "refused", lease: 7));
            PutIf(etcd, "contested", revision, "stored");
        });

        Assert.Equal("old", result.Keys["contested"].Value.ToStringUtf8());
        Assert.Equal([PossiblyOutdated], result.States["contested"]);
    }

    [Fact]
    public void A_full_last_file_shows_that_the_end_of_the_log_is_missing()
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        for (int megabytes = 0; megabytes < 65; megabytes++)
        {
            Put(etcd, "key", new('x', 1 << 20));
        }

        SalvagedFile result = new([], etcd.ReadLog());

        Assert.Contains(result.Salvage.Warnings(), warning => warning.Contains("the last writes may be missing"));
    }

    [Theory]
    [InlineData("etcd-cluster", "has none of its writes")]
    [InlineData("other", "does not list")]
    public void The_log_of_another_cluster_is_not_used_even_with_the_same_IDs_and_keys(string token, string warning)
    {
        byte[] database;
        using (PlainEtcd own = new(_program, _folder["own"]))
        {
            Put(own, "key", "own");
            database = own.ReadDatabase();
        }

        using PlainEtcd other = new(_program, _folder["other"], host: null, $"--initial-cluster-token={token}");
        other.Ctl("put", "key", "foreign");
        other.Ctl("put", "more", "foreign");

        SalvagedFile result = new(database, other.ReadLog());

        Assert.Equal(SalvagedFile.KeysIn(database), result.Keys);
        Assert.Contains(result.Salvage.Warnings(), one => one.Contains(warning));
    }

    [Fact]
    public void The_log_of_a_restored_cluster_does_not_count_as_its_whole_history()
    {
        using (PlainEtcd first = new(_program, _folder["first"]))
        {
            Put(first, "old", "1");
            first.Ctl("snapshot", "save", _folder["snapshot.db"]);
        }

        using var etcd = PlainEtcd.Restore(_program, _folder["snapshot.db"], _folder["data"]);
        Put(etcd, "new", "2");

        Assert.Empty(new SalvagedFile([], etcd.ReadLog()).Keys);
    }

    [Fact]
    public void The_log_from_before_a_restore_does_not_undo_the_restore()
    {
        byte[] log;
        using (PlainEtcd first = new(_program, _folder["first"]))
        {
            new KubernetesRequests(first, seed: 0).Create(30);
            first.Ctl("snapshot", "save", _folder["snapshot.db"]);
            Put(first, "rolled back", "1");
            log = first.ReadLog();
        }

        PlainEtcd.Run(_program + "utl", "snapshot", "restore", _folder["snapshot.db"], $"--data-dir={_folder["data"]}");
        byte[] database = File.ReadAllBytes(_folder["data/member/snap/db"]);

        Assert.Equal(SalvagedFile.KeysIn(database), new SalvagedFile(database, log).Keys);
    }

    [Fact]
    public void An_entry_that_is_not_committed_is_only_reported_and_one_that_was_replaced_is_ignored()
    {
        string[] hosts = [PlainEtcd.NewHost(), PlainEtcd.NewHost(), PlainEtcd.NewHost()];
        PlainEtcd?[] members = [Start(0), Start(1), Start(2)];
        try
        {
            members[0]!.Ctl("put", "key", "first");
            int leader = Array.FindIndex(members, member => member!.Maintenance.Status(new()) is var s && s.Leader == s.Header.MemberId);
            int[] others = [.. Enumerable.Range(0, 3).Where(i => i != leader)];
            members[leader]!.Ctl("get", "key");
            byte[] database = members[leader]!.ReadDatabase();
            Put(members[leader]!, "key", "committed");
            Stop(others);
            Assert.Throws<RpcException>(() => Put(members[leader]!, "key", "never committed", seconds: 1));
            byte[] log = members[leader]!.ReadLog();
            Assert.Contains("never committed", Encoding.Latin1.GetString(log));

            SalvagedFile uncommitted = new(database, log);

            Assert.Equal("committed", uncommitted.Keys["key"].Value.ToStringUtf8());
            Assert.Contains(PossiblyOutdated, uncommitted.States["key"]);

            Stop([leader]);
            members[others[0]] = Start(others[0]);
            members[others[1]] = Start(others[1]);
            members[others[0]]!.Ctl("put", "other", "of the new leader");
            members[leader] = Start(leader);
            members[leader]!.Ctl("put", "last", "1");
            members[leader]!.Ctl("put", "last", "2");

            SalvagedFile replaced = new(database, members[leader]!.ReadLog());

            Assert.Equal("committed", replaced.Keys["key"].Value.ToStringUtf8());
            Assert.Equal([FromLog], replaced.States["key"]);
            Assert.Contains("other", replaced.Keys);
        }
        finally
        {
            Stop([0, 1, 2]);
        }

        PlainEtcd Start(int i) => new(
            _program, _folder[$"m{i}"], hosts[i], $"--name=m{i}", $"--initial-advertise-peer-urls={hosts[i]}:2380",
            $"--initial-cluster={string.Join(',', hosts.Select((host, n) => $"m{n}={host}:2380"))}", "--election-timeout=2000");

        void Stop(int[] which)
        {
            foreach (int i in which)
            {
                members[i]?.Dispose();
                members[i] = null;
            }
        }
    }

    public void Dispose() => _folder.Dispose();

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static void ChangeAlarm(PlainEtcd etcd, AlarmAction action, AlarmType alarm)
        => etcd.Maintenance.Alarm(new() { Action = action, Alarm = alarm, MemberID = 1 });

    private static long PutIf(PlainEtcd etcd, string key, long expected, string value, long lease = 0)
        => WriteIf(etcd, key, expected, new() { RequestPut = new() { Key = Bytes(key), Value = Bytes(value), Lease = lease } });

    private static long WriteIf(PlainEtcd etcd, string key, long expected, RequestOp write) => etcd.Kv.Txn(new()
    {
        Compare = { new Compare { Key = Bytes(key), Target = Compare.Types.CompareTarget.Mod, ModRevision = expected } },
        Success = { write },
    }).Header.Revision;

    private static long Put(PlainEtcd etcd, string key, string value, int seconds = 60)
        => etcd.Kv.Put(new() { Key = Bytes(key), Value = Bytes(value) }, deadline: DateTime.UtcNow.AddSeconds(seconds)).Header.Revision;

    // The key "contested" is older than the log, and the tree is lost. So only a count of the revisions shows whether a write succeeded.
    private SalvagedFile SalvageAfter(Action<PlainEtcd, long> writeContestedKey)
    {
        using PlainEtcd etcd = new(_program, _folder["data"]);
        long contested = PutIf(etcd, "contested", 0, "old");
        new KubernetesRequests(etcd, seed: 0).Create(100);
        long revision = PutIf(etcd, "key", 0, "first");
        byte[] database = etcd.ReadDatabase();
        foreach (int page in WrittenDatabase.BranchesIn(database))
        {
            Array.Clear(database, page * WrittenDatabase.Page, WrittenDatabase.Page);
        }

        writeContestedKey(etcd, contested);
        revision = PutIf(etcd, "key", revision, "second");
        PutIf(etcd, "key", revision, "third");
        return new(database, WrittenDatabase.Cut(etcd.ReadLog(), "recent"));
    }
}
