using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Tests.Cluster.Rules;

/// <summary>Builds what an API server has listed. It starts with the namespace shop. An object's UID is its type and its name.</summary>
internal sealed class LiveCluster
{
    private static readonly ServedType[] Types =
    [
        new("namespaces", "Namespace", false), new("nodes", "Node", false), new("persistentvolumes", "PersistentVolume", false),
        new("customresourcedefinitions.apiextensions.k8s.io", "CustomResourceDefinition", false),
        new("persistentvolumeclaims", "PersistentVolumeClaim", true), new("secrets", "Secret", true), new("pods", "Pod", true),
        new("serviceaccounts", "ServiceAccount", true), new("configmaps", "ConfigMap", true),
        new("statefulsets.apps", "StatefulSet", true), new("widgets.example.com", "Widget", true),
    ];

    private readonly List<LiveObject> _objects = [];
    private readonly List<string> _unlisted = [];

    public LiveCluster() => Shop = Add("Namespace", "shop");

    public LiveObject Shop { get; }

    public static LiveCluster WithLostClaim()
    {
        LiveCluster cluster = new();
        LiveObject volume = cluster.Add("PersistentVolume", "shop-data");
        volume.BoundTo = Reference("PersistentVolumeClaim", "data-db-0");
        volume.DeletedWithout = volume.BoundTo;
        return cluster;
    }

    public static LiveCluster WithLostOwner(int pods)
    {
        LiveCluster cluster = new();
        for (int i = 0; i < pods; i++)
        {
            cluster.Add("Pod", $"db-{i}", Owner("StatefulSet", "db"));
        }

        cluster.Add("StatefulSet", "db", Owner("Widget", "blue"));
        cluster.Add("Secret", "db", Owner("Widget", "blue"));
        cluster._objects.Add(new("configmaps", "bank", "rates", "rates"));
        return cluster;
    }

    public static LiveOwner Owner(string kind, string name) => new(TypeOf(kind).Group, kind, name, Reference(kind, name).Uid);

    public static LiveReference Reference(string kind, string name)
        => new(TypeOf(kind).Name, TypeOf(kind).IsNamespaced ? "shop" : "", name, $"{kind}/{name}");

    public LiveObject Add(string kind, string name, params LiveOwner[] owners) => Add(Reference(kind, name), owners);

    public LiveObject Add(LiveReference reference, params LiveOwner[] owners)
    {
        LiveObject item = new(reference.Type, reference.Namespace, reference.Name, reference.Uid);
        item.Owners.AddRange(owners);
        _objects.Add(item);
        return item;
    }

    /// <summary>Makes the list of a type fail.</summary>
    public LiveCluster Without(string type)
    {
        _unlisted.Add(type);
        return this;
    }

    public DeletionForecast Forecast() => DeletionForecast.Of(new(
        [.. _objects.Where(item => !_unlisted.Contains(item.Type))], [.. Types.Where(type => !_unlisted.Contains(type.Name))], _unlisted));

    private static ServedType TypeOf(string kind) => Types.Single(type => type.Kind == kind);
}
