using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Installs etcd as part of a larger operation, such as a restore. The plan of the larger operation lists every change that the
/// installation might make, because the exact changes are not known when that plan is created.
/// </summary>
internal static class InstallPhase
{
    /// <summary>
    /// Returns plan entries for all changes that installing etcd may make on the hosts of the given members. See
    /// <see cref="InstallProcedure.OnHosts"/>.
    /// </summary>
    /// <param name="effect">The text that describes the effect of writing the manifest, such as <c>start etcd</c>.</param>
    public static EtcdPhaseChange[] Changes(EtcdTopology topology, IReadOnlyList<EtcdMember> members, string effect) =>
    [
        .. KubeletChanges(topology, members),
        .. FileChanges(topology, members),
        .. Change.On(
            topology.BackupSchedule is null ? [] : members,
            $"install {BackupUnits.TimerPath}{BackupCopy.Describe(topology.BackupSchedule?.Copy)}"),
        .. ManifestChanges(topology, members, effect),
    ];

    public static IEnumerable<EtcdPhaseChange> KubeletChanges(EtcdTopology topology, IReadOnlyList<EtcdMember> members)
        => from member in members
           let kubelet = KubeletOptions.Of(topology, member)
           select new EtcdPhaseChange(
               member.Name,
               $"write {kubelet.DropInPath} and {kubelet.ConfigPath} and restart the kubelet, unless the files are up to date");

    public static EtcdPhaseChange[] FileChanges(EtcdTopology topology, IReadOnlyList<EtcdMember> members) =>
    [
        .. Change.On(
            members,
            $"write {MemberSteps.KubeadmConfigPath} and the certificates in {topology.CertificatesDirectory}, unless they are up to date"),
        .. Change.On(members.Where(topology.HoldsCaKey), "copy the CA's private key to this host, which is the topology's caKeyHost"),
    ];

    /// <summary>Returns the plan entries for writing the etcd manifest on the hosts of the given members.</summary>
    /// <param name="effect">The text that the plan shows as the effect of the new manifest, such as <c>start etcd</c>.</param>
    public static EtcdPhaseChange[] ManifestChanges(EtcdTopology topology, IReadOnlyList<EtcdMember> members, string effect)
        => Change.On(members, $"write {MemberSteps.ManifestPath} with {EtcdImage.For(topology)}, and {effect}");

    /// <summary>
    /// Returns a plan step that runs the checks of Test-EtcdHost. The checks write temporary files and listen on etcd's ports, so they must
    /// not run with -WhatIf or before the hosts are locked. Running the checks as a plan step guarantees both conditions.
    /// </summary>
    /// <param name="anyData">Whether the checks accept existing etcd data from any member or cluster. Pass true if the calling operation
    /// replaces the data.</param>
    /// <param name="known">The state of the hosts when the plan was created. Pass null if the calling operation changes the hosts before it
    /// installs etcd, because that state is then out of date.</param>
    public static Phase Preflight(ClusterContext context, PlanRequest request, bool anyData, IReadOnlyList<MemberFacts>? known = null)
        => new("preflight", $"Run the checks of Test-EtcdHost on {string.Join(", ", request.Members)}")
        {
            Verify = request.Members.Count == 0 ? null : token => CheckHostsAsync(context, request, anyData, known, token),
        };

    /// <summary>
    /// Rejects a host whose etcd CA certificate differs from the one in the staging folder. Without this early check, the installation
    /// would fail only after the cluster had already been changed.
    /// </summary>
    public static Task RequireSameCaAsync(ClusterContext context, PlanRequest request, CancellationToken cancellationToken)
        => RequireSameCaAsync(context, request, context.Staging.Files.Read(context.Staging.CaCertificatePath), cancellationToken);

    /// <summary>Rejects a host whose etcd CA certificate differs from the given one.</summary>
    /// <param name="certificate">The content of the CA file; null for a CA that has not been created yet.</param>
    public static Task RequireSameCaAsync(
        ClusterContext context, PlanRequest request, byte[]? certificate, CancellationToken cancellationToken)
    {
        PlannedFile ca = new(KubeadmCertificates.CaCertificateFile, certificate);
        return context.OnHostsAsync(
            request.Members,
            async (member, session, token) =>
            {
                MemberTarget target = request.Target(member, session);
                HostStep[] steps = [MemberSteps.Certificate(request.Topology, member, ca, target.Access)];
                MemberFilesCopier.Decide(target, steps, await session.ObserveAsync(steps, token));
            },
            cancellationToken);
    }

    /// <summary>
    /// Runs a complete installation (<see cref="InstallProcedure"/>) as part of another operation, such as an upgrade. The caller must have
    /// locked the hosts. Reports each host that fails.
    /// </summary>
    /// <returns>The steps of the installation and their outcomes; null if planning failed for a host.</returns>
    public static async Task<EtcdRun?> RunAsync(
        ClusterContext context, PlanRequest request, InstallOptions options, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(context.Events);
        await using var install = new InstallProcedure(context.With(failures.Events), request) { Options = options };
        try
        {
            IReadOnlyList<Phase> phases = (await install.PlanAsync(cancellationToken)).Phases;
            foreach (PhaseAction precondition in phases.SelectMany(phase => phase.Preconditions))
            {
                await precondition(cancellationToken);
            }

            foreach (Phase phase in phases)
            {
                int before = failures.Count;
                await (phase.Pending.Count > 0 ? phase.Apply! : phase.Verify!)(cancellationToken);
                if (failures.Count > before && !phase.ContinuesWithoutFailedHosts)
                {
                    break;
                }
            }
        }
        catch (HostsFailedException)
        {
            // Ignore this exception. It only says that some hosts failed, and each host's own error has already been reported.
        }

        return install.Result;
    }

    private static async Task CheckHostsAsync(
        ClusterContext context, PlanRequest request, bool anyData, IReadOnlyList<MemberFacts>? known, CancellationToken cancellationToken)
    {
        PreflightHost[] checkedHosts = await Task.WhenAll(request.Members.Select(m => PreflightHost.OpenAsync(
            m,
            new MemberTarget(request.Topology, m, "", request.StagingPath).Expected(),
            context.Hosts.NameOf,
            member => context.Hosts.OpenAsync(member, cancellationToken))));
        Task<IReadOnlyList<EtcdHostCheck>> CheckAsync() => HostPreflight.RunAsync(
            request.Topology,
            [.. checkedHosts.Select(host => host with { Known = known?.First(l => l.Member.Name == host.Member.Name).Answer })],
            new PreflightOptions(StaleData: request.Settings.StaleData, SkipsExactMeasurements: true),
            context.Clock,
            text => context.Events.Progress(null, text),
            cancellationToken);
        IReadOnlyList<EtcdHostCheck> rows = await CheckAsync();

        // A command that was killed during these checks leaves its listeners on etcd's ports. They must not block the resumed command.
        bool[] stopped = await Task.WhenAll(rows.Where(r => r is { Check: EtcdHostCheckKind.Port, Severity: EtcdCheckSeverity.Error })
            .Select(async row => row.Value is { } process && await (await context.Hosts.OpenAsync(row.Member, cancellationToken))
                .QueryAsync(TemporaryListener.StopLeftover((int)process), cancellationToken)));
        rows = stopped.Contains(true) ? await CheckAsync() : rows;
        rows = [.. rows.Where(r => !anyData || r.Check != EtcdHostCheckKind.DataDirectory)];

        // Do not report a stopped kubelet on a host where etcd is not installed yet. An interrupted installation may have configured the
        // kubelet without starting it, and this installation will start it.
        string[] unstarted = [.. (known ?? []).Where(facts => facts.Etcd.IsEmpty).Select(facts => facts.Member.Name)];
        rows = [.. rows.Where(
            r => r is not { Check: EtcdHostCheckKind.Kubelet, IsFixedByInstall: true } || !unstarted.Contains(r.Member.Name))];

        // A command that keeps a host's manifest also keeps its certificates, and the installation checks that etcd can use them.
        rows = [.. rows.Where(r => r.Check is not (EtcdHostCheckKind.Certificates or EtcdHostCheckKind.Manifest)
            || r.Severity == EtcdCheckSeverity.Error || !request.Kept.ContainsKey(r.Member.Name))];

        // Show the warnings of the preflight checks. Skip the warnings about problems that the installation will fix, because the plan
        // already shows those fixes.
        foreach (EtcdHostCheck row in rows.Where(r => r.Severity == EtcdCheckSeverity.Warning && !r.IsFixedByInstall))
        {
            context.Events.Warning($"{row.HostName}: {Text(row)}. {row.Remedy}");
        }

        EtcdHostCheck[] errors = [.. rows.Where(r => r.Severity == EtcdCheckSeverity.Error)];
        foreach (IGrouping<string, EtcdHostCheck> host in errors.GroupBy(r => r.HostName))
        {
            EtcdMember member = host.First().Member;
            string why = string.Join("; ", host.Select(Text));
            context.Events.HostFailed(member, new EtcdHostException(EtcdError.PreflightFailed, host.Key, why) { Subject = member });
        }

        // An operation that replaces data is a recovery. A recovery continues with a warning if the hosts cannot copy backups.
        if (!anyData)
        {
            await new BackupSchedule(context).CheckCopyAsync(request.Members, request.Topology.BackupSchedule?.Copy, cancellationToken);
        }
    }

    private static string Text(EtcdHostCheck row)
    {
        bool isNamed = row.Target.Length == 0 || row.Finding.Contains(row.Target, StringComparison.Ordinal);
        return $"{row.Check}{(isNamed ? "" : " " + row.Target)}: {row.Finding}";
    }
}
