using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// Runs the installation as one phase of another procedure, such as a restore. The exact steps depend on the earlier phases, so the outer
/// plan lists every change that the installation may make.
/// </summary>
internal static class InstallPhase
{
    /// <summary>Returns every change that <see cref="InstallProcedure.OnHosts"/> may make on the hosts of these members.</summary>
    /// <param name="effect">What the manifest does to etcd, such as <c>start etcd</c>.</param>
    public static EtcdPhaseChange[] Changes(EtcdTopology topology, IReadOnlyList<EtcdMember> members, string effect) =>
    [
        .. KubeletChanges(topology, members),
        .. FileChanges(topology, members),
        .. Change.On(topology.BackupSchedule is null ? [] : members, $"install {BackupUnits.TimerPath}"),
        .. ManifestChanges(topology, members, effect),
    ];

    public static IEnumerable<EtcdPhaseChange> KubeletChanges(EtcdTopology topology, IReadOnlyList<EtcdMember> members)
        => from member in members
           let kubelet = KubeletOptions.Of(topology, member)
           select new EtcdPhaseChange(
               member.Name, $"if they differ, write {kubelet.DropInPath} and {kubelet.ConfigPath}, and restart the kubelet");

    public static EtcdPhaseChange[] FileChanges(EtcdTopology topology, IReadOnlyList<EtcdMember> members) =>
    [
        .. Change.On(
            members, $"if they differ, write {MemberSteps.KubeadmConfigPath} and the certificates in {topology.CertificatesDirectory}"),
        .. Change.On(members.Where(topology.HoldsCaKey), "copy the CA's private key to this host (caKeyHost)"),
    ];

    /// <param name="effect">As in <see cref="Changes"/>.</param>
    public static EtcdPhaseChange[] ManifestChanges(EtcdTopology topology, IReadOnlyList<EtcdMember> members, string effect)
        => Change.On(members, $"write {MemberSteps.ManifestPath} with {EtcdImage.For(topology)}, and {effect}");

    /// <summary>
    /// Returns a phase that runs the Test-EtcdHost checks. The checks write temporary files and listen on etcd's ports, so they cannot be a
    /// precondition: preconditions run without a lock and under -WhatIf.
    /// </summary>
    /// <param name="anyData">Whether to ignore the owner of the data on the hosts, because all of that data will be replaced.</param>
    /// <param name="known">The host facts, if the installation follows immediately; null if other phases run first.</param>
    public static Phase Preflight(ClusterContext context, PlanRequest request, bool anyData, IReadOnlyList<MemberFacts>? known = null)
        => new("preflight", $"Run the checks of Test-EtcdHost on {string.Join(", ", request.Members)}")
        {
            Verify = request.Members.Count == 0 ? null : token => CheckHostsAsync(context, request, anyData, known, token),
        };

    /// <summary>
    /// Rejects a host that has a different CA. Without this check, the installation would fail only after earlier phases had changed the
    /// cluster.
    /// </summary>
    public static Task RequireSameCaAsync(ClusterContext context, PlanRequest request, CancellationToken cancellationToken)
    {
        StagingFolder folder = context.Staging;
        StagedFile ca = new(KubeadmCertificates.CaCertificateFile, folder.Files.Read(folder.CaCertificatePath));
        HostStep[] steps = [.. MemberSteps.RootFiles(request.Topology.CertificatesDirectory, [ca])];
        return context.OnHostsAsync(
            request.Members,
            async (member, session, token)
                => MemberFilesCopier.Decide(request.Target(member, session), steps, await session.ObserveAsync(steps, token)),
            cancellationToken);
    }

    /// <summary>
    /// Runs the phases of <see cref="InstallProcedure"/> inside a phase of another procedure, which holds the locks. Reports each host that
    /// fails.
    /// </summary>
    /// <returns>The record of the run; null if planning failed for a host.</returns>
    public static async Task<EtcdRun?> RunAsync(
        ClusterContext context, PlanRequest request, InstallOptions options, CancellationToken cancellationToken)
    {
        var failures = new HostFailures(context.Events);
        await using var install = new InstallProcedure(context.With(failures.Events), request) { Options = options };
        try
        {
            IReadOnlyList<Phase> phases = (await install.PlanAsync(cancellationToken)).Phases;
            foreach (PhaseStep precondition in phases.SelectMany(phase => phase.Preconditions))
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
            // Each failed host has already been reported.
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
        IReadOnlyList<EtcdHostCheck> rows = await HostPreflight.RunAsync(
            request.Topology,
            [.. checkedHosts.Select(host => host with { Known = known?.First(l => l.Member.Name == host.Member.Name).Answer })],
            new PreflightOptions(StaleData: request.Settings.StaleData, SkipsExactMeasurements: true),
            context.Clock,
            text => context.Events.Progress(null, text),
            cancellationToken);
        rows = [.. rows.Where(r => !anyData || r.Check != EtcdHostCheckKind.DataDirectory)];

        // An interrupted first install may have configured a kubelet without starting it. The next phase starts it.
        string[] unstarted = [.. (known ?? []).Where(facts => facts.Etcd.IsEmpty).Select(facts => facts.Member.Name)];
        rows = [.. rows.Where(r => r is not { Check: EtcdHostCheckKind.Kubelet, IsFixedByInstall: true } || !unstarted.Contains(r.Member.Name))];

        // Skip warnings that the installation fixes: the plan already showed them as steps.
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
    }

    private static string Text(EtcdHostCheck row)
    {
        bool isNamed = row.Target.Length == 0 || row.Finding.Contains(row.Target, StringComparison.Ordinal);
        return $"{row.Check}{(isNamed ? "" : " " + row.Target)}: {row.Finding}";
    }
}
