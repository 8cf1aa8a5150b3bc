using System.Diagnostics;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Restarts a member with its current manifest. The kubelet does not restart an unchanged pod, so the manifest is moved out of the static
/// pod folder until etcd has exited. It is moved back even if the restart fails.
/// </summary>
internal static class MemberRestart
{
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(90);

    /// <param name="defragment">Whether to defragment the database while the member is stopped.</param>
    /// <exception cref="EtcdHostException"><c>MemberNotInstalled</c>: the member has no manifest; <c>EtcdToolUnavailable</c>;
    /// <c>EtcdStopTimeout</c>: etcd did not exit.</exception>
    public static async Task<EtcdMemberRestart> RunAsync(
        QuorumGuard quorumGuard, HostSession session, EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken,
        bool defragment = false)
    {
        long start = Stopwatch.GetTimestamp();
        HostEtcd before = await quorumGuard.ObserveHostAsync(member, cancellationToken);
        if (before.Manifest is null)
        {
            throw before.Stopped is null ? NotInstalled(session, member)
                : new EtcdHostException(EtcdError.MemberStopped, session.HostName, member) { Subject = member };
        }

        EtcdTools? tools = defragment && before.IsRunning
            ? await OfflineDefragmentation.FindToolsAsync(session, topology, member, before.Manifest, cancellationToken)
            : null;
        FileItem manifest = MemberItems.Manifest(before.Manifest);
        var change = new ItemChange(manifest, manifest.Path, HostItem.RootOwner, EtcdChange.Restarted, "requested");
        DisruptionPermit permit = await quorumGuard.BeginDisruptionAsync(new DisruptionPermit(member, before, change), cancellationToken);
        string stop = MoveAsideScript.Stop(manifest.Path, before, topology.DataDir, StopTimeout, isForGood: false);
        string script = stop + "back\n";
        TimeSpan longer = TimeSpan.Zero;
        if (tools is not null)
        {
            longer = OfflineDefragmentation.Time;
            script = stop + OfflineDefragmentation.Run(tools, topology.DataDir) + "back\n";
        }

        await RunStopScriptAsync(session, topology, member, "restart etcd", script, cancellationToken, longer);
        await quorumGuard.Recovery.WaitAsync(permit, cancellationToken);
        EtcdProcess after = await quorumGuard.Recovery.AwaitProcessAsync(permit, cancellationToken);
        return new EtcdMemberRestart
        {
            Topology = topology,
            Member = member,
            HostName = session.HostName,
            Status = EtcdChange.Restarted,
            Steps = [change.ToResult()],
            Duration = Stopwatch.GetElapsedTime(start),
            ProcessId = after.Id,
        };
    }

    /// <summary>Returns the shell command that runs etcdutl on a host; null if the host cannot run it.</summary>
    /// <param name="image">An etcd image whose etcdutl can check the v2 store.</param>
    public static async Task<string?> FindV2StoreToolAsync(
        HostSession session, EtcdTopology topology, string image, CancellationToken cancellationToken)
    {
        KubeletFacts facts = await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        string? runner = EtcdTools.Of(facts, image)?.Functions(topology.DataDir);
        if (runner is null)
        {
            return null;
        }

        try
        {
            RemoteOutput found = await session.RunAsync(
                "find etcdutl", V2StoreCheck.Find(runner), StopTimeout, cancellationToken, repeatable: true);
            return found.ExitCode == 0 ? runner : null;
        }
        catch (EtcdTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Stops a member, checks it for v2 data, and starts it with the new manifest if it has none.</summary>
    /// <param name="tool">The result of <see cref="FindV2StoreToolAsync"/>.</param>
    /// <returns>Why the check could not run; null if it passed.</returns>
    /// <exception cref="EtcdHostException"><c>EtcdV2StoreInUse</c>, and the errors of <see cref="RunStopScriptAsync"/>.</exception>
    public static async Task<string?> CheckV2StoreAsync(
        HostSession session, EtcdTopology topology, DisruptionPermit permit, string manifest, string tool,
        CancellationToken cancellationToken)
    {
        // Keep the manifest at the path of a stopped member, so that Start-EtcdMember works if this script is interrupted.
        string stop = MoveAsideScript.ArchiveStoppedManifest + MoveAsideScript.Stop(
            permit.Change.Path, permit.Before, topology.DataDir, StopTimeout, isForGood: false,
            keptAs: MemberItems.StoppedManifestPath);
        string check = V2StoreCheck.Run(tool, manifest, topology.DataDir, MemberItems.WalDirectory(topology, permit.Member));
        RemoteOutput output = await RunStopScriptAsync(
            session, topology, permit.Member, "check for etcd v2 data", stop + check, cancellationToken, V2StoreCheck.Time);
        return output.Answer.Value("check-failed");
    }

    /// <summary>Runs a script from <see cref="MoveAsideScript.Stop"/>, and turns its exit code into an error.</summary>
    /// <param name="longer">Extra time for a script that does more than stop etcd.</param>
    /// <exception cref="EtcdHostException"><c>EtcdStopTimeout</c>: etcd did not exit in time, and its manifest was moved back into the
    /// static pod folder. <c>EtcdV2StoreInUse</c>: the script found etcd v2 data.</exception>
    public static async Task<RemoteOutput> RunStopScriptAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, string what, string stop, CancellationToken cancellationToken,
        TimeSpan longer = default)
    {
        RemoteOutput output = await session.ChangeAsync(
            what, MoveAsideScript.Functions + stop, StopTimeout + TimeSpan.FromSeconds(30) + longer, cancellationToken);
        if (output.ExitCode == V2StoreCheck.HasContent)
        {
            throw new EtcdHostException(EtcdError.EtcdV2StoreInUse, session.HostName) { Subject = member };
        }

        if (output.ExitCode == MoveAsideScript.StillRunning)
        {
            throw new EtcdHostException(
                EtcdError.EtcdStopTimeout, session.HostName, StopTimeout.TotalSeconds, topology.DataDir, "the kubelet is running",
                MoveAsideScript.DataUser(output))
            {
                Subject = member,
            };
        }

        return output.ThrowIfFailed();
    }

    public static EtcdHostException NotInstalled(HostSession session, EtcdMember member)
        => new(EtcdError.MemberNotInstalled, session.HostName, member.Name, MemberItems.ManifestPath) { Subject = member };
}
