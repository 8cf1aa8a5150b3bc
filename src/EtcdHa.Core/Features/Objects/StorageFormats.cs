using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Features.Objects;

/// <summary>
/// Decides whether a value has the encryption key and the version with which the API servers would store it today. A restored value with
/// another format undoes a finished migration, and becomes unreadable when the old key or version is removed.
/// </summary>
/// <param name="configurations">One for each API server; null if it is unknown.</param>
internal sealed class StorageFormats(ObjectPlan plan, IReadOnlyList<EncryptionConfiguration?> configurations)
{
    public static string Describe(StoredObject item) => item.Encryption is { } key
        ? $"encrypted with {key}"
        : $"unencrypted, version {TerminalText.Line(item.Content?.Version ?? "unknown")}";

    /// <summary>Checks whether the format is certain to be an old one.</summary>
    public bool IsOutdated(StoredObject item)
    {
        if (item.Encryption is { } key)
        {
            return configurations.Any(server => server?.WriteKeys.Contains(key) == false);
        }

        return item.Content is { } content && plan.VersionsOf(item.Key).Any(v => v.IsStorage && v.Name != content.Version);
    }

    /// <summary>Checks whether only an API server can rule out an old format. It does not write a value that is up to date.</summary>
    public bool MayBeOutdated(StoredObject item)
        => IsOutdated(item) || MayHaveOldVersion(item) || configurations.Any(server => MayHaveOldKey(item, server));

    /// <summary>Returns the type for kubectl. A custom resource needs no conversion webhook if it is read in its stored version.</summary>
    public string TypeOf(StoredObject item)
    {
        string type = item.Key.ResourceType;
        if (type.Split('.', 2) is not [var plural, var group])
        {
            // A custom resource may have the same name as a built-in type.
            return item.Content?.ApiVersion.Split('/') is [var builtIn, _] ? $"{type}.{builtIn}" : type;
        }

        DefinedVersion[] served = [.. plan.VersionsOf(item.Key).Where(version => version.IsServed)];
        DefinedVersion? stored = Array.Find(served, v => v.Name == item.Content?.Version) ?? Array.Find(served, v => v.IsStorage);
        return stored is null ? type : $"{plural}.{stored.Name}.{group}";
    }

    private static bool MayHaveOldKey(StoredObject item, EncryptionConfiguration? server) => (item.Encryption, server) switch
    {
        (null, null) => item.Key.ResourceType == ObjectKey.Secrets,
        (null, _) => server.ResourceTypes.Contains(item.Key.ResourceType) && server.WriteKeys.Any(key => key is not null),

        // A KMS plugin rotates its keys under the same name.
        ({ Provider: "kms" }, _) or (_, null) => true,
        var (own, _) => server.WriteKeys.Any(key => key != own),
    };

    private bool MayHaveOldVersion(StoredObject item)
    {
        if (item.Key.IsCustomResource)
        {
            int versions = plan.VersionsOf(item.Key).Count;
            return versions == 0 || (versions > 1 && item.Content is null);
        }

        // Kubernetes removes only alpha and beta versions. It stores its two extension types as v1beta1 on purpose.
        return item.Key.ResourceType is not (ObjectKey.Definitions or ObjectKey.ApiServices)
            && item.Content?.Version.Skip(1).Any(char.IsAsciiLetter) == true;
    }
}
