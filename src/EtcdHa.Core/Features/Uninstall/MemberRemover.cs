using System.Globalization;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Uninstall;

/// <summary>
/// Uninstalls a member from its host, even if the member is only partly installed. This class first moves the etcd manifest away, which
/// stops etcd. After etcd has exited, it renames the member's other files. No file is deleted.
/// </summary>
internal static class MemberRemover
{
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Inspects a host for <see cref="RemoveAsync"/> and <see cref="StopAsync"/>.</summary>
    public static async Task<RemovableHost> InspectAsync(
        HostSession session, EtcdTopology topology, EtcdMember member, CancellationToken cancellationToken)
    {
        HostQuery<HostFacts> host = HostFacts.Query(topology, member);
        HostQuery<IReadOnlyList<string>> files = RemovalPaths.Of(topology, member).ExistingQuery;
        HostAnswer answer = await session.QueryAsync([host, files], cancellationToken);
        return new(answer.Of(host), answer.Of(files));
    }

    /// <summary>Checks whether a host has anything of its member to uninstall.</summary>
    public static bool IsPresent(EtcdTopology topology, RemovableHost host) => host.Etcd.IsRunning || host.Files.Count > 0
        || host.KubeletUnit!.Arguments.Contains(RemovalPaths.Of(topology, host.Member).KubeletArgument);

    /// <summary>Unlike <see cref="IsPresent"/>, ignores the files that the guide's steps write before the manifest.</summary>
    public static bool HasEtcd(HostFacts host) => host.IsInstalled || !host.Etcd.IsEmpty;

    public static bool HasBackupTimer(RemovableHost host) => host.Files.Intersect(BackupUnits.Paths).Any();

    /// <summary>Stops etcd, and renames the member's data directory, certificates and kubelet configuration.</summary>
    /// <param name="wait">How long to wait for etcd to exit after its manifest is removed.</param>
    /// <param name="onlyData">True to leave the certificates and the kubelet configuration in place, for a member that will start
    /// again.</param>
    /// <exception cref="EtcdHostException"><c>EtcdStopTimeout</c>: etcd did not exit in time. The manifest was put back, and no other file
    /// was moved.</exception>
    public static async Task<EtcdMemberRemoval> RemoveAsync(
        HostSession session, EtcdTopology topology, RemovableHost host, TimeSpan wait, OperationLog log,
        CancellationToken cancellationToken, bool onlyData = false)
    {
        RemovalPaths paths = RemovalPaths.Of(topology, host.Member);
        List<EtcdStepResult> steps = [.. await StopAsync(session, topology, host, wait, log, cancellationToken)];
        if (IsPresent(topology, host))
        {
            log.Verbose($"{session.HostName}: moving {(onlyData ? "" : "the kubelet's drop-in, certificates and ")}data aside");
            string script = MoveAsideScript.Functions + MoveAsideScript.ArchiveStoppedManifest
                + (onlyData ? $"data_aside {PosixShell.Join(paths.Data, paths.Log)}\n" : RemainingFilesScript(paths, host.KubeletUnit!))
                + (HasBackupTimer(host) && !onlyData ? BackupUnits.Remove : "");
            steps.AddRange(Results(await session.ChangeAsync("move the member's files aside", script, MoveTimeout, cancellationToken)));
        }

        return new EtcdMemberRemoval
        {
            Topology = topology,
            Member = host.Member,
            HostName = session.HostName,
            WasRunning = host.Etcd.IsRunning,
            Steps = steps,
            Status = ChangeSummary.Of(steps),
            Duration = session.Elapsed,
        };
    }

    /// <summary>
    /// Removes the manifest, and waits for etcd to exit. Does nothing if the host has no manifest and etcd is not running.
    /// </summary>
    /// <param name="isHealthy">Whether etcd has just passed a health check. Otherwise, it may be crash-looping, and the kubelet gets time
    /// to start it once more.</param>
    /// <param name="isIdle">Whether etcd has nothing left to save, so that it may be killed if its shutdown hangs.</param>
    /// <exception cref="EtcdHostException"><c>EtcdStopTimeout</c>: etcd did not exit in time, so the manifest was put back.</exception>
    public static async Task<IEnumerable<EtcdStepResult>> StopAsync(
        HostSession session, EtcdTopology topology, RemovableHost host, TimeSpan wait, OperationLog log,
        CancellationToken cancellationToken, bool isHealthy = false, bool isIdle = false)
    {
        RemovalPaths paths = RemovalPaths.Of(topology, host.Member);
        bool isRunning = host.Etcd.IsRunning;
        if (!isRunning && !host.Files.Contains(paths.Manifest))
        {
            return [];
        }

        log.Verbose($"{session.HostName}: removing the manifest and waiting for etcd to exit");
        int? idlePort = isIdle ? host.Member.EffectiveClientPort(topology) : null;
        string script = MoveAsideScript.Functions
            + MoveAsideScript.Stop(paths.Manifest, host.Etcd, paths.Data, wait, isForGood: !(isHealthy && isRunning), idlePort: idlePort);
        RemoteOutput output = await session.ChangeAsync("remove the manifest", script, wait + MoveTimeout, cancellationToken);
        if (output.ExitCode == MoveAsideScript.StillRunning)
        {
            UnitState unit = host.KubeletUnit!;
            string kubelet = unit.IsRunning
                ? "the kubelet is running"
                : $"the kubelet is {unit.ActiveState} ({unit.SubState}), and only the kubelet can stop a static pod";
            throw new EtcdHostException(
                EtcdError.EtcdStopTimeout, session.HostName, wait.TotalSeconds, paths.Data, kubelet, MoveAsideScript.DataUser(output))
            {
                Subject = host.Member,
            };
        }

        return Results(output);
    }

    // The script ignores signals. An interruption between the removal of the drop-in and the kubelet's restart would leave the kubelet
    // running with its old settings.
    private static string RemainingFilesScript(RemovalPaths paths, UnitState kubelet) => string.Create(CultureInfo.InvariantCulture, $$"""
        trap '' HUP INT PIPE TERM
        {{StatScript.Identity}}restart={{(kubelet.Arguments.Contains(paths.KubeletArgument) ? "1" : "")}}
        unit={{PosixShell.Quote(kubelet.LoadState)}}
        data={{PosixShell.Quote(paths.Data)}} pki={{PosixShell.Quote(paths.Certificates)}}
        require_unused "$data"
        for file in {{PosixShell.Join(paths.Kubelet)}}; do
            if [ -e "$file" ]; then aside "$file" "$file.$stamp"; restart=1; fi
        done
        if [ -n "$restart" ] && [ "$unit" = loaded ]; then
            systemctl daemon-reload
            systemctl restart --no-block -- {{MemberItems.KubeletUnit}} || :
            echo 'restarted|{{MemberItems.KubeletUnit}}'
        fi
        for file in {{PosixShell.Join(RemovalPaths.CertificateFiles)}}; do
            [ -e "$pki/$file" ] || continue
            mkdir -p -- "$pki.$stamp/etcd"
            aside "$pki/$file" "$pki.$stamp/$file"
        done
        rmdir -- "$pki/etcd" "$pki" 2>/dev/null || :
        as_user sh -c {{PosixShell.Quote($"set -eu\n{PosixShell.Sync}\n" + MoveAsideScript.Aside + "aside \"$@\"\n")}} sh \
            "$home/kubeadmcfg.yaml" "$home/kubeadmcfg.yaml.$stamp"
        data_aside "$data" {{PosixShell.Quote(paths.Log)}}
        [ ! -f "$data/restore/mark" ] || aside "$data/restore" "$data/restore.$stamp"
        rm -rf {{OperationRecord.Folder}} {{ClusterRecord.Folder}}

        """).ReplaceLineEndings("\n");

    private static IEnumerable<EtcdStepResult> Results(RemoteOutput output)
    {
        RemoteAnswer removal = output.ThrowIfFailed().Answer;
        return
        [
            .. removal.Rows("moved", 2).Select(m => Result("Move aside", m[0], EtcdChange.MovedAside, "now " + m[1])),
            .. removal.Values("removed").Select(path => Result("Remove", path, EtcdChange.Removed, "the host no longer takes backups")),
            .. removal.Values("restarted")
                .Select(unit => Result("Restart unit", unit, EtcdChange.Restarted, "the unit's systemd drop-in file was removed")),
        ];

        static EtcdStepResult Result(string action, string target, EtcdChange change, string reason)
            => new() { Action = action, Target = target, Change = change, Reason = reason };
    }
}
