using System.Diagnostics;
using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Calls etcd members over gRPC with mutual TLS. The client is thread-safe.</summary>
/// <param name="clock">The clock for the command timeout; null for the system clock.</param>
internal sealed class EtcdHealthClient(TimeProvider? clock = null) : IEtcdHealthClient
{
    /// <summary>The same as the default of etcdctl's <c>--command-timeout</c>.</summary>
    public static readonly TimeSpan DefaultCommandTimeout = TimeSpan.FromSeconds(5);

    private const string NoLeader = "etcdserver: no leader";
    private const string RequestTimedOut = "etcdserver: request timed out";
    private const string NotForLearners = "etcdserver: rpc not supported for learner";

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RefusalTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SnapshotIdleTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Null to open a connection for each request.</summary>
    public IdleConnections? Idle { get; init; }

    /// <summary>Checks whether a request has failed only because its time, or etcd's own, ran out.</summary>
    public static bool IsTimeout(EtcdClusterException error) => error.InnerException
        is OperationCanceledException or EtcdConnectionException { TimedOutAt: not null }
        or RpcException { StatusCode: StatusCode.Unavailable or StatusCode.DeadlineExceeded };

    public async Task<EtcdEndpointHealth> CheckAsync(
        EtcdEndpoint endpoint,
        EtcdClientCredentials credentials,
        TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
    {
        TimeSpan timeout = commandTimeout ?? DefaultCommandTimeout;
        using CancellationTokenSource deadline = Deadline(timeout, cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        long start = Stopwatch.GetTimestamp();
        EtcdEndpointHealth row = new() { Endpoint = endpoint.ToString(), Healthy = false, Took = TimeSpan.Zero };
        EtcdConnection? connection = null;
        try
        {
            connection = await EtcdConnection.OpenAsync(endpoint, credentials, limit.Token);
            row = row with { CertificateNotAfter = connection.CertificateNotAfter };
            (ReadOutcome outcome, (StatusResponse? status, string refusal))
                = await ReadWithStatusAsync(endpoint, connection, start, timeout, limit.Token);
            cancellationToken.ThrowIfCancellationRequested();

            // Without its status, a member cannot be assigned to a cluster, and would look like a second one.
            if (outcome.Error is null && status is null && refusal.Length == 0)
            {
                bool isLate = deadline.IsCancellationRequested;
                outcome = new(outcome.Took, isLate ? $"{ConnectionFault.NoAnswer(timeout)} (status)" : "connection lost", TimedOut: isLate);
            }

            // A member that follows a leader, but is too slow for the read, has not shown that the quorum is lost.
            bool isSlow = outcome.TimedOut && status is not { Leader: 0 };
            bool? hasQuorum = outcome switch
            {
                { Error: null, IsLearner: false } => true,
                _ when status is null || isSlow => null,
                _ => false,
            };
            row = EtcdStatus.AddTo(row with { Took = outcome.Took, StatusError = refusal, HasQuorum = hasQuorum }, status);
            if (outcome.Error is null)
            {
                if (outcome.IsLearner)
                {
                    return row.LeaderId is null ? row with { Error = NoLeader } : row with { Healthy = true };
                }

                return await WithAlarmsAsync(row, connection, timeout, limit.Token, cancellationToken);
            }

            string error = outcome.Error;
            if (outcome.ConnectionBroke && await RefusalAsync(endpoint, credentials, limit.Token) is { } cause)
            {
                error = cause.Message;
                row = row with { IsClientRefused = cause.IsClientRefused };
            }
            else if (outcome.TimedOut && status is { Leader: 0 })
            {
                error = $"{error} ({NoLeader})";
            }

            cancellationToken.ThrowIfCancellationRequested();
            return row with { Error = error, HasTimedOut = isSlow, IsSlow = isSlow };
        }
        catch (EtcdConnectionException error)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return row with
            {
                Took = Stopwatch.GetElapsedTime(start),
                Error = error.Describe(timeout),
                HasTimedOut = error.TimedOutAt is not null,
                IsSlow = error.Tls == TlsFailure.TimedOut,
                HasHandshakeTimedOut = error.Tls == TlsFailure.TimedOut,
                IsClientRefused = error.IsClientRefused,
                IsServerRejected = error.IsServerRejected,
            };
        }
        finally
        {
            Release(endpoint, credentials, connection);
        }
    }

    public Task<IReadOnlyList<EtcdClusterMember>> ListMembersAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => CallAsync(endpoint, credentials, commandTimeout, EtcdError.EtcdMemberListFailed, "member list", ListAsync, cancellationToken);

    public Task MoveLeaderAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, string targetId, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => CallAsync(
            endpoint, credentials, commandTimeout, EtcdError.LeaderTransferFailed, "move leader",
            async (connection, limit) => await connection.Maintenance.MoveLeaderAsync(
                new MoveLeaderRequest { TargetID = ulong.Parse(targetId, NumberStyles.HexNumber, CultureInfo.InvariantCulture) },
                cancellationToken: limit),
            cancellationToken);

    public Task ChangeMembersAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, MemberChange change, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => CallAsync(
            endpoint, credentials, commandTimeout, EtcdError.MembershipChangeFailed, change.ToString(),
            async (connection, limit) =>
            {
                await change.SendAsync(connection.Cluster, limit);
                return true;
            },
            cancellationToken);

    public Task<EtcdDataHash> HashAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, long revision, TimeSpan? commandTimeout = null,
        CancellationToken cancellationToken = default)
        => CallAsync(
            endpoint, credentials, commandTimeout, EtcdError.EtcdHashFailed, "hash",
            async (connection, limit) =>
            {
                HashKVResponse answer = await connection.Maintenance.HashKVAsync(
                    new HashKVRequest { Revision = revision }, cancellationToken: limit);
                return new EtcdDataHash(answer.Hash, answer.CompactRevision, answer.Header.Revision);
            },
            cancellationToken);

    public Task SaveSnapshotAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, Stream destination, Action<long, long>? progress = null,
        CancellationToken cancellationToken = default)
        => CallAsync(
            endpoint, credentials, TimeSpan.FromDays(1), EtcdError.SnapshotFailed, "snapshot",
            async (connection, limit) =>
            {
                using var silence = CancellationTokenSource.CreateLinkedTokenSource(limit);
                silence.CancelAfter(SnapshotIdleTimeout);
                using AsyncServerStreamingCall<SnapshotResponse> snapshot = connection.Maintenance.Snapshot(
                    new SnapshotRequest(), cancellationToken: silence.Token);
                long received = 0;
                while (await snapshot.ResponseStream.MoveNext(silence.Token))
                {
                    silence.CancelAfter(SnapshotIdleTimeout);
                    SnapshotResponse part = snapshot.ResponseStream.Current;

                    // An asynchronous write would move each of etcd's 32 KiB messages to another thread.
                    part.Blob.WriteTo(destination);
                    received += part.Blob.Length;
                    progress?.Invoke(received, received + (long)part.RemainingBytes);
                }

                return received;
            },
            cancellationToken,
            SnapshotIdleTimeout);

    public Task<T> CallAsync<T>(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdCall<T> call, CancellationToken cancellationToken = default)
        => CallAsync(endpoint, credentials, call.Timeout, call.ErrorId, call.Name, call.QueryAsync, cancellationToken);

    private static async Task<IReadOnlyList<EtcdClusterMember>> ListAsync(EtcdConnection connection, CancellationToken cancellation)
    {
        MemberListResponse answer = await connection.Cluster.MemberListAsync(
            new MemberListRequest { Linearizable = false }, cancellationToken: cancellation);
        return [.. answer.Members.Select(member => new EtcdClusterMember(
            EtcdIds.Hex(member.ID), TerminalText.Line(member.Name), [.. member.PeerURLs.Select(url => TerminalText.Line(url))],
            [.. member.ClientURLs.Select(url => TerminalText.Line(url))], member.IsLearner))];
    }

    private async Task<T> CallAsync<T>(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, TimeSpan? commandTimeout, EtcdError errorId, string what,
        Func<EtcdConnection, CancellationToken, Task<T>> query, CancellationToken cancellationToken, TimeSpan? idleTimeout = null)
    {
        TimeSpan timeout = commandTimeout ?? DefaultCommandTimeout;
        using CancellationTokenSource deadline = Deadline(timeout, cancellationToken);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        string reason;
        Exception cause;
        EtcdConnection? connection = null;
        try
        {
            using var opening = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
            opening.CancelAfter(idleTimeout ?? Timeout.InfiniteTimeSpan);
            connection = Idle?.Take(endpoint, credentials) ?? await EtcdConnection.OpenAsync(endpoint, credentials, opening.Token);
            return await query(connection, limit.Token);
        }
        catch (EtcdConnectionException error)
        {
            reason = error.Describe(idleTimeout ?? timeout);
            cause = error;
        }
        catch (OperationCanceledException error)
        {
            reason = $"{ConnectionFault.NoAnswer(idleTimeout ?? timeout)} ({what})";
            cause = error;
        }
        catch (RpcException error)
        {
            EtcdConnectionException? refusal = IsTransport(error) ? await RefusalAsync(endpoint, credentials, limit.Token) : null;
            reason = refusal?.Message ?? Text(error);
            cause = error;
        }
        finally
        {
            Release(endpoint, credentials, connection);
        }

        cancellationToken.ThrowIfCancellationRequested();
        throw new EtcdClusterException(cause, errorId, endpoint, reason) { Subject = endpoint.ToString() };
    }

    // A tunnel ends with the path of its request.
    private void Release(EtcdEndpoint endpoint, EtcdClientCredentials credentials, EtcdConnection? connection)
    {
        if (Idle is not null && connection is not null && endpoint.Path?.From is null)
        {
            Idle.Keep(endpoint, credentials, connection);
        }
        else
        {
            connection?.Dispose();
        }
    }

    private CancellationTokenSource Deadline(TimeSpan timeout, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout, TimeSpan.FromDays(1));
        cancellation.ThrowIfCancellationRequested();
        return new CancellationTokenSource(timeout, clock ?? TimeProvider.System);
    }

    private static async Task<(ReadOutcome Read, StatusOutcome Status)> ReadWithStatusAsync(
        EtcdEndpoint endpoint, EtcdConnection connection, long start, TimeSpan timeout, CancellationToken cancellation)
    {
        using var reading = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<ReadOutcome> read = ReadAsync(connection, start, timeout, reading.Token);
        StatusOutcome first = await StatusAsync(connection, cancellation);
        LeaderlessTerm? leaderless = LeaderlessOf(first);
        EtcdRoute? route = endpoint.Path?.Route;
        if (leaderless is not null && route?.Leaderless.ContainsKey(leaderless) == true)
        {
            await reading.CancelAsync();
            ReadOutcome early = await read;
            return (early.TimedOut ? new(early.Took, NoLeader) : early, first);
        }

        StatusOutcome? second = await LateStatusAsync(connection, read, start, timeout, cancellation);
        ReadOutcome outcome = await read;
        if (outcome.TimedOut && leaderless is not null && leaderless == LeaderlessOf(second))
        {
            route?.Leaderless.TryAdd(leaderless, true);
        }

        return (outcome, second is { Status: not null } late ? late : first);

        LeaderlessTerm? LeaderlessOf(StatusOutcome? answer) => answer?.Status is { Leader: 0, Header: { } header } status
            ? new(endpoint.ClientUrl, header.ClusterId, header.MemberId, status.RaftTerm, timeout)
            : null;
    }

    /// <summary>
    /// Checks health with a linearizable read, or a serializable one on a learner, and retries during an election. The read only counts
    /// keys, so it never fetches a value that a user stored.
    /// </summary>
    private static async Task<ReadOutcome> ReadAsync(
        EtcdConnection connection, long start, TimeSpan timeout, CancellationToken cancellation)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("health"), CountOnly = true };
        while (true)
        {
            try
            {
                try
                {
                    await connection.Kv.RangeAsync(request, cancellationToken: cancellation);
                    return new ReadOutcome(Stopwatch.GetElapsedTime(start), null, IsLearner: request.Serializable);
                }
                catch (RpcException error) when (error.StatusCode == StatusCode.PermissionDenied)
                {
                    // "Permission denied" counts as healthy, because etcd needs a quorum to check the permission.
                    return new ReadOutcome(Stopwatch.GetElapsedTime(start), null, IsLearner: request.Serializable);
                }
                catch (RpcException error) when (!request.Serializable && error.Status.Detail == NotForLearners)
                {
                    request.Serializable = true;
                }
                catch (RpcException error) when (IsElection(error))
                {
                    await Task.Delay(RetryPause, cancellation);
                }
            }
            catch (OperationCanceledException)
            {
                return new ReadOutcome(Stopwatch.GetElapsedTime(start), ConnectionFault.NoAnswer(timeout), TimedOut: true);
            }
            catch (RpcException error)
            {
                return new ReadOutcome(Stopwatch.GetElapsedTime(start), Text(error), ConnectionBroke: IsTransport(error));
            }
        }
    }

    /// <summary>
    /// Requests the status a second time if the health check is about to time out, because the first answer may be outdated. For example, a
    /// leader that has lost its followers still reports itself as leader until an election timeout has passed.
    /// </summary>
    /// <returns>Null if the read has finished before.</returns>
    private static async Task<StatusOutcome?> LateStatusAsync(
        EtcdConnection connection, Task read, long start, TimeSpan timeout, CancellationToken cancellation)
    {
        TimeSpan late = (timeout * 0.8) - Stopwatch.GetElapsedTime(start);
        if (late > TimeSpan.Zero)
        {
            await read.WaitAsync(late, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return read.IsCompleted ? null : await StatusAsync(connection, cancellation);
    }

    private static async Task<StatusOutcome> StatusAsync(EtcdConnection connection, CancellationToken cancellation)
    {
        try
        {
            return new(await connection.Maintenance.StatusAsync(new StatusRequest(), cancellationToken: cancellation));
        }
        catch (Exception error) when (error is RpcException or OperationCanceledException)
        {
            return new(null, error is RpcException refusal && !IsTransport(refusal) ? Text(refusal) : "");
        }
    }

    // A member that does not implement the alarm API counts as having no alarms.
    private static async Task<EtcdEndpointHealth> WithAlarmsAsync(
        EtcdEndpointHealth row, EtcdConnection connection, TimeSpan timeout, CancellationToken limit, CancellationToken cancellation)
    {
        try
        {
            AlarmResponse answer = await connection.Maintenance.AlarmAsync(
                new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get }, cancellationToken: limit);
            string[] alarms = [.. answer.Alarms.Select(alarm => EtcdHealthText.Alarm((int)alarm.Alarm))];
            (string, string)[] owners = [.. answer.Alarms.Select(alarm => EtcdIds.Hex(alarm.MemberID)).Zip(alarms)];
            return alarms.Length == 0
                ? row with { Healthy = true }
                : row with { Alarms = alarms, AlarmOwners = owners, Error = EtcdHealthText.ActiveAlarms + string.Join(' ', alarms) };
        }
        catch (RpcException error) when (error.StatusCode == StatusCode.Unimplemented)
        {
            return row with { Healthy = true };
        }
        catch (Exception error) when (error is RpcException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            string reason = error is RpcException refusal ? Text(refusal) : ConnectionFault.NoAnswer(timeout);
            bool isSlow = error is OperationCanceledException;
            return row with
            {
                Error = $"Unable to fetch the alarm list: {reason}",
                HasTimedOut = isSlow,
                IsSlow = isSlow,
                HasCommitTimedOut = error is RpcException { Status.Detail: RequestTimedOut },
            };
        }
    }

    private async Task<EtcdConnectionException?> RefusalAsync(
        EtcdEndpoint endpoint, EtcdClientCredentials credentials, CancellationToken limit)
    {
        using CancellationTokenSource deadline = Deadline(RefusalTimeout, CancellationToken.None);
        using var attemptLimit = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, limit);
        return await EtcdConnection.FindRefusalAsync(endpoint, credentials, attemptLimit.Token);
    }

    // Only connection errors have a DebugException; errors that etcd returns have none.
    private static bool IsTransport(RpcException error) => error.Status.DebugException is not null;

    private static bool IsElection(RpcException error) => error.StatusCode == StatusCode.Unavailable
        && error.Status.Detail is "etcdserver: leader changed" or NoLeader;

    private static string Text(RpcException error) => TerminalText.Line(
        IsTransport(error) ? "connection lost: " + error.Status.DebugException!.GetBaseException().Message : error.Status.Detail);

    private readonly record struct StatusOutcome(StatusResponse? Status, string Refusal = "");

    private readonly record struct ReadOutcome(
        TimeSpan Took, string? Error, bool TimedOut = false, bool ConnectionBroke = false, bool IsLearner = false);
}
