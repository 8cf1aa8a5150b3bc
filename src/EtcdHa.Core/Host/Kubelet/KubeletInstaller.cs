using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>The desired kubelet settings for a host, and the changes that the host needs to match those settings.</summary>
/// <param name="Version">The version from <c>kubelet --version</c>; null if unknown.</param>
/// <param name="Changes">One entry for each file, directory and unit, including those that are already correct.</param>
internal sealed record KubeletDecision(KubeletSettings Settings, string? Version, UnitState Unit, IReadOnlyList<ItemChange> Changes);

/// <summary>
/// Configures a host's kubelet to run static pods without a control plane. The rest of this folder inspects the kubelet and the container
/// runtime, pulls images, and runs etcd's tools in containers.
/// </summary>
internal static class KubeletInstaller
{
    // The kubelet's version is unknown before the inspection, so these settings select the files of every version.
    private static readonly KubeletSettings EveryFile = new(EtcdKubeletGeneration.ConfigFile);

    /// <summary>
    /// Installs the drop-in and the configuration for the host's kubelet version and runtime. If anything changed, restarts the kubelet and
    /// waits until it runs with the new files. An existing KubeletConfiguration file is kept even if the new drop-in does not use it.
    /// </summary>
    /// <exception cref="EtcdHostException">The errors of <see cref="Query"/>, before any change. After the restart:
    /// <c>KubeletNotRunning</c>, with the kubelet's log, or <c>KubeletDropInOverridden</c> if the kubelet runs without the new
    /// configuration.</exception>
    public static async Task<EtcdKubeletService> InstallAsync(
        HostSession session, MemberTarget target, KubeletOptions options, ChangeTools tools, CancellationToken cancellationToken)
    {
        HostQuery<KubeletDecision> query = Query(target, options);
        HostAnswer answer = await tools.ObserveAsync(session, [query], cancellationToken);
        (KubeletSettings settings, string? version, UnitState unit, IReadOnlyList<ItemChange> changes) = answer.Of(query);
        foreach (string warning in settings.Warnings)
        {
            tools.Log.Warning($"{target.HostName}: {warning}");
        }

        EtcdStepResult[] results = await FilePlacement.PlaceAsync(session, changes, answer.State, tools, cancellationToken);
        if (changes.FirstOrDefault(c => c.Item is UnitItem && c.Change != EtcdChange.Unchanged) is { } restart)
        {
            tools.Log.Verbose($"{target.HostName}: restarting {restart.Path}: {restart.Reason}");
            await tools.ApplyAsync(
                [restart],
                async () =>
                {
                    bool lacksRuntime = answer.Of(KubeletFacts.Query).Runtimes.Count == 0;
                    unit = await RestartAsync(session, target, unit, lacksRuntime, tools, cancellationToken);
                    if (restart.Item is UnitItem { Argument.Length: > 0 }
                        && KubeletFiles.Arguments(options, settings).FirstOrDefault(a => !unit.Arguments.Contains(a)) is { } missing)
                    {
                        string dropIn = options.DropInPath;
                        throw new EtcdHostException(EtcdError.KubeletDropInOverridden, target.HostName, dropIn, missing)
                        {
                            Subject = target.Member,
                        };
                    }
                },
                cancellationToken);
        }

        if (unit.UnitFileState == "disabled")
        {
            tools.Log.Warning(
                $"{target.HostName}: {MemberItems.KubeletUnit} could not be enabled, so it will not start at boot.");
        }

        return new EtcdKubeletService
        {
            Topology = target.Topology,
            Member = target.Member,
            StagingPath = target.StagingPath,
            HostName = target.HostName,
            DropInPath = options.DropInPath,
            ConfigPath = settings.HasConfigFile ? options.ConfigPath : null,
            ManifestDirectory = options.ManifestDirectory,
            KubeletVersion = version,
            Generation = settings.Generation,
            ContainerRuntime = settings.Runtime,
            ContainerRuntimeEndpoint = settings.ContainerRuntimeEndpoint,
            CgroupDriver = settings.CgroupDriver,
            ActiveState = unit.ActiveState,
            Steps = results,
            Status = ChangeSummary.Of(results),
            Duration = session.Elapsed,
        };
    }

    /// <exception cref="EtcdHostException">The kubelet is unusable, or does not support <paramref name="options"/>. Thrown when the answer
    /// is parsed, not when the query is created.</exception>
    public static HostQuery<KubeletDecision> Query(MemberTarget target, KubeletOptions options)
    {
        return new("", Decide)
        {
            Files = KubeletCustomSettings.Files(options),
            Items = MemberItems.KubeletService(options, EveryFile),
            Needs = [KubeletFacts.Query],
        };

        KubeletDecision Decide(HostAnswer answer)
        {
            UnitState unit = answer.State.Units[MemberItems.KubeletUnit];
            KubeletFacts facts = answer.Of(KubeletFacts.Query);
            if (UnusableReason(unit, facts.Version) is { } id)
            {
                throw new EtcdHostException(id, target.HostName) { Subject = target.Member };
            }

            if (KubernetesNode.Refusal(target.HostName, target.Member, facts.Kubeconfig) is { } refusal)
            {
                throw refusal;
            }

            if (IsLeftAlone(target, unit, answer.State))
            {
                HostItem[] start = unit.IsRunning ? [] : [new UnitItem(MemberItems.KubeletUnit, [], "")];
                return new(new(EtcdKubeletGeneration.Auto), facts.Version, unit, ItemComparer.Compare(start, answer.State));
            }

            if (KubeletRequirements.Unmet(target, options, facts).Select(unmet => unmet.Error).FirstOrDefault() is { } error)
            {
                throw error;
            }

            KubeletSettings settings = KubeletSettingsResolver.Decide(
                target.HostName, options, facts.Version, target.Topology.KubernetesVersion, facts.Runtimes) with
            { Program = facts.Program ?? KubeletSettings.GuideProgram };
            List<string> warnings = [.. settings.Warnings];
            IReadOnlyList<ItemChange> changes = KubeletCustomSettings.Keep(
                ItemComparer.Compare(MemberItems.KubeletService(options, settings), answer.State), answer, options, settings, warnings);
            return new(settings with { Warnings = warnings }, facts.Version is { Length: > 0 } version ? version : null, unit, changes);
        }
    }

    /// <summary>Null if the kubelet can be configured.</summary>
    public static EtcdError? UnusableReason(UnitState unit, string? version) => unit.LoadState switch
    {
        "not-found" => EtcdError.KubeletServiceNotFound,
        "masked" => EtcdError.KubeletMasked,
        _ when version is null => EtcdError.KubeletBinaryNotFound,
        _ => null,
    };

    // A kubelet that was never configured restarts in a loop with kubeadm's --kubeconfig, so it can be running at any one moment.
    private static bool IsLeftAlone(MemberTarget target, UnitState unit, HostState state)
    {
        bool isUnmanaged = target.Topology.Unmanaged.HasFlag(EtcdUnmanagedFiles.Kubelet);
        bool isStandalone = unit.IsRunning && unit.Arguments.Count > 1
            && !unit.Arguments.Any(a => a.Contains("kubeconfig", StringComparison.Ordinal));
        bool hasLostConfig = unit.Arguments.Contains($"--config={target.Kubelet.ConfigPath}")
            && state.Paths.GetValueOrDefault(target.Kubelet.ConfigPath)?.Kind == PathKind.Absent;
        return isUnmanaged ? isStandalone || state.Paths[target.Kubelet.DropInPath].Kind == PathKind.File
            : isStandalone && target.Kept is not null && !hasLostConfig;
    }

    private static async Task<UnitState> RestartAsync(
        HostSession session, MemberTarget target, UnitState unit, bool lacksRuntime, ChangeTools tools, CancellationToken cancellationToken)
    {
        TimeSpan wait = tools.KubeletTimeout;
        TimeSpan limit = wait + TimeSpan.FromSeconds(30);
        string script = UnitRestart.Script(MemberItems.KubeletUnit, unit.UnitFileState == "enabled", tools.EtcdVerifiesKubelet);
        RemoteOutput restarted = await session.ChangeAsync("restart the kubelet", script, limit, cancellationToken);
        restarted.ThrowIfFailed();
        script = UnitRestart.WaitScript(MemberItems.KubeletUnit, wait, restarted.Answer, lacksRuntime);
        TimeSpan start = session.Elapsed;
        RemoteOutput output = await session.RunAsync("wait for the kubelet", script, limit, cancellationToken, repeatable: true);
        if (output.ExitCode == UnitRestart.NotRunning)
        {
            string journal = KubeletJournal.Excerpt(output.Text);
            string errorText = journal.Length > 0 ? journal : RemoteText.LastLines(restarted.ErrorOutput.Span);
            double waited = Math.Min(wait.TotalSeconds, Math.Ceiling((session.Elapsed - start).TotalSeconds));
            throw new EtcdHostException(EtcdError.KubeletNotRunning, target.HostName, waited, errorText)
            {
                Subject = target.Member,
            };
        }

        return StatScript.ReadUnitLine(output.ThrowIfFailed().Answer);
    }
}
