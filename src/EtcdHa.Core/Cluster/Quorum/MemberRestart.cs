using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>
/// Restarts a member with the manifest that it has. The kubelet takes a file with the same bytes for the same pod: so the manifest goes out
/// of its folder, etcd's end is waited for, and then it is put back, whatever happens meanwhile.
/// </summary>
internal static class MemberRestart
{
    public static readonly TimeSpan EndTime = TimeSpan.FromSeconds(90);

    /// <param name="isDefragmented">True: its database is defragmented while it is stopped.</param>
    /// <exception cref="EtcdHostException"><c>MemberNotInstalled</c>: it has no manifest; <c>EtcdToolMissing</c>; <c>EtcdStillRuns</c>: it
    /// did not end.</exception>
    public static async Task<EtcdMemberRestart> RunAsync(
        QuorumGuard quorumGuard, HostSession session, EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken,
        bool isDefragmented = false)
    {
        HostEtcd before = await quorumGuard.ObserveHostAsync(member, cancellationToken);
        if (before.Manifest is null)
        {
            throw before.Stopped is null ? NotInstalled(session, member)
                : new EtcdHostException(EtcdError.EtcdMemberStopped, session.HostName, member) { Subject = member };
        }

        FileStep manifest = MemberSteps.Manifest(before.Manifest);
        var change = new StepChange(manifest, manifest.Path, HostStep.RootOwner, EtcdChange.Restarted, "asked for");
        DisruptionPermit permit = await quorumGuard.BeginDisruptionAsync(new DisruptionPermit(member, before, change), cancellationToken);
        string stop = AsideScript.Stop(manifest.Path, before.Own, topology.DataDirectory, EndTime, isForGood: false);
        (string script, TimeSpan longer) = (stop + "back\n", TimeSpan.Zero);
        if (isDefragmented && before.Own is [{ } etcd, ..])
        {
            longer = OfflineDefragmentation.Time;
            script = OfflineDefragmentation.Prepare(etcd.Id) + stop + OfflineDefragmentation.Run(topology.DataDirectory) + "back\n";
        }

        await EndAsync(session, topology, member, "restart etcd", script, cancellationToken, longer);
        await quorumGuard.WaitForRecoveryAsync(permit, cancellationToken);
        EtcdProcess after = await quorumGuard.AwaitProcessAsync(permit, cancellationToken);
        return new EtcdMemberRestart
        {
            Topology = topology,
            Member = member,
            HostName = session.HostName,
            Status = EtcdChange.Restarted,
            Steps = [change.ToResult()],
            Duration = session.Elapsed,
            ProcessId = after.Id,
        };
    }

    /// <summary>Finds what looks for data of etcd 2 on a host, as shell text; null: nothing does.</summary>
    /// <param name="image">One whose etcdutl can look.</param>
    public static async Task<string?> FindV2StoreToolAsync(
        HostSession session, EtcdTopology topology, string image, CancellationToken cancellationToken)
    {
        KubeletFacts facts = await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        string? runner = ImagePuller.RunnerOf(facts, image, topology.DataDirectory);
        if (runner is null)
        {
            return null;
        }

        try
        {
            RemoteOutput found = await session.RunAsync(
                "look for etcdutl", V2StoreCheck.Find(runner), EndTime, cancellationToken, repeatable: true);
            return found.ExitCode == 0 ? runner : null;
        }
        catch (EtcdTimeoutException)
        {
            // A program that hangs cannot look either.
            return null;
        }
    }

    /// <summary>Starts a member with another manifest, unless the data it stopped with has something of etcd 2.</summary>
    /// <param name="manifest">The new manifest.</param>
    /// <param name="tool">Of <see cref="FindV2StoreToolAsync"/>.</param>
    /// <returns>Why the data could not be looked through; null when nothing was found.</returns>
    /// <exception cref="EtcdHostException"><c>EtcdV2StoreInUse</c>, and those of <see cref="EndAsync"/>.</exception>
    public static async Task<string?> CheckV2StoreAsync(
        HostSession session, EtcdTopology topology, DisruptionPermit permit, string manifest, string tool,
        CancellationToken cancellationToken)
    {
        // Cut off meanwhile, it is a member that Start-EtcdMember starts.
        string stop = AsideScript.MakeRoom + AsideScript.Stop(
            permit.Change.Path, permit.Before.Own, topology.DataDirectory, EndTime, isForGood: false,
            keptAs: MemberSteps.StoppedManifestPath);
        string check = V2StoreCheck.Run(tool, manifest, topology.DataDirectory, MemberSteps.WalDirectory(topology, permit.Member));
        RemoteOutput answer = await EndAsync(
            session, topology, permit.Member, "look for data of etcd 2", stop + check, cancellationToken, V2StoreCheck.Time);
        return answer.Answer.Value("untold");
    }

    /// <summary>Runs a script of <see cref="AsideScript.Stop"/>.</summary>
    /// <param name="longer">The time of what it does besides.</param>
    /// <exception cref="EtcdHostException"><c>EtcdStillRuns</c>: the manifest is in its place again; <c>EtcdToolMissing</c>;
    /// <c>EtcdV2StoreInUse</c>.</exception>
    public static async Task<RemoteOutput> EndAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, string what, string stop, CancellationToken cancellationToken,
        TimeSpan longer = default)
    {
        RemoteOutput answer = await session.ChangeAsync(
            what, AsideScript.Functions + stop, EndTime + TimeSpan.FromSeconds(30) + longer, cancellationToken);
        if (answer.ExitCode == OfflineDefragmentation.NoTool)
        {
            throw new EtcdHostException(EtcdError.EtcdToolMissing, session.HostName) { Subject = member };
        }

        if (answer.ExitCode == V2StoreCheck.HasContent)
        {
            throw new EtcdHostException(EtcdError.EtcdV2StoreInUse, session.HostName) { Subject = member };
        }

        if (answer.ExitCode == AsideScript.StillRuns)
        {
            (string host, string data) = (session.HostName, topology.DataDirectory);
            throw new EtcdHostException(EtcdError.EtcdStillRuns, host, EndTime.TotalSeconds, data, "the kubelet runs") { Subject = member };
        }

        return answer.ThrowIfFailed();
    }

    public static EtcdHostException NotInstalled(HostSession session, EtcdMember member)
        => new(EtcdError.MemberNotInstalled, session.HostName, member.Name, MemberSteps.ManifestPath) { Subject = member };
}
