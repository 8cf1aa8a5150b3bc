namespace EtcdHa.Core.Documents.Pki;

/// <summary>Describes how a certificate or certificate request differs from its profile.</summary>
internal static class ProfileComparison
{
    /// <param name="isStrict">Whether to also report extra SANs and usages, which etcd accepts.</param>
    public static IEnumerable<string> Differences(ExtensionValues extensions, CertificateProfile profile, bool isStrict)
    {
        IReadOnlyList<AlternativeName> names = profile.AlternativeNames;
        string missing = string.Join(", ", names.Except(extensions.AlternativeNames));
        if (missing.Length > 0)
        {
            yield return $"SAN missing: {missing}";
        }

        // If SANs are missing, also list the extra SANs, because they show which member the certificate belongs to.
        if ((isStrict || missing.Length > 0) && string.Join(", ", extensions.AlternativeNames.Except(names)) is { Length: > 0 } extra)
        {
            yield return $"unexpected SAN: {extra}";
        }

        IReadOnlyList<string> usages = extensions.ExtendedKeyUsageNames;
        var desired = profile.ExtendedKeyUsages.ToHashSet(StringComparer.Ordinal);
        bool isEnough = usages.Count == 0 || usages.Contains(Oids.AnyExtendedKeyUsage) || desired.IsSubsetOf(usages);
        if (isStrict ? !desired.SetEquals(usages) : !isEnough)
        {
            string found = usages.Count == 0 ? "absent" : string.Join(", ", usages);
            yield return $"extended key usage is {found}, not {string.Join(", ", profile.ExtendedKeyUsages)}";
        }
    }
}
