using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// Reads objects with kubectl on the control plane hosts. Each host queries its own API server, because their encryption keys may differ.
/// Only an object's resource version leaves the host.
/// </summary>
internal sealed class ApiServerClient(ClusterContext context) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly List<HostSession> _sessions = [];
    private Server[] _servers = [];

    /// <summary>Finds the API servers that use this cluster and answer, and warns about the others. A second call does nothing.</summary>
    /// <param name="keys">The encryption keys that every API server must have.</param>
    /// <exception cref="EtcdClusterException"><c>ObjectReadUnavailable</c>, <c>ObjectEncryptionKeyMissing</c>.</exception>
    public async Task OpenAsync(IReadOnlyCollection<EncryptionKey> keys, CancellationToken cancellationToken)
    {
        if (_servers.Length > 0)
        {
            return;
        }

        (Server? Server, string? Problem)[] found =
            await Task.WhenAll(context.Topology.ControlPlaneHosts().Select(host => TryOpenAsync(host, keys, cancellationToken)));
        string[] problems = [.. found.Select(host => host.Problem).OfType<string>()];
        _servers = [.. found.Select(host => host.Server).OfType<Server>()];
        if (_servers.Length == 0)
        {
            throw new EtcdClusterException(EtcdError.ObjectReadUnavailable, context.Topology, string.Join(" ", problems));
        }

        foreach (string problem in problems)
        {
            context.Events.Warning($"One API server is not used to read the objects back. {problem}");
        }
    }

    /// <summary>Reads an object through every API server.</summary>
    /// <param name="revision">The revision at which the object was written. An older object is from another etcd cluster.</param>
    /// <returns>Why one of them did not return the object; null if all did.</returns>
    public async Task<string?> ProblemAsync(StoredObject item, long revision, CancellationToken cancellationToken)
    {
        // A custom resource may have the same name as a built-in type.
        string type = item.Key.ResourceType;
        if (!type.Contains('.', StringComparison.Ordinal) && item.Content?.ApiVersion.Split('/') is [var group, _])
        {
            type = $"{type}.{group}";
        }

        string?[] problems = await Task.WhenAll(
            _servers.Select(server => ProblemAsync(server, type, item.Key.Namespace, item.Key.Name, revision, cancellationToken)));
        return Array.Find(problems, problem => problem is not null);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (HostSession session in _sessions)
        {
            await session.DisposeAsync();
        }
    }

    private static async Task<string?> ProblemAsync(
        Server server, string type, string space, string name, long revision, CancellationToken cancellationToken)
    {
        string[] arguments =
            [.. server.Options, "get", "--output=jsonpath={.metadata.resourceVersion}", $"--namespace={space}", "--", type, name];
        RemoteOutput output = await server.Session.RunAsync(
            "run kubectl", $"{KubeadmConfigMap.Kubectl} {string.Join(' ', arguments.Select(PosixShell.Quote))}\n", Timeout,
            cancellationToken, repeatable: true);
        if (output.ExitCode != 0)
        {
            string error = TerminalText.Line(output.ErrorText.TrimEnd().Split('\n')[^1]).TrimEnd('.');
            return $"{server.Session.HostName}: {(error.Length > 0 ? error : "kubectl got no answer in time")}.";
        }

        return long.TryParse(output.Text, CultureInfo.InvariantCulture, out long found) && found >= revision ? null
            : $"{server.Session.HostName}: the API server returned an older object, so it may use another etcd cluster.";
    }

    private async Task<(Server?, string?)> TryOpenAsync(
        EtcdSshTarget host, IReadOnlyCollection<EncryptionKey> keys, CancellationToken cancellationToken)
    {
        try
        {
            HostSession session = await HostSession.OpenAsync(
                context.Hosts.Silent?.ForOptionalHosts() ?? context.Ssh.Connector, context.Ssh.Targets.Resolve(host, context.Topology),
                run: null, cancellationToken);
            lock (_sessions)
            {
                _sessions.Add(session);
            }

            // Without a manifest, the address in admin.conf is all that is known about the API server.
            var server = new Server(session, []);
            if ((await session.QueryAsync(HostApiServer.Query, cancellationToken)).Manifest is { } manifest)
            {
                if (!await ControlPlaneInspector.UsesAnyAsync(session, context.Topology, manifest.Servers, cancellationToken))
                {
                    return (null, $"{session.HostName}: the API server uses no member of {context.Topology}.");
                }

                await RequireKeysAsync(session, manifest.EncryptionConfigPath, keys, cancellationToken);
                server = new(session, [$"--server={ApiServerHost.UrlOf(manifest)}", "--tls-server-name=kubernetes"]);
            }

            string? problem = await ProblemAsync(server, ObjectKey.Namespaces, "", "kube-system", 0, cancellationToken);
            return (problem is null ? server : null, problem);
        }
        catch (EtcdHaException e) when (e.Id != EtcdError.ObjectEncryptionKeyMissing)
        {
            return (null, e.Message);
        }
    }

    // The read would find a missing key too, but only after a write that breaks the lists of that type for a moment.
    private static async Task RequireKeysAsync(
        HostSession session, string? path, IReadOnlyCollection<EncryptionKey> keys, CancellationToken cancellationToken)
    {
        EncryptionConfiguration? configured = path is null
            ? EncryptionConfiguration.None
            : await session.QueryAsync(EncryptionConfiguration.Query(path), cancellationToken);
        if (configured is not null && string.Join(", ", keys.Where(key => !configured.Has(key))) is { Length: > 0 } missing)
        {
            throw new EtcdClusterException(EtcdError.ObjectEncryptionKeyMissing, missing, session.HostName);
        }
    }

    /// <param name="Options">The options of kubectl that select the API server.</param>
    private sealed record Server(HostSession Session, string[] Options);
}
