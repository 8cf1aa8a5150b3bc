using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Validates DNS names with the same rules as Kubernetes (<c>IsDNS1123Subdomain</c> and <c>IsWildcardDNS1123Subdomain</c> in apimachinery).
/// </summary>
internal static partial class DnsNames
{
    public const int MaxLength = 253;

    /// <summary>
    /// Checks for a lower-case RFC 1123 subdomain of at most 253 characters. As in Kubernetes, labels may be longer than 63 characters.
    /// </summary>
    public static bool IsSubdomain(string name) => name.Length is > 0 and <= MaxLength && Subdomain().IsMatch(name);

    /// <summary>Returns a host's name in lower case and without a final dot; null for an IP address, even a malformed one.</summary>
    public static string? AsHostName(string text)
    {
        string name = text.TrimEnd('.').ToLowerInvariant();
        bool isNumber = name.All(c => char.IsAsciiDigit(c) || c == '.') || name.StartsWith("0x", StringComparison.Ordinal);
        return IsSubdomain(name) && !isNumber ? name : null;
    }

    /// <summary>Checks for <c>*.</c> followed by an RFC 1123 subdomain.</summary>
    public static bool IsWildcard(string name) =>
        name.Length <= MaxLength && name.StartsWith("*.", StringComparison.Ordinal) && IsSubdomain(name[2..]);

    /// <summary>Returns the closest valid name, or null if none can be derived.</summary>
    public static string? Suggest(string name)
    {
        string lower = NotAllowed().Replace(name.Trim().ToLowerInvariant(), "-");
        string joined = string.Join('.', lower.Split('.').Select(label => label.Trim('-')).Where(label => label.Length > 0));
        return IsSubdomain(joined) ? joined : null;
    }

    [GeneratedRegex(@"\A[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex Subdomain();

    [GeneratedRegex("[^a-z0-9.]+", RegexOptions.CultureInvariant)]
    private static partial Regex NotAllowed();
}
