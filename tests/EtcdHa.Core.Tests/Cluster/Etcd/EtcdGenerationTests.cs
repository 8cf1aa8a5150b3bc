using EtcdHa.Core.Cluster.Etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>The client accepts the responses of every etcd 3 version, and requires no field or method that a version lacks.</summary>
[Integration]
public sealed class EtcdGenerationTests : IDisposable
{
    private static readonly ResponseHeader Header = new() { ClusterId = 0xb820765565247b8f, MemberId = 0xf4b8d9506752fd3, RaftTerm = 2 };

    private readonly TestCa _ca = new();
    private readonly EtcdClientCredentials _credentials;

    public EtcdGenerationTests() => _credentials = _ca.Client();

    public void Dispose() => _ca.Dispose();

    [Fact]
    public async Task Etcd_3_3_reports_neither_the_applied_index_nor_the_size_in_use()
    {
        EtcdEndpointHealth row = await CheckAsync(new()
        {
            [ScriptedEtcd.Range] = new RangeResponse { Header = Header },
            [ScriptedEtcd.Alarm] = new AlarmResponse { Header = Header },
            [ScriptedEtcd.Status] = new StatusResponse
            {
                Header = Header,
                Version = "3.3.27",
                DbSize = 20480,
                Leader = Header.MemberId,
                RaftIndex = 8,
                RaftTerm = 2,
            },
        });

        Assert.True(row.Healthy, row.Error);
        Assert.Equal(("3.3.27", 20480L, 8UL, true, false), (row.Version, row.DbSize, row.RaftIndex, row.IsLeader, row.IsLearner));
        Assert.Equal((null, null, null, null), (row.RaftAppliedIndex, row.DbSizeInUse, row.DbSizeQuota, row.StorageVersion));
        Assert.Equal(("f4b8d9506752fd3", "b820765565247b8f"), (row.MemberId, row.ClusterId));
    }

    [Fact]
    public async Task Requests_use_the_idle_connection_of_the_last_check_and_each_check_opens_a_new_one()
    {
        await using ScriptedEtcd etcd = await ScriptedEtcd.StartAsync(_ca, new Dictionary<string, object>
        {
            [ScriptedEtcd.Range] = new RangeResponse { Header = Header },
            [ScriptedEtcd.MemberList] = new MemberListResponse { Header = Header },
        });
        using IdleConnections idle = new();
        EtcdHealthClient client = new() { Idle = idle };
        CancellationToken token = TestContext.Current.CancellationToken;

        foreach (int checks in (int[])[1, 2])
        {
            await client.CheckAsync(etcd.Endpoint, _credentials, HangGuard.Limit, token);
            await client.ListMembersAsync(etcd.Endpoint, _credentials, HangGuard.Limit, token);
            await client.ListMembersAsync(etcd.Endpoint, _credentials, HangGuard.Limit, token);

            Assert.Equal(checks, etcd.Connections);
        }
    }

    [Fact]
    public async Task Etcd_3_6_reports_the_quota_and_storage_version_and_size_in_use()
    {
        var status = new StatusResponse
        {
            Header = Header,
            Version = "3.6.5",
            DbSize = 20480,
            DbSizeInUse = 16384,
            RaftAppliedIndex = 7,
            IsLearner = true,
            Leader = 1,
        };

        EtcdEndpointHealth row = await CheckAsync(new()
        {
            [ScriptedEtcd.Range] = new RangeResponse { Header = Header },
            [ScriptedEtcd.Alarm] = new AlarmResponse { Header = Header },
            [ScriptedEtcd.Status] = status.ToByteArray().Concat(Newer("3.6.0", 2147483648)).ToArray(),
        });

        Assert.True(row.Healthy, row.Error);
        Assert.Equal(
            ("3.6.0", 2147483648L, 16384L, 7UL, true),
            (row.StorageVersion, row.DbSizeQuota, row.DbSizeInUse, row.RaftAppliedIndex, row.IsLearner));
        Assert.Equal((false, "1", "3.5.0"), (row.IsLeader, row.LeaderId, row.DowngradeTarget));
    }

    // etcd's responses to a login with an empty user name, before it checks any permission. etcd 3.4 has no AuthStatus.
    [Theory]
    [InlineData(StatusCode.FailedPrecondition, false)]
    [InlineData(StatusCode.InvalidArgument, true)]
    public async Task The_authentication_status_is_derived_from_the_status_code_of_Authenticate(StatusCode answer, bool isOn)
    {
        await using ScriptedEtcd etcd =
            await ScriptedEtcd.StartAsync(_ca, new Dictionary<string, object> { [ScriptedEtcd.Authenticate] = answer });
        Assert.Equal(isOn, await new EtcdHealthClient().CallAsync(etcd.Endpoint, _credentials, VersionChange.IsAuthenticationOn));
    }

    [Fact]
    public async Task An_unknown_authentication_status_is_an_error_and_does_not_count_as_disabled()
    {
        await using ScriptedEtcd etcd = await ScriptedEtcd.StartAsync(_ca, new Dictionary<string, object>());
        EtcdClusterException error = await Assert.ThrowsAsync<EtcdClusterException>(
            () => new EtcdHealthClient().CallAsync(etcd.Endpoint, _credentials, VersionChange.IsAuthenticationOn));
        Assert.Equal("AuthenticationStatusUnknown", error.ErrorId);
    }

    [Fact]
    public async Task A_member_is_healthy_if_its_Status_and_Alarm_methods_are_unimplemented()
    {
        EtcdEndpointHealth row = await CheckAsync(new() { [ScriptedEtcd.Range] = new RangeResponse { Header = Header } });

        Assert.True(row.Healthy, row.Error);
        Assert.Equal(("", null, 0), (row.Error, row.Version, row.Alarms.Count));
    }

    [Fact]
    public async Task A_member_is_unhealthy_if_fetching_its_alarm_list_fails()
    {
        EtcdEndpointHealth row = await CheckAsync(new()
        {
            [ScriptedEtcd.Range] = new RangeResponse { Header = Header },
            [ScriptedEtcd.Alarm] = StatusCode.Internal,
        });

        Assert.False(row.Healthy);
        Assert.Matches("^Unable to fetch the alarm list: .+", row.Error);
    }

    [Fact]
    public async Task A_status_without_a_header_has_no_IDs()
    {
        EtcdEndpointHealth row = await CheckAsync(new()
        {
            [ScriptedEtcd.Range] = new RangeResponse(),
            [ScriptedEtcd.Status] = new StatusResponse { Version = "3.5.30" },
        });

        Assert.True(row.Healthy, row.Error);
        Assert.Equal(("3.5.30", null, null, false, null), (row.Version, row.MemberId, row.ClusterId, row.IsLeader, row.LeaderId));
    }

    [Fact]
    public async Task Control_characters_are_replaced_and_negative_sizes_are_dropped_in_a_status_response()
    {
        EtcdEndpointHealth row = await CheckAsync(new()
        {
            [ScriptedEtcd.Range] = new RangeResponse { Header = Header },
            [ScriptedEtcd.Status] = new StatusResponse { Header = Header, Version = "3.5\u001b[2J\n.30", DbSize = -1, DbSizeInUse = -1 }
                .ToByteArray().Concat(Newer("3.6\u0007", -1)).ToArray(),
        });

        Assert.Equal(
            ("3.5\ufffd[2J .30", "3.6\ufffd", null, null, null),
            (row.Version, row.StorageVersion, row.DbSize, row.DbSizeInUse, row.DbSizeQuota));
    }

    [Fact]
    public async Task A_server_without_the_key_value_service_is_not_healthy()
    {
        EtcdEndpointHealth row =
            await CheckAsync(new() { [ScriptedEtcd.Status] = new StatusResponse { Header = Header, Version = "3.5.30" } });

        Assert.Equal((false, "unknown method", "3.5.30"), (row.Healthy, row.Error, row.Version));
    }

    [Fact]
    public async Task The_member_list_marks_learners_and_replaces_control_characters_from_names()
    {
        await using ScriptedEtcd etcd = await ScriptedEtcd.StartAsync(_ca, new Dictionary<string, object>
        {
            [ScriptedEtcd.MemberList] =
                new MemberListResponse { Members = { new Member { ID = 1, Name = "a\u001b" }, new Member { ID = 2, IsLearner = true } } },
        });

        IReadOnlyList<EtcdClusterMember> members =
            await new EtcdHealthClient().ListMembersAsync(etcd.Endpoint, _credentials, TimeSpan.FromSeconds(20));

        Assert.Equal([("1", "a\ufffd", false), ("2", "", true)], members.Select(m => (m.Id, m.Name, m.IsLearner)));
    }

    /// <summary>
    /// Encodes fields 11, 12 and 13 of rpc.proto, which the generated message lacks: storageVersion, dbSizeQuota and downgradeInfo.
    /// </summary>
    internal static byte[] Newer(string storageVersion, long quota, bool isDowngrade = true)
    {
        using var bytes = new MemoryStream();
        using var output = new CodedOutputStream(bytes);
        output.WriteTag(11, WireFormat.WireType.LengthDelimited);
        output.WriteString(storageVersion);
        output.WriteTag(12, WireFormat.WireType.Varint);
        output.WriteInt64(quota);
        output.WriteTag(13, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(isDowngrade ? ByteString.CopyFrom([8, 1, 18, 5, .. "3.5.0"u8]) : ByteString.Empty);
        output.Flush();
        return bytes.ToArray();
    }

    private async Task<EtcdEndpointHealth> CheckAsync(Dictionary<string, object> answers)
    {
        await using ScriptedEtcd etcd = await ScriptedEtcd.StartAsync(_ca, answers);
        return await new EtcdHealthClient().CheckAsync(etcd.Endpoint, _credentials, TimeSpan.FromSeconds(20));
    }
}
