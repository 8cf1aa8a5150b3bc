namespace EtcdHa.Core.Documents.Pki;

/// <summary>How a certificate, or a request for one, differs from what it must say, in words.</summary>
internal static class ProfileComparison
{
    /// <param name="isStrict">True: also what a certificate has more than it must and etcd does not mind: further SANs and
    /// usages.</param>
    public static IEnumerable<string> Differences(ExtensionValues extensions, CertificateProfile profile, bool isStrict)
    {
        IReadOnlyList<AlternativeName> names = profile.AlternativeNames;
        string missing = string.Join(", ", names.Except(extensions.AlternativeNames));
        if (missing.Length > 0)
        {
            yield return $"SAN missing: {missing}";
        }

        // Beside missing ones they tell whose certificate it is.
        if ((isStrict || missing.Length > 0) && string.Join(", ", extensions.AlternativeNames.Except(names)) is { Length: > 0 } extra)
        {
            yield return $"SAN not asked for: {extra}";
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
