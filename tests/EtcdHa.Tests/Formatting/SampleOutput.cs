using System.Reflection;
using System.Runtime.CompilerServices;

namespace EtcdHa.Tests.Formatting;

/// <summary>Creates any record of the model with all properties set to realistic, rather long values.</summary>
internal static class SampleOutput
{
    private const string Sentence =
        "no answer within 5 s (connecting to 192.168.100.103:2379), so the member did not answer the health check";

    private static readonly EtcdMember Member = new("etcd-prod-01", "192.168.100.101")
    {
        Ssh = new("ubuntu@192.168.100.101"),
        ExtraArgs = [new("heartbeat-interval", "250")],
    };

    private static readonly EtcdTopology Topology =
        new() { Name = "production-eu", KubernetesVersion = "v1.36.3", Members = [Member], ControlPlane = [new("ubuntu@192.168.100.110")] };

    public static IEnumerable<Type> Types
        => typeof(EtcdTopology).Assembly.GetExportedTypes().Where(type => !type.IsAbstract && type.GetMethod("<Clone>$") is not null);

    public static object Of(Type type)
    {
        object[] samples = [Topology, Member, Member.Ssh!, Member.ExtraArgs[0], Topology.Ssh];
        if (samples.FirstOrDefault(sample => sample.GetType() == type) is { } found)
        {
            return found;
        }

        object record = RuntimeHelpers.GetUninitializedObject(type);
        foreach (PropertyInfo property in type.GetProperties().Where(p => p.CanWrite))
        {
            property.SetValue(record, Value(property.PropertyType, property));
        }

        return record;
    }

    private static object Value(Type type, PropertyInfo property)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(IReadOnlyDictionary<string, object?>))
        {
            return new Dictionary<string, object?> { ["Topology"] = Topology, ["Member"] = new[] { Member.Name } }.AsReadOnly();
        }

        // These lists contain the type that has them.
        if (property.Name is nameof(EtcdMemberResult.FailedMembers) or nameof(EtcdRunJournal.Journals))
        {
            return Array.CreateInstance(type.GenericTypeArguments[0], 0);
        }

        if (type.IsGenericType)
        {
            var list = Array.CreateInstance(type.GenericTypeArguments[0], 1);
            list.SetValue(Value(type.GenericTypeArguments[0], property), 0);
            return list;
        }

        return type switch
        {
            _ when type == typeof(string) => Text(property),
            _ when type == typeof(object) => Of(typeof(EtcdStaticPod)),
            _ when type == typeof(bool) => true,
            _ when property.Name == nameof(EtcdMemberStatus.Lag) => 1234567UL,
            _ when type == typeof(int) => 365,
            _ when type == typeof(double) => 12.345,
            _ when type == typeof(TimeSpan) => TimeSpan.FromSeconds(72.34),
            _ when type == typeof(DateTimeOffset) => new DateTimeOffset(2026, 12, 18, 17, 0, 0, TimeSpan.Zero),
            { IsEnum: true } => Enum.Parse(type, Enum.GetNames(type).MaxBy(name => name.Length)!),
            { IsPrimitive: true } => Convert.ChangeType(1234567890, type, null),
            _ => Of(type),
        };
    }

    private static string Text(PropertyInfo property) => property.Name switch
    {
        "Name" when property.DeclaringType!.Name.Contains("Certificate", StringComparison.Ordinal) => "etcd/healthcheck-client",
        "Name" or "Peer" or "Member" or "Cluster" => Member.Name,
        "HostName" when property.DeclaringType == typeof(EtcdSshHostKey) => "192.168.100.101",
        "HostName" or "Owner" => "ubuntu@192.168.100.101",
        "Target" => "/etc/kubernetes/pki/etcd/healthcheck-client.key",
        "Image" => "registry.k8s.io/etcd:3.6.14-0",
        "Repository" => "registry.k8s.io/etcd",
        "Subject" or "Issuer" => "CN=etcd-ca",
        "Action" => "Create directory",
        "Type" => "ecdsa-sha2-nistp256",
        "ResourceType" => "certificates.cert-manager.io",
        "Namespace" => "ingress-nginx",
        "Mode" => "0600",
        "Tool" or "Unit" or "CgroupDriver" or "Alarms" => "systemd",
        "Fingerprint" => "SHA256:" + new string('a', 43),
        "ApiVersion" => "kubeadm.k8s.io/v1beta4",
        var name when name.EndsWith("Path", StringComparison.Ordinal) => "/etc/kubernetes/pki/etcd/healthcheck-client.crt",
        var name when name.EndsWith("Id", StringComparison.Ordinal) => "b8e0209f10499c4e",
        var name when name.Contains("Version", StringComparison.Ordinal) || name == "Tag" => "v1.33.13",
        var name when name.Contains("Url", StringComparison.Ordinal) || name.StartsWith("Endpoint", StringComparison.Ordinal)
            => "https://192.168.100.101:2379",
        _ => Sentence,
    };
}
