namespace EtcdHa.Core.Documents.Pki;

/// <summary>Describes how a certificate or certificate request differs from the expected SANs and key usages.</summary>
internal static class ProfileComparison
{
    /// <param name="isStrict">Whether to also report additional SANs and key usages, which etcd accepts.</param>
    public static IEnumerable<string> Differences(ExtensionValues extensions, CertificateProfile profile, bool isStrict)
    {
        IReadOnlyList<AlternativeName> names = profile.AlternativeNames;
        string missing = string.Join(", ", (isStrict ? names : profile.RequiredNames).Except(extensions.AlternativeNames));
        if (missing.Length > 0)
        {
            yield return $"SAN missing: {missing}";
        }

        // If SANs are missing, the unexpected SANs show which member the certificate was issued for.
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
