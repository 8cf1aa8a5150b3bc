using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>The checks of the hosts that come before an installation.</summary>
internal static class InstallPreflight
{
    /// <summary>Returns the checks of Test-EtcdHost, for <see cref="ProcedurePlan.Preflight"/>.</summary>
    /// <param name="anyData">Whether the procedure replaces the hosts' data, so that any data is accepted.</param>
    /// <param name="known">The inspection of the hosts, if the procedure has one.</param>
    /// <param name="pullsImage">Whether the procedure pulls the etcd image itself, so that the hosts need not have it yet.</param>
    /// <returns>Null if there is nothing to check. Kubernetes nodes have passed kubeadm's checks, which leave out the DNS names.</returns>
    public static PhaseAction? Of(
        ClusterContext context, PlanRequest request, bool anyData, IReadOnlyList<InstallFacts>? known = null, bool pullsImage = false)
    {
        if (request.Members.Count == 0)
        {
            return null;
        }

        if (!request.OnlyManifests)
        {
            return token => CheckHostsAsync(context, request, anyData, known, pullsImage, token);
        }

        bool hasNames = request.Topology.Members.Any(member => member.DnsName is not null);
        return hasNames ? token => CheckNamesAsync(context, request, token) : null;
    }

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
        // Without the cast, null would be converted to an empty file.
        PlannedFile ca = new(KubeadmCertificates.CaCertificateFile, certificate is null ? (ReadOnlyMemory<byte>?)null : certificate);
        return context.OnHostsAsync(
            request.Members,
            async (member, session, token) =>
            {
                MemberTarget target = request.Target(member, session);
                HostItem[] items = [MemberItems.Certificate(request.Topology, member, ca, target.Access)];
                MemberFilesCopier.Decide(target, items, await session.ObserveAsync(items, token));
            },
            cancellationToken);
    }

    private static async Task CheckNamesAsync(ClusterContext context, PlanRequest request, CancellationToken cancellationToken)
    {
        PreflightHost[] hosts = await Task.WhenAll(request.Members.Select(async member =>
        {
            HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
            return new PreflightHost(member, session.HostName, request.Target(member).Expected(), session, null);
        }));
        CheckOptions options = await WithOtherHostsAsync(new(), context, request, cancellationToken);
        Report(context, await HostPreflight.RunNamesAsync(request.Topology, hosts, options, cancellationToken));
    }

    // The command has inspected all hosts by now, so one that is not connected is down.
    private static async Task<CheckOptions> WithOtherHostsAsync(
        CheckOptions options, ClusterContext context, PlanRequest request, CancellationToken cancellationToken)
    {
        List<(EtcdMember, HostSession)> peers = [];
        foreach (EtcdMember member in request.Topology.Members.ExceptBy(request.Members.Select(m => m.Name), m => m.Name))
        {
            if (context.Hosts.IsConnected(member) && !context.Hosts.IsForeign(member))
            {
                peers.Add((member, await context.Hosts.OpenAsync(member, cancellationToken)));
            }
        }

        return options with { Peers = peers, FormerMembers = request.FormerMembers };
    }

    private static async Task CheckHostsAsync(
        ClusterContext context, PlanRequest request, bool anyData, IReadOnlyList<InstallFacts>? known, bool pullsImage,
        CancellationToken cancellationToken)
    {
        context.Events.Progress(null, $"Checking the hosts of {string.Join(", ", request.Members)}");
        bool isReadOnly = context.Settings.IsDryRun;
        if (!isReadOnly)
        {
            await Task.WhenAll(request.Members.Select(member => RequireUnlockedAsync(context, member, cancellationToken)));
        }

        PreflightHost[] checkedHosts = await Task.WhenAll(request.Members.Select(m => PreflightHost.OpenAsync(
            m,
            ExpectedOn(m),
            context.Hosts.NameOf,
            member => context.Hosts.OpenAsync(member, cancellationToken))));
        ExpectedFiles ExpectedOn(EtcdMember member)
        {
            ExpectedFiles staged = new MemberTarget(request.Topology, member, "", request.StagingPath).Expected();
            return request.WithFurtherCas.Contains(member.Name) ? staged with { CaSha256 = null } : staged;
        }

        CheckOptions options = await WithOtherHostsAsync(
            new(StaleData: request.Settings.StaleData, SkipsExactMeasurements: true) { IsReadOnly = isReadOnly },
            context, request, cancellationToken);
        Task<IReadOnlyList<EtcdHostCheck>> CheckAsync() => HostPreflight.RunAsync(
            request.Topology,
            [
                .. checkedHosts.Select(
                    host => host with { Known = known?.First(f => f.Member.Name == host.Member.Name).Answer, Route = context.Route }),
            ],
            options,
            context.Clock,
            text => context.Events.Progress(null, text),
            cancellationToken);
        IReadOnlyList<EtcdHostCheck> rows = await CheckAsync();

        // A command that was killed during these checks leaves its listeners on etcd's ports. They must not block the resumed command.
        bool[] stopped = await Task.WhenAll(rows.Where(r => r is { Check: EtcdHostCheckKind.Port, Severity: EtcdCheckSeverity.Error })
            .Select(row => StopLeftoverListenerAsync(context, row, cancellationToken)));
        if (stopped.Contains(true))
        {
            rows = await CheckAsync();
        }

        rows = [.. rows.Where(r => !anyData || r.Check != EtcdHostCheckKind.DataDirectory)];
        rows = [.. rows.Where(r => !pullsImage || r.Check != EtcdHostCheckKind.Image)];

        // A recovery brings the cluster back even if this computer cannot verify that, or if the topology lacks a source address.
        rows = [.. rows.Select(r => anyData && r.Severity == EtcdCheckSeverity.Error
            && r is { Check: EtcdHostCheckKind.Route } or { Check: EtcdHostCheckKind.Address, Target.Length: > 0 }
            ? r with { Severity = EtcdCheckSeverity.Warning }
            : r)];

        // A stopped kubelet is expected on a host without etcd: an interrupted installation may have configured it without starting it.
        string[] unstarted = [.. (known ?? []).Where(facts => facts.Etcd.IsEmpty).Select(facts => facts.Member.Name)];
        rows = [.. rows.Where(
            r => r is not { Check: EtcdHostCheckKind.Kubelet, IsFixedByInstall: true } || !unstarted.Contains(r.Member.Name))];

        // The plan has already warned about a kubelet of another version.
        rows = [.. rows.Where(r => known is null
            || r is not { Check: EtcdHostCheckKind.KubeletVersion, Severity: EtcdCheckSeverity.Warning, Value: not null })];

        // A command that keeps a host's manifest also keeps its certificates, and the installation checks that etcd can use them.
        rows = [.. rows.Where(r => r.Check is not (EtcdHostCheckKind.Certificates or EtcdHostCheckKind.Manifest)
            || r.Severity == EtcdCheckSeverity.Error || !request.Kept.ContainsKey(r.Member.Name))];

        Report(context, rows);

        // An operation that replaces data is a recovery. A recovery continues with a warning if the hosts cannot copy backups.
        if (!anyData && !isReadOnly)
        {
            await new BackupSchedule(context).CheckCopyAsync(request.Members, request.Topology.BackupSchedule?.Copy, cancellationToken);
        }
    }

    private static void Report(ClusterContext context, IReadOnlyList<EtcdHostCheck> rows)
    {
        // Problems that the installation fixes need no warning, because the plan shows those fixes.
        foreach (Message warning in Warnings(rows.Where(r => r.Severity == EtcdCheckSeverity.Warning && !r.IsFixedByInstall)))
        {
            context.Events.Warning(warning);
        }

        EtcdHostCheck[] errors = [.. rows.Where(r => r.Severity == EtcdCheckSeverity.Error)];
        foreach (IGrouping<string, EtcdHostCheck> host in errors.GroupBy(r => r.HostName))
        {
            EtcdMember member = host.First().Member;
            string why = string.Join("; ", host.Select(Text));
            var error = new EtcdHostException(EtcdError.PreflightFailed, host.Key, why) { Subject = member };
            error.Advice = Message.Join(host.Select(row => row.Advice).Distinct().Append(error.Advice));
            context.Events.HostFailed(member, error);
        }
    }

    /// <summary>Returns one warning for each problem, which names all hosts that have it.</summary>
    internal static IEnumerable<Message> Warnings(IEnumerable<EtcdHostCheck> rows)
    {
        foreach (IGrouping<string, EtcdHostCheck> same in rows.GroupBy(CauseOf))
        {
            // The longest time and the least free space are the worst.
            EtcdHostCheck worst = same.MaxBy(row => row.Value is TimeSpan time ? time.Duration().Ticks : -(row.Value as long?))!;
            string where = same.All(row => row.Finding == worst.Finding) ? "" : $" (measured on {worst.HostName})";
            yield return $"{string.Join(", ", same.Select(row => row.HostName).Distinct())}: {Text(worst)}{where}. " + worst.Advice;
        }

        // A measurement gives other numbers on each host.
        static string CauseOf(EtcdHostCheck row) => row.Value is TimeSpan or long
            ? string.Concat($"{Text(row)}. {row.Remedy}".Where(c => !char.IsAsciiDigit(c) && c != '.'))
            : $"{Text(row)}. {row.Remedy}";
    }

    // Returns false if the process that holds the port is not a temporary listener.
    private static async Task<bool> StopLeftoverListenerAsync(
        ClusterContext context, EtcdHostCheck portCheck, CancellationToken cancellationToken)
    {
        if (context.Settings.IsDryRun || portCheck.Value is not { } processId)
        {
            return false;
        }

        HostSession session = await context.Hosts.OpenAsync(portCheck.Member, cancellationToken);
        return await session.QueryAsync(TemporaryListener.StopLeftover((int)processId), cancellationToken);
    }

    // The checks listen on etcd's ports, which would disturb another command that is starting etcd.
    private static async Task RequireUnlockedAsync(ClusterContext context, EtcdMember member, CancellationToken cancellationToken)
    {
        HostSession session = await context.Hosts.OpenAsync(member, cancellationToken);
        if (await session.QueryAsync(HostRuns.Holder, cancellationToken) is { } holder)
        {
            throw RunText.Locked(holder);
        }
    }

    private static string Text(EtcdHostCheck row)
    {
        bool isNamed = row.Target.Length == 0 || row.Finding.Contains(row.Target, StringComparison.Ordinal);
        return $"{row.Check}{(isNamed ? "" : " " + row.Target)}: {row.Finding}";
    }
}
