using System.Text.RegularExpressions;

namespace EtcdHa.Core.Features.Status;

/// <summary>Redacts secrets in the free-text settings of a topology.</summary>
internal static partial class ReportSecrets
{
    private const string Redacted = "(redacted)";

    /// <summary>An extra argument as <c>name=value</c>. Passwords are redacted, also inside a URL.</summary>
    public static string Argument(EtcdNameValue argument) => argument.Name + "=" + (SecretName().IsMatch(argument.Name)
        ? Redacted
        : UserInformation().Replace(argument.Value, "://" + Redacted + "@"));

    [GeneratedRegex("passw|secret|credential", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SecretName();

    [GeneratedRegex("://[^/@\\s]*@", RegexOptions.CultureInvariant)]
    private static partial Regex UserInformation();
}
