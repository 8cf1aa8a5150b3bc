using System.Text;
using System.Text.Json.Nodes;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// The ConfigMap that holds kubeadm's ClusterConfiguration. It is read and written on a control plane host, with kubectl and admin.conf.
/// </summary>
internal sealed class KubeadmConfigMap
{
    public const string Name = "configmap kubeadm-config -n kube-system";

    public static readonly CommandLine EditCommand = new($"kubectl edit {Name}", Effect.ChangesObjects);

    // kubectl does not take the type in this form for a category of custom resources.
    private const string ExactName = "configmap/kubeadm-config -n kube-system";
    private const string Field = "ClusterConfiguration";
    private const string PreviousAnnotation = "etcdha/configuration-before-migration";

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(30);

    private readonly JsonNode _object;

    private KubeadmConfigMap(JsonNode found) => _object = found;

    /// <summary>The result is null if the ConfigMap cannot be read.</summary>
    public static HostQuery<KubeadmConfigMap?> Query { get; } = new(
        $"printf 'configmap|%s\\n' \"$({Kubectl.Command()} get {ExactName} -o json 2>/dev/null | base64 -w0)\"",
        answer => JsonOf(answer) is { } found && found["data"]?[Field] is not null ? new(found) : null);

    public string Text => (string)_object["data"]![Field]!;

    /// <summary>The ClusterConfiguration from before a migration; null if none was saved.</summary>
    public string? PreviousText => (string?)_object["metadata"]?["annotations"]?[PreviousAnnotation];

    /// <summary>The external etcd endpoints; empty if the configuration has stacked etcd.</summary>
    public IReadOnlyList<string> Endpoints => ObservedExternalEtcd.Read(Text, Name).Endpoints;

    /// <summary>Returns the ConfigMap from the first host that can read it, because all hosts share it; null if none can.</summary>
    public static async Task<(ControlPlaneHost Host, KubeadmConfigMap Config)?> ReadAsync(
        IEnumerable<ControlPlaneHost> hosts, CancellationToken cancellationToken)
    {
        foreach (ControlPlaneHost host in hosts)
        {
            if (await host.Session.QueryAsync(Query, cancellationToken) is { } config)
            {
                return (host, config);
            }
        }

        return null;
    }

    /// <summary>Returns the ClusterConfiguration with the given external endpoints; null if it cannot be edited.</summary>
    /// <param name="manifest">Supplies the certificate files, if the configuration still has stacked etcd.</param>
    public string? WithEndpoints(IReadOnlyList<string> endpoints, ApiServerManifest manifest) => Endpoints.Count > 0
        ? ObservedExternalEtcd.With(Text, Name, endpoints)
        : KubeadmEtcdSection.WithExternal(
            Text, endpoints, manifest[ApiServerManifest.CaFileFlag] ?? ExternalConfigWriter.DefaultCaFile,
            manifest[ApiServerManifest.CertFileFlag] ?? ExternalConfigWriter.DefaultCertFile,
            manifest[ApiServerManifest.KeyFileFlag] ?? ExternalConfigWriter.DefaultKeyFile);

    /// <summary>Returns a copy that saves <paramref name="text"/> in an annotation when it is written. Null removes it.</summary>
    public KubeadmConfigMap WithPreviousText(string? text)
    {
        JsonNode changed = _object.DeepClone();
        JsonNode metadata = changed["metadata"]!;
        metadata["annotations"] ??= new JsonObject();
        JsonObject annotations = metadata["annotations"]!.AsObject();
        annotations.Remove(PreviousAnnotation);
        if (text is not null)
        {
            annotations[PreviousAnnotation] = text;
        }

        return new(changed);
    }

    /// <summary>
    /// Replaces the ClusterConfiguration atomically. Returns false if the write fails, as it does if the ConfigMap has changed since it was
    /// read.
    /// </summary>
    public async Task<bool> WriteAsync(HostSession session, string text, CancellationToken cancellationToken)
    {
        JsonNode changed = _object.DeepClone();
        changed["data"]![Field] = text;
        string json = Convert.ToBase64String(Encoding.UTF8.GetBytes(changed.ToJsonString()));
        RemoteOutput output = await session.ChangeAsync(
            "write kubeadm's configuration", $"printf %s {json} | base64 -d | {Kubectl.Command()} replace -f -\n", WriteTimeout,
            cancellationToken);
        return output.ExitCode == 0;
    }

    private static JsonNode? JsonOf(HostAnswer answer) => answer.Value("configmap") is { Length: > 0 } text
        ? JsonNode.Parse(Convert.FromBase64String(text)) : null;
}
