using System.Globalization;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Uninstall;

/// <summary>Takes a member off its host, also a half-built one: manifest, etcd's end, the rest. All is moved aside.</summary>
internal static class MemberRemover
{
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(60);

    /// <param name="wait">Time etcd has to end once its manifest is gone.</param>
    /// <param name="onlyData">True: certificates and kubelet stay, as the member is to start anew.</param>
    /// <exception cref="EtcdHostException"><c>EtcdStillRuns</c>: its manifest is in its place again, and nothing was moved.</exception>
    public static async Task<EtcdMemberRemoval> RemoveAsync(
        HostSession session, EtcdTopology topology, MemberState state, TimeSpan wait, OperationLog log, CancellationToken cancellationToken,
        bool onlyData = false)
    {
        RemovalPaths paths = state.Paths;
        List<EtcdStepResult> steps = [.. await StopAsync(session, state, wait, log, cancellationToken)];
        if (state.IsPresent)
        {
            log.Verbose($"{session.HostName}: moving {(onlyData ? "" : "the kubelet's drop-in, certificates and ")}data aside");
            string script = AsideScript.Functions + AsideScript.MakeRoom
                + (onlyData ? $"data_aside {PosixShell.Join(paths.Data, paths.Log)}\n" : Rest(paths, state.Kubelet))
                + (state.HasBackupTimer && !onlyData ? BackupUnits.Remove : "");
            steps.AddRange(Results(await session.ChangeAsync("move the member's files aside", script, MoveTimeout, cancellationToken)));
        }

        return new EtcdMemberRemoval
        {
            Topology = topology,
            Member = state.Member,
            HostName = session.HostName,
            WasRunning = state.IsRunning,
            Steps = steps,
            Status = ChangeSummary.Of(steps),
            Duration = session.Elapsed,
        };
    }

    /// <summary>Takes the manifest out and waits for etcd's end; does nothing where neither is there.</summary>
    /// <exception cref="EtcdHostException"><c>EtcdStillRuns</c>: the manifest is in its place again.</exception>
    public static async Task<IEnumerable<EtcdStepResult>> StopAsync(
        HostSession session, MemberState state, TimeSpan wait, OperationLog log, CancellationToken cancellationToken)
    {
        RemovalPaths paths = state.Paths;
        if (!state.IsRunning && !state.Found.Contains(paths.Manifest))
        {
            return [];
        }

        log.Verbose($"{session.HostName}: taking the manifest out and waiting for etcd's end");
        string script = AsideScript.Functions + AsideScript.Stop(paths.Manifest, state.Etcd, paths.Data, wait, isForGood: true);
        RemoteOutput answer = await session.ChangeAsync("take the manifest out", script, wait + MoveTimeout, cancellationToken);
        if (answer.ExitCode == AsideScript.StillRuns)
        {
            string kubelet = state.Kubelet.IsRunning
                ? "the kubelet runs"
                : $"the kubelet is {state.Kubelet.ActiveState} ({state.Kubelet.SubState}), and only it ends a static pod";
            (string host, EtcdMember member) = (session.HostName, state.Member);
            throw new EtcdHostException(EtcdError.EtcdStillRuns, host, wait.TotalSeconds, paths.Data, kubelet) { Subject = member };
        }

        return Results(answer);
    }

    // Once it has begun nothing stops it: a kubelet without its drop-in is to be restarted.
    private static string Rest(RemovalPaths paths, UnitState kubelet) => string.Create(CultureInfo.InvariantCulture, $$"""
        trap '' HUP INT PIPE TERM
        {{StatScript.Identity}}restart={{(kubelet.Arguments.Contains(paths.KubeletArgument) ? "1" : "")}}
        unit={{PosixShell.Quote(kubelet.LoadState)}}
        data={{PosixShell.Quote(paths.Data)}} pki={{PosixShell.Quote(paths.Certificates)}}
        if in_use "$data"; then echo "etcd uses $data" >&2; exit {{AsideScript.InUse}}; fi
        for file in {{PosixShell.Join(paths.Kubelet)}}; do
            if [ -e "$file" ]; then aside "$file" "$file.$stamp"; restart=1; fi
        done
        if [ -n "$restart" ] && [ "$unit" = loaded ]; then
            systemctl daemon-reload
            systemctl restart --no-block -- {{MemberSteps.KubeletUnit}} || :
            echo 'restarted|{{MemberSteps.KubeletUnit}}'
        fi
        for file in {{PosixShell.Join(RemovalPaths.CertificateFiles)}}; do
            [ -e "$pki/$file" ] || continue
            mkdir -p -- "$pki.$stamp/etcd"
            aside "$pki/$file" "$pki.$stamp/$file"
        done
        rmdir -- "$pki/etcd" "$pki" 2>/dev/null || :
        as_user sh -c {{PosixShell.Quote("set -eu\n" + AsideScript.Aside + "aside \"$@\"\n")}} sh \
            "$home/kubeadmcfg.yaml" "$home/kubeadmcfg.yaml.$stamp"
        data_aside "$data" {{PosixShell.Quote(paths.Log)}}
        [ ! -f "$data/restore/mark" ] || aside "$data/restore" "$data/restore.$stamp"
        rm -rf {{OperationRecord.Folder}}

        """).ReplaceLineEndings("\n");

    private static IEnumerable<EtcdStepResult> Results(RemoteOutput answer)
    {
        RemoteAnswer told = answer.ThrowIfFailed().Answer;
        return
        [
            .. told.Rows("moved", 2).Select(m => Result("Move aside", m[0], EtcdChange.MovedAside, "now " + m[1])),
            .. told.Values("removed").Select(path => Result("Remove", path, EtcdChange.Removed, "the host takes no more backups")),
            .. told.Values("restarted").Select(unit => Result("Restart unit", unit, EtcdChange.Restarted, "its drop-in is gone")),
        ];

        static EtcdStepResult Result(string action, string target, EtcdChange change, string reason)
            => new() { Action = action, Target = target, Change = change, Reason = reason };
    }
}
