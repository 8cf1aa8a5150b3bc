using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Spec.Topology;

namespace EtcdHa.Core.Features.Install;

/// <summary>Puts a member's static pod manifest into the kubelet's folder.</summary>
internal static class StaticPodInstaller
{
    /// <summary>Checks the files etcd reads, then places the manifest, or has kubeadm write it. The kubelet starts etcd.</summary>
    /// <param name="expected">What is expected of the member's files; null: they are not checked.</param>
    /// <exception cref="EtcdHostException">
    /// <c>MemberFilesWrong</c>: the files on the host are not what etcd needs; nothing was changed. <c>DataDirectoryStale</c>,
    /// <c>DataDirectoryForeign</c>, <c>DataDirectoryInUse</c>: etcd would go on with data that is not the member's; nothing was changed.
    /// <c>KubeadmMissing</c>, <c>KubeadmConfigMissing</c>, <c>KubeadmFailed</c>: with <see cref="EtcdManifestGenerator.Kubeadm"/>.
    /// </exception>
    public static async Task<EtcdStaticPod> InstallAsync(
        HostSession session, MemberTarget target, ExpectedFiles? expected, EtcdManifestGenerator generator, StepTools tools,
        CancellationToken cancellationToken)
    {
        HostQuery<IReadOnlyList<CheckedFile>> check =
            expected is null ? new("", _ => []) : MemberFilesChecker.Query(target, expected, tools.Now);
        var kubelet = new HostQuery("") { Steps = [new UnitStep(MemberSteps.KubeletUnit, [], "")] };
        HostAnswer answer = await tools.ObserveAsync(session, [check, .. Queries(target), kubelet], cancellationToken);
        RefuseWrongFiles(target, answer.Of(check));
        foreach (string warning in Warnings(target, answer, kubeletIsConfigured: false))
        {
            tools.Log.Warning(warning);
        }

        (string? kubeadm, string manifest) = generator == EtcdManifestGenerator.Kubeadm
            ? await HostKubeadm.ManifestAsync(session, target, cancellationToken)
            : (null, EtcdManifest.Write(target.Topology, target.Member));
        IReadOnlyList<StepChange> changes =
            [.. Decide(target, answer, manifest).Where(c => c.Step is not MoveAsideStep || c.Change == EtcdChange.MovedAside)];
        await StaleData.MoveAsync(session, changes, tools, cancellationToken);
        StepChange[] files = [.. changes.Where(c => c.Step is not MoveAsideStep)];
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
            Path = MemberSteps.ManifestPath,
            Image = ManifestDifference.ImageOf(manifest) ?? "",
            Generator = generator,
            Steps = results,
            Status = ChangeSummary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <summary>What a host must be asked for <see cref="Decide"/> and <see cref="Warnings"/>.</summary>
    public static IReadOnlyList<HostQuery> Queries(MemberTarget target)
        =>
        [
            new HostQuery("") { Steps = MemberSteps.StaticPod(target.Topology, target.Member, "") }, ManifestFolder.Query,
            HostEtcd.ManifestQuery, DataDirectoryState.Query(target.Topology, target.Member),
        ];

    /// <summary>What starting the member changes. Pure.</summary>
    /// <param name="manifest">Null: the one that is written here.</param>
    /// <exception cref="EtcdHostException"><c>EtcdMemberStopped</c>, and those of <see cref="StaleData.Decide"/>.</exception>
    public static IReadOnlyList<StepChange> Decide(MemberTarget target, HostAnswer answer, string? manifest = null)
    {
        if (answer.Of(HostEtcd.StoppedQuery) is not null)
        {
            throw new EtcdHostException(EtcdError.EtcdMemberStopped, target.HostName, target.Member) { Subject = target.Member };
        }

        string desired = InitialClusterState.For(target.Topology, manifest ?? EtcdManifest.Write(target.Topology, target.Member));
        string kept = BootstrapFlags.Keep(target.Topology, desired, answer.Of(HostEtcd.ManifestQuery));
        string wanted = target.Settings.DisableBootstrap && InitialClusterState.IsNew(kept) ? desired : kept;
        return StaleData.Decide(
            target, StepComparer.Compare(MemberSteps.StaticPod(target.Topology, target.Member, wanted), answer.State), answer);
    }

    /// <param name="answer">Holds the kubelet's unit, too.</param>
    public static IEnumerable<string> Warnings(MemberTarget target, HostAnswer answer, bool kubeletIsConfigured)
    {
        if (!kubeletIsConfigured && !answer.State.Units[MemberSteps.KubeletUnit].IsRunning)
        {
            yield return $"{target.HostName}: the kubelet is not running; etcd starts once it is (Install-EtcdKubeletService).";
        }

        if (answer.Of(ManifestFolder.Query) is { Others: { Count: > 0 } others })
        {
            yield return $"{target.HostName}: the kubelet runs every file in the manifest folder, also {string.Join(", ", others)}.";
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
            throw new EtcdHostException(
                EtcdError.MemberFilesWrong, target.HostName, string.Join("; ", findings))
            { Subject = target.Member };
        }
    }
}
