namespace EtcdHa.Core.Documents.Pki;

/// <summary>Describes how a certificate or certificate request differs from the expected SANs and key usages.</summary>
internal static class ProfileComparison
{
    /// <summary>
    /// Compares a certificate's SANs and key usages with the expected values, and returns a description of each difference.
    /// </summary>
    /// <param name="isStrict">Whether to also report SANs and key usages that the certificate has in addition to the expected values. Such
    /// additions do not cause etcd to reject the certificate.</param>
    public static IEnumerable<string> Differences(ExtensionValues extensions, CertificateProfile profile, bool isStrict)
    {
        IReadOnlyList<AlternativeName> names = profile.AlternativeNames;
        string missing = string.Join(", ", (isStrict ? names : profile.RequiredNames).Except(extensions.AlternativeNames));
        if (missing.Length > 0)
        {
            yield return $"SAN missing: {missing}";
        }

        // If required SANs are missing, also list the unexpected SANs. They help the user see which member the certificate was issued for.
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
