using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Install;

/// <summary>One part of a member's installation on its host: what to inspect, what to change, and what counts as drift.</summary>
internal abstract class HostComponent
{
    /// <summary>All components, in the order in which they are installed.</summary>
    public static IReadOnlyList<HostComponent> All { get; } =
        [new KubeletComponent(), new FilesComponent(), new BackupTimerComponent(), new StaticPodComponent()];

    private static IReadOnlyList<HostComponent> Manifests { get; } = [new StaticPodComponent { SkipsFileCheck = true }];

    public abstract EtcdComponent Kind { get; }

    /// <summary>What installing only this component does, as one imperative sentence without a period.</summary>
    public abstract string Summary { get; }

    public abstract string ProgressText { get; }

    /// <summary>Whether a change can restart a running etcd or its kubelet.</summary>
    public virtual bool MayDisrupt => true;

    /// <summary>Returns the components that a complete installation has.</summary>
    public static IReadOnlyList<HostComponent> Of(PlanRequest request, ClusterContext context)
    {
        IReadOnlyList<HostComponent> components = request.OnlyManifests ? Manifests : All;
        return context.Guard?.KeepsBackupTimers == true ? [.. components.Where(one => one is not BackupTimerComponent)] : components;
    }

    /// <summary>Describes the changes that a host may need, for a plan.</summary>
    /// <param name="steps">The host's planned steps; null if the host has not been inspected.</param>
    public abstract IEnumerable<string> Describe(MemberTarget target, IEnumerable<EtcdPlanStep>? steps);

    /// <summary>Inspects a host for the given components, in one SSH round trip.</summary>
    /// <param name="known">An earlier response of the host. What it contains is not read again.</param>
    public static async Task<InstallFacts> ObserveAsync(
        HostSession session, MemberTarget target, IReadOnlyList<HostComponent> components, HostAnswer? known,
        CancellationToken cancellationToken)
    {
        InstallFacts facts = await InstallFacts.AtAsync(
            session, target, components.SelectMany(c => c.Queries(target)), TextPaths(target), cancellationToken, known);
        return components is [StaticPodComponent pod] ? await pod.WithGeneratedManifestAsync(session, facts, cancellationToken) : facts;
    }

    /// <summary>Returns the files whose differences a plan shows.</summary>
    public static string[] TextPaths(MemberTarget target)
        => [MemberItems.KubeadmConfigPath, MemberItems.ManifestPath, target.Kubelet.DropInPath, target.Kubelet.ConfigPath];

    /// <summary>Inspects a host for all components, in one SSH round trip.</summary>
    public static Task<InstallFacts> ObserveAsync(HostSession session, MemberTarget target, CancellationToken cancellationToken)
        => ObserveAsync(session, target, All, known: null, cancellationToken);

    public abstract IEnumerable<HostQuery> Queries(MemberTarget target);

    /// <summary>Returns the changes that <see cref="ApplyAsync"/> would make on an inspected host, without making them.</summary>
    /// <param name="staged">The member's files in the staging folder. Null if the files are not among the components.</param>
    /// <returns>One entry per installation item, including items that change nothing.</returns>
    /// <exception cref="EtcdHaException">The host does not meet the requirements, or has files that must not be replaced.</exception>
    public abstract IReadOnlyList<ItemChange> Decide(InstallFacts facts, StagedMemberPlan? staged, PlanNotes notes);

    /// <summary>Inspects the host again, and makes the changes that it needs.</summary>
    /// <returns>The result for the member; null if the component has no cmdlet of its own.</returns>
    public abstract Task<object?> ApplyAsync(
        HostSession session, MemberTarget target, ChangeTools tools, CancellationToken cancellationToken);

    /// <summary>Returns the differences between a host's current state and the state that <see cref="ApplyAsync"/> would produce.</summary>
    public abstract IEnumerable<EtcdDifference> Compare(MemberDifferences host);
}

/// <summary>Collects the facts and warnings that the components add to one host's plan.</summary>
internal sealed class PlanNotes(EtcdPlanHost host)
{
    public EtcdPlanHost Host { get; set; } = host;
    public List<string> Warnings { get; } = [];

    /// <summary>The settings that change in files whose text cannot be shown, as the lines of a diff, by path.</summary>
    public Dictionary<string, string> Diffs { get; } = [];
}
