using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>Installs a member's static pod manifest in the kubelet's manifest folder.</summary>
internal static class StaticPodInstaller
{
    /// <summary>Checks the files that etcd needs on the host, and installs the manifest.</summary>
    /// <param name="expected">Null to skip the check of the files.</param>
    /// <exception cref="EtcdHostException">With the host unchanged: <c>MemberFilesInvalid</c>, or, if etcd would start with data that is
    /// not this member's, <c>DataDirectoryStale</c>, <c>DataDirectoryNotAdoptable</c> or <c>DataDirectoryInUse</c>. With
    /// <see cref="EtcdManifestGenerator.Kubeadm"/> also <c>KubeadmNotFound</c>, <c>KubeadmConfigMissing</c> or
    /// <c>KubeadmFailed</c>.</exception>
    public static async Task<EtcdStaticPod> InstallAsync(
        HostSession session, MemberTarget target, ExpectedFiles? expected, EtcdManifestGenerator generator, ChangeTools tools,
        CancellationToken cancellationToken)
    {
        HostAnswer answer = await tools.ObserveAsync(session, QueriesWithChecks(target, expected, tools.Now), cancellationToken);
        if (expected is not null)
        {
            RefuseWrongFiles(target, answer.Of(MemberFilesChecker.Query(target, expected, tools.Now)));
        }

        foreach (string warning in Warnings(target, answer, kubeletIsConfigured: false))
        {
            tools.Log.Warning(warning);
        }

        string? kubeadm = null;
        string? manifest = null;
        if (generator == EtcdManifestGenerator.Kubeadm)
        {
            (kubeadm, manifest) = await HostKubeadm.ManifestAsync(session, target, cancellationToken);
            manifest = EtcdManifest.Customize(target.Topology, target.Member, manifest);
        }

        IReadOnlyList<ItemChange> changes =
            [.. Decide(target, answer, manifest).Where(c => c.Item is not MoveAsideItem || c.Change == EtcdChange.MovedAside)];
        await StaleData.MoveAsync(session, changes, tools, cancellationToken);
        ItemChange[] files = [.. changes.Where(c => c.Item is not MoveAsideItem)];
        EtcdStepResult[] results =
        [
            .. changes.Except(files).Select(c => c.ToResult()),
            .. await FilePlacement.PlaceAsync(session, files, answer.State, tools, cancellationToken),
        ];
        if (kubeadm is not null)
        {
            results[^1] = results[^1] with { Reason = $"kubeadm {kubeadm} init phase etcd local" };
        }

        return new EtcdStaticPod
        {
            Topology = target.Topology,
            Member = target.Member,
            StagingPath = target.StagingPath,
            HostName = target.HostName,
            Path = MemberItems.ManifestPath,
            Image = ManifestDifference.ImageOf(manifest ?? target.Manifest) ?? "",
            Generator = generator,
            Steps = results,
            Status = ChangeSummary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <summary>Returns the queries whose results <see cref="Decide"/> and <see cref="Warnings"/> read.</summary>
    public static IReadOnlyList<HostQuery> Queries(MemberTarget target)
        =>
        [
            new HostQuery("") { Items = MemberItems.StaticPod(target.Topology, target.Member, "", target.Access) },
            ManifestFolder.Query, HostEtcd.ManifestQuery, DataDirectoryState.Query(target.Topology, target.Member),
        ];

    /// <summary>Returns all queries of <see cref="InstallAsync"/>: also those for the member's files and the kubelet.</summary>
    public static IEnumerable<HostQuery> QueriesWithChecks(MemberTarget target, ExpectedFiles? expected, DateTimeOffset now) =>
    [
        .. expected is null ? [] : new[] { MemberFilesChecker.Query(target, expected, now) },
        .. Queries(target),
        new("") { Items = [new UnitItem(MemberItems.KubeletUnit, [], "")] },
    ];

    /// <summary>Returns the changes that must be made on a member's host before the kubelet can start etcd.</summary>
    /// <param name="manifest">The manifest to install. If null, EtcdHa generates the manifest.</param>
    /// <exception cref="EtcdHostException"><c>MemberStopped</c>, <c>MemberNotInstalled</c>, <c>ManifestNotEditable</c>,
    /// <c>EtcdSettingRejected</c>, and the errors of <see cref="StaleData.Decide"/>.</exception>
    public static IReadOnlyList<ItemChange> Decide(MemberTarget target, HostAnswer answer, string? manifest = null)
    {
        if (answer.Of(HostEtcd.StoppedQuery) is not null)
        {
            throw new EtcdHostException(EtcdError.MemberStopped, target.HostName, target.Member) { Subject = target.Member };
        }

        string? found = answer.Of(HostEtcd.ManifestQuery);
        target = target with { Kept = CurrentManifest(target, found) };
        string desired = manifest ?? target.Manifest;
        if (target.Kept is null)
        {
            desired = WithBootstrapFlags(target, desired, found);
        }

        if (!target.IsRecovery && RestartRule.SettingRefusal(target.Member, desired, found ?? target.Kept?.Text) is { } refusal)
        {
            throw refusal;
        }

        RefuseOtherUser(target, found, answer.State.Paths[target.Topology.DataDir]);
        return StaleData.Decide(
            target, ItemComparer.Compare(MemberItems.StaticPod(target.Topology, target.Member, desired, target.Access), answer.State),
            answer);
    }

    /// <param name="answer">Must include the state of the kubelet's systemd unit.</param>
    public static IEnumerable<string> Warnings(MemberTarget target, HostAnswer answer, bool kubeletIsConfigured)
    {
        if (!kubeletIsConfigured && !answer.State.Units[MemberItems.KubeletUnit].IsRunning)
        {
            yield return $"{target.HostName}: the kubelet is not running, so etcd cannot start yet. "
                + "Run Install-EtcdKubeletService.";
        }

        if (target is { Kept: null, OmittedFlags: [_, ..] omitted })
        {
            yield return $"{target.HostName}: the new manifest lacks the topology's {string.Join(", ", omitted)}, because etcd would exit. "
                + "Afterwards, correct the topology, and run Install-EtcdCluster.";
        }

        bool isNew = target.Kept is null && answer.Of(HostEtcd.ManifestQuery) is null;
        if (isNew && SecretVariables.HiddenIn(target.Topology.For(target.Member) with { Members = [] }) is [_, ..] hidden)
        {
            yield return $"{target.HostName}: the new manifest lacks the variable {string.Join(", ", hidden)}, whose value is not in the "
                + "topology. Replace (redacted) with the value, and run Install-EtcdCluster.";
        }

        if (answer.Of(ManifestFolder.Query)?.Others.Except(HostKind.Of(target.Topology).OwnManifests).ToArray() is [_, ..] others)
        {
            yield return $"{target.HostName}: the kubelet runs every file in the manifest folder, including {string.Join(", ", others)}.";
        }
    }

    // kubeadm or the operator may have written the manifest since the plan, even while the earlier members restarted.
    private static KeptManifest? CurrentManifest(MemberTarget target, string? found)
    {
        if (target.Kept is not { } planned || found == planned.Text)
        {
            return target.Kept;
        }

        KeptManifest? current = found is null ? null : planned with { Text = found };
        if (current?.Edit(target.Topology, target.Member) is not null)
        {
            return current;
        }

        // A repair or a restore has moved the manifest aside itself, and replaces one that would not work.
        if (planned.Change == ManifestChange.Identity)
        {
            return planned;
        }

        EtcdError error = found is null ? EtcdError.MemberNotInstalled : EtcdError.ManifestNotEditable;
        throw new EtcdHostException(error, target.HostName, target.Member, MemberItems.ManifestPath) { Subject = target.Member };
    }

    private static string WithBootstrapFlags(MemberTarget target, string desired, string? found)
    {
        EtcdTopology topology = target.Topology;
        bool staysNew = topology.KeepBootstrap && found is not null && InitialClusterState.IsNew(found);
        desired = staysNew ? InitialClusterState.AsNew(desired) : InitialClusterState.For(topology, desired);
        string manifest = BootstrapFlags.Keep(topology, desired, found);
        if (!target.Settings.DisableBootstrap || topology.ClusterId is null)
        {
            return manifest;
        }

        return new KeptManifest(manifest, ManifestChange.Bootstrap).Edit(topology, target.Member) ?? manifest;
    }

    // The data would have to change its owner between the stop of the old pod and the start of the new one.
    private static void RefuseOtherUser(MemberTarget target, string? found, PathState data)
    {
        AccessPolicy access = target.Access with { Needs = MemberItems.Write };
        bool isInaccessible = data.Ids is { } owner && !access.CanUse(owner, data.Mode);
        if (isInaccessible && EtcdPod.Parse(found) is { } pod && pod.User != access.Etcd)
        {
            string directory = target.Topology.DataDir;
            throw new EtcdHostException(
                EtcdError.EtcdUserChanged, target.HostName, access.Etcd, directory, data.Owner, PosixShell.Word(directory))
            {
                Subject = target.Member,
            };
        }
    }

    private static void RefuseWrongFiles(MemberTarget target, IEnumerable<CheckedFile> files)
    {
        string[] findings =
        [
            .. files.Select(f => f.Row).Where(r => r is { IsExpected: true, Passed: false })
                .SelectMany(r => r.Findings, (row, finding) => (row.Path, Finding: finding))
                .GroupBy(f => f.Finding, f => f.Path, (finding, paths) => $"{finding}: {string.Join(", ", paths)}"),
        ];
        if (findings.Length > 0)
        {
            throw new EtcdHostException(EtcdError.MemberFilesInvalid, target.HostName, string.Join("; ", findings))
            {
                Subject = target.Member,
            };
        }
    }
}
