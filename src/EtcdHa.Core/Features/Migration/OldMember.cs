using System.Globalization;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Uninstall;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Migration;

/// <summary>Stops, starts and clears a member that a migration replaces. Its kubelet and its certificates are never changed.</summary>
/// <param name="Unit">The systemd unit that runs etcd; null for a static pod.</param>
internal sealed record OldMember(ClusterContext Context, EtcdMember Member, HostSession Session, HostEtcd Etcd, string? Unit)
    : IMemberService
{
    /// <summary>Whether an API server runs on the host or has a manifest there.</summary>
    public bool HasApiServer { get; init; }

    /// <summary>The settings of a running service; otherwise empty. The topology lacks those that refer to a file.</summary>
    public IReadOnlyList<EtcdNameValue> ServiceFlags { get; init; } = [];

    /// <summary>Whether EtcdHa knows how to keep etcd from starting again.</summary>
    public bool CanStop => Unit is not null || Etcd.Manifest is not null || Etcd.Stopped is not null;

    /// <summary>Whether the member has been stopped, as it is just before its removal.</summary>
    public bool IsStopped => Unit is null ? Etcd is { Manifest: null, Stopped: not null } : !Etcd.IsRunning;

    /// <summary>What <see cref="ClearAsync"/> does, for the plan.</summary>
    public string ClearAction => Unit is null ? $"move aside the etcd manifest and the data in {Topology.DataDir}"
        : $"disable {Unit}, and move aside the data in {Topology.DataDir}";

    private EtcdTopology Topology => Context.Topology;

    public static async Task<OldMember> InspectAsync(ClusterContext context, EtcdMember member, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        HostQuery<HostEtcd> query = HostEtcd.Query(context.Topology, member);
        HostAnswer answer = await session.QueryAsync([query, ApiServerFacts.Query], cancellationToken);
        HostEtcd etcd = answer.Of(query);
        ApiServerFacts apiServer = answer.Of(ApiServerFacts.Query);
        string? unit = null;
        if (etcd is { Manifest: null, Stopped: null })
        {
            unit = etcd.Own is [{ } process]
                ? await session.QueryAsync(UnitOf(process), cancellationToken)
                : await SavedValue.Unit.ReadAsync(session, cancellationToken);
        }

        return new(context, member, session, etcd, unit)
        {
            HasApiServer = apiServer.Text.Length > 0 || apiServer.Processes.Count > 0,
            ServiceFlags = unit is not null && etcd.Own is [{ } service]
                ? (await session.QueryAsync(ServiceSettings.Query(service), cancellationToken)).All
                : [],
        };
    }

    /// <summary>Saves the name of the unit on the host, because it can be observed only while etcd runs.</summary>
    public async Task SaveUnitAsync(CancellationToken cancellationToken)
    {
        if (Unit is not null)
        {
            await SavedValue.Unit.WriteAsync(Session, Unit, cancellationToken);
        }
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        HostEtcd now = await Session.QueryAsync(HostEtcd.Query(Topology, Member), cancellationToken);
        if (Unit is null)
        {
            await MemberStop.TakeManifestOutAsync(Session, Topology, Member, now, mayBeCrashing: false, cancellationToken);
        }
        else
        {
            await RunAsync("stop etcd", $"systemctl stop -- {PosixShell.Quote(Unit)}\n", cancellationToken);
        }
    }

    public Task StartAsync(CancellationToken cancellationToken) => Unit is null
        ? MemberStop.PutManifestBackAsync(Session, cancellationToken)
        : RunAsync("start etcd", $"systemctl start --no-block -- {PosixShell.Quote(Unit)}\n", cancellationToken);

    /// <summary>Keeps the removed member from starting again, and renames its data.</summary>
    /// <param name="cluster">The current member list.</param>
    /// <exception cref="EtcdHostException"><c>HostDataInUse</c>, <c>EtcdStopTimeout</c>.</exception>
    public async Task ClearAsync(EtcdQuorum cluster, CancellationToken cancellationToken)
    {
        if (Etcd.DataIds is { } ids && cluster.Members.FirstOrDefault(m => m.Id == EtcdIds.Hex(ids.MemberId)) is { } still)
        {
            throw new EtcdHostException(EtcdError.HostDataInUse, Session.HostName, still.Name) { Subject = still };
        }

        if (Unit is not null)
        {
            // Another unit or a configuration management tool can start a disabled unit. Without its data, etcd would then bootstrap an
            // empty cluster. The condition prevents that.
            string condition = $"ConditionPathExists={UnixPath.Join(Topology.DataDir, "member")}";
            await RunAsync("disable etcd", $"""
                unit={PosixShell.Quote(Unit)}
                mkdir -p "/etc/systemd/system/$unit.d"
                printf '%s\n' '[Unit]' {PosixShell.Quote(condition)} > "/etc/systemd/system/$unit.d/90-etcdha-migrated.conf"
                sync "/etc/systemd/system/$unit.d/90-etcdha-migrated.conf"
                systemctl daemon-reload
                [ "$(systemctl is-enabled -- "$unit" 2>/dev/null)" != enabled ] || systemctl disable --quiet -- "$unit"
                [ "$(systemctl show -p LoadState -- "$unit")" != LoadState=loaded ] || systemctl stop -- "$unit"

                """, cancellationToken);
        }

        RemovableHost host = await MemberRemover.InspectAsync(Session, Topology, Member, cancellationToken);
        await MemberRemover.RemoveAsync(
            Session, Topology, host, Context.Settings.StopTimeout, Context.Log, cancellationToken, onlyData: true);
    }

    // The unit counts only if etcd is its main process. Otherwise, the unit could be a container runtime or a process supervisor.
    private static HostQuery<string?> UnitOf(EtcdProcess process) => new(
        string.Create(CultureInfo.InvariantCulture, $"""
            unit=$(sed -n 's,^.*/\([^/]*\.service\)$,\1,p' /proc/{process.Id}/cgroup 2>/dev/null | head -n 1)
            if [ -n "$unit" ] && [ "$(systemctl show -p MainPID -- "$unit")" = MainPID={process.Id} ]; then
                printf 'etcd-unit|%s\n' "$unit"
            fi
            """).ReplaceLineEndings("\n"),
        answer => answer.Value("etcd-unit"));

    private async Task RunAsync(string what, string script, CancellationToken cancellationToken)
        => (await Session.ChangeAsync(what, script.ReplaceLineEndings("\n"), 2 * Context.Settings.StopTimeout, cancellationToken))
            .ThrowIfFailed();
}
