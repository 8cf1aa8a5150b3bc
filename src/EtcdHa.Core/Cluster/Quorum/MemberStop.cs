using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Stops a member for host maintenance, and starts it again. The manifest is moved out of the static pod folder, so the member stays
/// stopped after a reboot. The moved file marks the member as stopped.
/// </summary>
internal static class MemberStop
{
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Stops a member after the quorum guard has allowed the stop. Does nothing if the member is already stopped.</summary>
    /// <exception cref="EtcdHostException"><c>MemberNotInstalled</c>, <c>EtcdStopTimeout</c>, and the errors of
    /// <see cref="NextStartRule"/>.</exception>
    public static async Task StopAsync(
        QuorumGuard quorumGuard, HostSession session, EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
    {
        HostEtcd now = await quorumGuard.ObserveHostAsync(member, cancellationToken);
        if (now is { Manifest: null, Stopped: null })
        {
            throw MemberRestart.NotInstalled(session, member);
        }

        if (now is { Manifest: null, IsRunning: false })
        {
            return;
        }

        // Refuse a stop that Start-EtcdMember could not reverse. A fault of the disk is ignored, because the operator may be stopping etcd
        // in order to mount or check the file system.
        HostEtcd afterRepair = now with { MissingMount = null, ReadFailure = null, Own = [] };
        if (NextStartRule.Refusal(session.HostName, topology, member, afterRepair) is { } refusal)
        {
            throw refusal;
        }

        await TakeManifestOutAsync(session, topology, member, now, mayBeCrashing: true, cancellationToken);
    }

    /// <summary>Stops a member, and waits until etcd has exited. <see cref="StartAsync"/> moves the manifest back.</summary>
    /// <param name="mayBeCrashing">Whether etcd may be in a crash loop. If so, the method waits 3 s longer, because the kubelet may start
    /// etcd one more time.</param>
    /// <exception cref="EtcdHostException"><c>EtcdStopTimeout</c>: etcd did not exit in time, and the manifest was put back.</exception>
    public static async Task TakeManifestOutAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, HostEtcd now, bool mayBeCrashing,
        CancellationToken cancellationToken)
    {
        string stop = (now.Manifest is null ? "" : MoveAsideScript.ArchiveStoppedManifest) + MoveAsideScript.Stop(
            MemberItems.ManifestPath, now, topology.DataDir, MemberRestart.StopTimeout, isForGood: mayBeCrashing,
            keptAs: MemberItems.StoppedManifestPath);
        await MemberRestart.RunStopScriptAsync(session, topology, member, "stop etcd", stop, cancellationToken);
    }

    /// <summary>Reverses <see cref="TakeManifestOutAsync"/>. Does not wait for etcd.</summary>
    public static async Task PutManifestBackAsync(HostSession session, CancellationToken cancellationToken)
    {
        string script = $"{MoveAsideScript.Aside}aside {PosixShell.Join(MemberItems.StoppedManifestPath, MemberItems.ManifestPath)}\n";
        (await session.ChangeAsync("start etcd", script, MoveTimeout, cancellationToken)).ThrowIfFailed();
    }

    /// <summary>
    /// Moves the manifest back if necessary, and waits until the member is healthy, which shows that it has caught up. Without a quorum, no
    /// member can be healthy, so this verifies instead that etcd stays running. It also does so if etcd had crashed.
    /// </summary>
    /// <exception cref="EtcdHostException"><c>MemberNotInstalled</c>, and the errors of
    /// <see cref="QuorumGuard.BeginDisruptionAsync"/>.</exception>
    /// <exception cref="EtcdTimeoutException"><c>MemberRestartTimeout</c>.</exception>
    public static async Task StartAsync(
        QuorumGuard quorumGuard, HostSession session, EtcdMember member, CancellationToken cancellationToken)
    {
        HostEtcd before = await quorumGuard.ObserveHostAsync(member, cancellationToken);
        FileItem manifest = MemberItems.Manifest(before.Stopped ?? before.Manifest ?? throw MemberRestart.NotInstalled(session, member));
        if (before.Stopped is null)
        {
            manifest = manifest with { Effect = ItemEffect.None };
        }

        var change = new ItemChange(manifest, manifest.Path, HostItem.RootOwner, EtcdChange.Created, "requested");
        DisruptionPermit permit = await quorumGuard.BeginDisruptionAsync(new DisruptionPermit(member, before, change), cancellationToken);
        if (before.Stopped is not null)
        {
            await PutManifestBackAsync(session, cancellationToken);
        }

        await quorumGuard.Recovery.WaitAsync(permit, cancellationToken);
        if (!permit.CanBecomeHealthy || before.HasExited)
        {
            await quorumGuard.Recovery.AwaitProcessAsync(permit, cancellationToken);
        }
    }

    /// <summary>Stops waiting early if too few members are running to form a quorum.</summary>
    public static async Task<ClusterView> WaitUntilHealthyAsync(
        QuorumGuard quorumGuard, IReadOnlyList<EtcdMember> members, TimeSpan limit, TimeProvider clock, CancellationToken cancellationToken)
    {
        var poll = new Poll(clock, limit, Pause);
        while (true)
        {
            ClusterView view = await quorumGuard.ObserveAsync(members, cancellationToken);
            if (view.TooFewRun || poll.IsExpired || members.All(view.IsHealthy))
            {
                return view;
            }

            await Task.WhenAll(members.Select(member => quorumGuard.KubeletDelay.PollAsync(member, cancellationToken)));
            await poll.PauseAsync(cancellationToken);
        }
    }
}
