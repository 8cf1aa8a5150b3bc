using System.Globalization;
using System.Text.Json;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.Records;
using Etcdserverpb;
using Google.Protobuf;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>What etcd's data says about the API servers. Each list has IP addresses, and is only a claim.</summary>
/// <param name="HasData">Whether an API server has ever used this data.</param>
/// <param name="Leases">The API servers that have written in the last 15 seconds.</param>
/// <param name="Endpoints">The last endpoints of the Service <c>kubernetes</c>.</param>
/// <remarks>Pods and Nodes are not read, because every kubelet can write its own.</remarks>
internal sealed record KubernetesUse(bool HasData, IReadOnlyList<string> Leases, IReadOnlyList<string> Endpoints)
{
    /// <summary>The etcd key that says that the operator has kept emptied data. It is lost with that data.</summary>
    public const string KeptKey = "/etcdha/kept-data";

    /// <summary>Gives admin.conf its permissions since kubeadm 1.29. Before that, its user was in system:masters.</summary>
    public const string AdminBinding = "kubeadm:cluster-admins";

    private const string DefaultPrefix = "/registry";

    // These sort before nearly all other keys of Kubernetes.
    private static readonly string[] FirstFolders = ["/apiextensions.k8s.io/", "/apiregistration.k8s.io/"];

    public static KubernetesUse None { get; } = new(HasData: false, [], []);

    /// <summary>A linearizable read, which also finds the data below another <c>--etcd-prefix</c>.</summary>
    public static EtcdCall<KubernetesUse> Read { get; } =
        new(EtcdError.KeyListFailed, "get", EtcdHealthClient.DefaultCommandTimeout, ReadAsync);

    public long Revision { get; init; }

    /// <summary>Whether the leases are from a snapshot that was just restored, and no API server has renewed one.</summary>
    public bool AreLeasesRestored { get; init; }

    /// <inheritdoc cref="PublishedClientCas"/>
    public IReadOnlyList<CertificateDocument?> ClientCas { get; init; } = [];

    /// <summary>
    /// When the namespace kube-system was created, if the ConfigMap kubeadm-config is missing. Null if the ConfigMap exists, if the time is
    /// unknown, or if the operator has kept this data.
    /// </summary>
    public DateTimeOffset? WithoutKubeadmSince { get; init; }

    /// <summary>The names of kubeadm's ClusterRoleBindings. Null unless <see cref="WithoutKubeadmSince"/> is set.</summary>
    public IReadOnlyList<string>? KubeadmBindings { get; init; }

    public IEnumerable<string> Addresses => Leases.Union(Endpoints);

    /// <summary>
    /// If this data looks emptied, returns that of another member that has kubeadm's objects. A single member that has started on a
    /// damaged database needs a repair, not a stop of the whole cluster.
    /// </summary>
    /// <param name="readOther">Returns null if the member does not answer.</param>
    public async Task<KubernetesUse> ConfirmAsync(IEnumerable<EtcdMember> others, Func<EtcdMember, Task<KubernetesUse?>> readOther)
    {
        if (WithoutKubeadmSince is null)
        {
            return this;
        }

        KubernetesUse?[] answers = await Task.WhenAll(others.Select(readOther));
        return Array.Find(answers, other => other?.HasData == true && other.WithoutKubeadmSince is null) ?? this;
    }

    /// <summary>Returns the address of a Pod's host, or the addresses in an Endpoints object.</summary>
    public static string[] HostsIn(StoredObject item)
        => AddressesIn([item.Entry], item.Key.ResourceType == "pods" ? ReadPodAddresses : ReadEndpointAddresses);

    /// <summary>Writes <see cref="KeptKey"/>. The value names the data, so that a key that survives another loss does not count.</summary>
    public static EtcdCall<PutResponse> Keep(DateTimeOffset created) => new(
        EtcdError.DataLossAnswerNotSaved, "put", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            var request = new PutRequest { Key = ByteString.CopyFromUtf8(KeptKey), Value = KeptValue(created) };
            return await connection.Kv.PutAsync(request, cancellationToken: limit);
        });

    /// <summary>Returns the creationTimestamp of a stored object; null if the value is encrypted or damaged.</summary>
    public static DateTimeOffset? CreationTimeIn(ByteString value)
    {
        try
        {
            if (ObjectField.Parse(value)?.Root["metadata", 1]["creationTimestamp", 8] is not { } time)
            {
                return null;
            }

            if (DateTimeOffset.TryParse(time.Text, CultureInfo.InvariantCulture, out DateTimeOffset fromJson))
            {
                return fromJson;
            }

            long seconds = time["seconds", 1].Number;
            return seconds is > 0 and <= uint.MaxValue ? DateTimeOffset.FromUnixTimeSeconds(seconds) : null;
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or JsonException)
        {
            return null;
        }
    }

    private static ByteString KeptValue(DateTimeOffset created)
        => ByteString.CopyFromUtf8(created.ToString("u", CultureInfo.InvariantCulture));

    private static async Task<DateTimeOffset?> WithoutKubeadmSinceAsync(
        EtcdConnection etcd, string prefix, CancellationToken cancellationToken)
    {
        if (await GetAsync($"{prefix}/configmaps/kube-system/kubeadm-config") is not null)
        {
            return null;
        }

        if (await GetAsync($"{prefix}/namespaces/kube-system") is not { } value || CreationTimeIn(value) is not { } created)
        {
            return null;
        }

        return await GetAsync(KeptKey) == KeptValue(created) ? null : created;

        async Task<ByteString?> GetAsync(string key)
        {
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key) };
            return (await etcd.Kv.RangeAsync(request, cancellationToken: cancellationToken)).Kvs.FirstOrDefault()?.Value;
        }
    }

    private static async Task<string[]> KubeadmBindingsAsync(EtcdConnection etcd, string prefix, CancellationToken cancellationToken)
    {
        RangeRequest request = Starting($"{prefix}/clusterrolebindings/kubeadm:");
        request.KeysOnly = true;
        RangeResponse answer = await etcd.Kv.RangeAsync(request, cancellationToken: cancellationToken);
        return [.. answer.Kvs.Select(entry => entry.Key.ToStringUtf8().Split('/')[^1])];
    }

    private static IEnumerable<ObjectField> ReadPodAddresses(ObjectField pod) => [pod["status", 3]["hostIP", 5]];

    private static IEnumerable<ObjectField> ReadEndpointAddresses(ObjectField endpoints)
        => endpoints.All("subsets", 2).SelectMany(set => set.All("addresses", 1)).Select(one => one["ip", 1]);

    private static async Task<KubernetesUse> ReadAsync(EtcdConnection etcd, CancellationToken cancellationToken)
    {
        KubernetesUse usual = await ReadAsync(etcd, DefaultPrefix, cancellationToken);
        if (usual.HasData)
        {
            return usual;
        }

        RangeRequest request = Starting("/");
        request.KeysOnly = true;
        request.Limit = 500;
        RangeResponse first = await etcd.Kv.RangeAsync(request, cancellationToken: cancellationToken);
        string? prefix = first.Kvs.Select(entry => entry.Key.ToStringUtf8().Split(FirstFolders, StringSplitOptions.None))
            .FirstOrDefault(parts => parts.Length > 1)?[0];
        return prefix is null ? usual : await ReadAsync(etcd, prefix, cancellationToken);
    }

    private static async Task<KubernetesUse> ReadAsync(EtcdConnection etcd, string prefix, CancellationToken cancellationToken)
    {
        RangeRequest[] requests =
        [
            Starting($"{prefix}/masterleases/"),
            new() { Key = ByteString.CopyFromUtf8($"{prefix}/services/endpoints/default/kubernetes") },
            new() { Key = ByteString.CopyFromUtf8(prefix + PublishedClientCas.Key) },
        ];
        RangeResponse[] answers =
            await Task.WhenAll(requests.Select(one => etcd.Kv.RangeAsync(one, cancellationToken: cancellationToken).ResponseAsync));
        DateTimeOffset? withoutKubeadmSince = await WithoutKubeadmSinceAsync(etcd, prefix, cancellationToken);
        return new(
            HasData: answers.Any(answer => answer.Kvs.Count > 0),
            Valid(answers[0].Kvs.Select(entry => entry.Key.ToStringUtf8().Split('/')[^1])),
            AddressesIn(answers[1].Kvs, ReadEndpointAddresses))
        {
            Revision = answers.Max(answer => answer.Header.Revision),
            AreLeasesRestored = answers[0].Kvs.All(lease => answers[0].Header.Revision - lease.ModRevision >= ClusterRecord.MinimumBump),
            ClientCas = [.. answers[^1].Kvs.SelectMany(entry => PublishedClientCas.In(entry.Value))],
            WithoutKubeadmSince = withoutKubeadmSince,
            KubeadmBindings = withoutKubeadmSince is null ? null : await KubeadmBindingsAsync(etcd, prefix, cancellationToken),
        };
    }

    private static RangeRequest Starting(string start) => new()
    {
        Key = ByteString.CopyFromUtf8(start),
        RangeEnd = ByteString.CopyFromUtf8(start[..^1] + (char)(start[^1] + 1)),
        Limit = 20,
    };

    // An encrypted or damaged value names no host.
    private static string[] AddressesIn(IEnumerable<Mvccpb.KeyValue> entries, Func<ObjectField, IEnumerable<ObjectField>> select)
    {
        try
        {
            return Valid(entries.SelectMany(entry => ObjectField.Parse(entry.Value) is { } found ? select(found.Root) : [])
                .Select(address => address.Text));
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or JsonException)
        {
            return [];
        }
    }

    private static string[] Valid(IEnumerable<string> addresses)
        => [.. addresses.Where(text => IpLiteral.TryParse(text, out _) && !MemberUrl.IsLocalHost(text)).Select(IpLiteral.Canonical)];
}
