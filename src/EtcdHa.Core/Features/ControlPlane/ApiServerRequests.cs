using System.Buffers.Text;
using System.Globalization;
using System.Text;
using System.Text.Json;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The results of real requests to one API server. They only read, and use kubectl and admin.conf on its host.</summary>
/// <param name="Error">Why the API server did not return an object from etcd; null if it did.</param>
/// <param name="EndpointError">The same for the server that admin.conf names.</param>
internal sealed record ApiServerRequests(string? Error, string? EndpointError, long? CacheRevision, string? Configuration)
{
    // Without a resourceVersion, the API server reads a single object from etcd.
    private const string FromEtcd = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

    // Version 0 is served from the cache. Leases change every few seconds, so their cache has the highest revision.
    private const string FromCache =
        "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases?resourceVersion=0&fieldSelector=metadata.name=none";

    /// <summary>Whether kubectl has reported a timeout, or was ended before it reported anything.</summary>
    public bool HasTimedOut { get; init; }

    public bool IsForbidden => Error?.StartsWith("Error from server (Forbidden)", StringComparison.Ordinal) == true;

    /// <summary>Whether kubectl, admin.conf or a certificate has failed, rather than the API server.</summary>
    public bool IsClientError => Error?.StartsWith("Error from server", StringComparison.Ordinal) == false;

    /// <summary>Checks whether only the client has failed, given that the API server has a lease.</summary>
    /// <param name="isReady">Null if /readyz gave no verdict, as on a host that forbids SSH tunnels.</param>
    public bool BlamesClient(bool? isReady)
    {
        // A lease outlives its API server by up to 15 seconds.
        bool isRefused = Error?.Contains("refused", StringComparison.Ordinal) == true;
        return IsClientError && (isReady ?? !isRefused);
    }

    /// <summary>The result is null if the host lacks kubectl or admin.conf.</summary>
    /// <param name="local">The URL of the host's own API server; null if it is unknown.</param>
    public static HostQuery<ApiServerRequests?> Query(Uri? local, TimeSpan timeout)
    {
        string own = PosixShell.Join(ShellSteps.KubectlServer(local));

        // With --raw, kubectl writes no discovery cache. The pipe runs the requests at the same time, and keeps their lines apart.
        string script = $$"""
            if [ ! -f {{KubeadmNode.Folder}}/admin.conf ] || ! command -v kubectl >/dev/null; then exit 0; fi
            get() {
                name=$1 code=0; shift
                text=$({{Kubectl.Command(timeout)}} get --raw "$@" 2>&1 </dev/null) || code=$?
                printf 'request|%s|%s|%s\n' "$name" "$code" "$(printf %s "$text" | base64 -w0)"
                return "$code"
            }
            { get cache '{{FromCache}}' {{own}} || :; } | {
                get endpoint {{FromEtcd}} || get local {{FromEtcd}} {{own}} || :
                prefixed ''
            }
            """;
        return new(script.ReplaceLineEndings("\n"), Read);
    }

    private static ApiServerRequests? Read(HostAnswer answer)
    {
        if (ResponseTo("endpoint") is not { } endpoint)
        {
            return null;
        }

        // Behind a load balancer, another API server may have answered. Kubernetes before 1.14 has no Leases of this version.
        Response? cache = ResponseTo("cache");
        Response stored = ResponseTo("local") ?? endpoint;
        string? cacheError = cache?.Text.Contains("(NotFound)", StringComparison.Ordinal) == false ? cache.Error : null;
        bool hasRevision = long.TryParse(cache?.Field("metadata", "resourceVersion"), CultureInfo.InvariantCulture, out long revision);
        return new(stored.Error ?? cacheError, endpoint.Error, hasRevision ? revision : null, stored.Field("data", "ClusterConfiguration"))
        {
            HasTimedOut = stored.Error is null ? cacheError is not null && cache!.HasTimedOut : stored.HasTimedOut,
        };

        // kubectl before 1.18 lacks the flag with which it could verify the local API server.
        Response? ResponseTo(string name) => answer.Rows("request", 3).Where(row => row[0] == name && Base64.IsValid(row[2]))
            .Select(row => new Response(row[1] == "0", Encoding.UTF8.GetString(Convert.FromBase64String(row[2]))))
            .FirstOrDefault(response => !response.Text.Contains("unknown flag: --tls-server-name", StringComparison.Ordinal));
    }

    private sealed record Response(bool IsSuccess, string Text)
    {
        // The API server needs etcd to know that an object does not exist.
        public string? Error => IsSuccess || Text.Contains("(NotFound): configmaps", StringComparison.Ordinal)
            ? null
            : TerminalText.Line(Redaction.Line(Text.Length == 0 ? Kubectl.NoAnswer : LastLine)).TrimEnd('.');

        public bool HasTimedOut
            => Text.Length == 0 || LastLine.Split(["Timeout", "timeout", "deadline exceeded"], StringSplitOptions.None).Length > 1;

        private string LastLine => Text.Split('\n')[^1];

        public string? Field(string parent, string name)
        {
            try
            {
                // Warnings come before the object.
                using var json = JsonDocument.Parse(Text[Math.Max(0, Text.IndexOf('{', StringComparison.Ordinal))..]);
                return json.RootElement.GetProperty(parent).GetProperty(name).GetString();
            }
            catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
            {
                return null;
            }
        }
    }
}
