using System.Globalization;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// Makes an API server store restored objects in its current format. Like Kubernetes' storage version migrator, it sends a patch that has
/// only the resource version, so no content leaves the API server and no concurrent change is lost.
/// </summary>
internal sealed class ObjectRewriter(
    ClusterContext context, ClusterObjects cluster, ApiServerClient apiServers, StorageFormats formats, IReadOnlyList<StoredObject> objects)
{
    // A webhook without a backend makes every request for its type wait for a timeout.
    private const int MaxFailuresOfType = 3;
    private const int NamesInCommand = 5;

    private readonly HashSet<ObjectKey> _done = [];
    private string? _firstProblem;

    /// <summary>Returns the objects that get the snapshot's value, or that still have it from an earlier run.</summary>
    public static IEnumerable<StoredObject> WithSavedValue(ObjectPlan plan) => plan.Creations.Select(item => item.Saved).Concat(
        plan.Selected.Where(item => plan.Present.GetValueOrDefault(item.Key)?.Entry.Value == item.Entry.Value));

    /// <summary>An object that cannot be rewritten is left to <see cref="Warning"/>.</summary>
    /// <exception cref="EtcdClusterException"><c>KeyListFailed</c>.</exception>
    public async Task RewriteAsync(Func<ObjectKey, bool> isRestored, CancellationToken cancellationToken)
    {
        foreach (IEnumerable<StoredObject> type in objects.Where(item => isRestored(item.Key)).GroupBy(item => item.Key.ResourceType))
        {
            int failures = 0;
            foreach (StoredObject item in type.TakeWhile(_ => failures < MaxFailuresOfType))
            {
                context.Events.Progress(null, $"Rewriting {item}");
                if (await RewriteAsync(item, cancellationToken) is { } problem)
                {
                    failures++;
                    _firstProblem ??= problem;
                }
                else
                {
                    _done.Add(item.Key);
                }
            }
        }
    }

    /// <summary>Names the restored objects that were not rewritten, with the commands that do so; null if there are none.</summary>
    public Message? Warning(Func<ObjectKey, bool> isRestored)
    {
        StoredObject[] left = [.. objects.Where(item => isRestored(item.Key) && !_done.Contains(item.Key))];
        if (left.Length == 0)
        {
            return null;
        }

        IEnumerable<string> commands =
            from item in left
            group PosixShell.Word(item.Key.Name) by (Type: formats.TypeOf(item), item.Key.Namespace) into same
            let space = same.Key.Namespace.Length == 0 ? "" : $"-n {PosixShell.Word(same.Key.Namespace)} "
            from names in same.Chunk(NamesInCommand)
            select $"{ShellSteps.Kubectl} patch --type merge -p {{}} {space}-- "
                + $"{PosixShell.Word(Kubectl.ExactType(same.Key.Type))} {string.Join(' ', names)}";
        return ShellSteps.Step(
            Effect.ChangesObjects,
            "These objects were not rewritten, and may still have an old encryption key or storage version:\n"
                + ObjectText.Problems(left.Select(item => (StorageFormats.Describe(item), (ObjectKey?)item.Key)))
                + (_firstProblem is null ? "" : $"\nCause: {_firstProblem}")
                + "\nDo not remove that key or version until this has succeeded on a control plane host:",
            commands);
    }

    private async Task<string?> RewriteAsync(StoredObject item, CancellationToken cancellationToken)
    {
        StoredObject? present = await cluster.ReadAsync(item.Key, cancellationToken);
        string? problem = null;

        // Any other value comes from an API server.
        if (present?.Entry.Value == item.Entry.Value)
        {
            string patch = string.Create(
                CultureInfo.InvariantCulture, $$$"""--patch={"metadata":{"resourceVersion":"{{{present.Entry.ModRevision}}}"}}""");
            string type = Kubectl.ExactType(formats.TypeOf(item));
            problem = (await apiServers.RunAsync(
                ["patch", "--type=merge", patch, $"--namespace={item.Key.Namespace}", "--", type, item.Key.Name],
                cancellationToken)).Problem;
            present = await cluster.ReadAsync(item.Key, cancellationToken);
        }

        if (problem is not null && present?.Entry.Value == item.Entry.Value)
        {
            return problem;
        }

        return present is not null && formats.IsOutdated(present)
            ? "an API server still writes the old format. Check that all have the same configuration, and were restarted with it."
            : null;
    }
}
