using System.Text.RegularExpressions;

namespace EtcdHa.Core.Features.Status;

/// <summary>Redacts secrets, such as passwords in extra etcd arguments, before a topology's settings are shown in a report.</summary>
internal static partial class ReportSecrets
{
    private const string Redacted = "(redacted)";

    /// <summary>Returns <c>name=value</c> with passwords redacted, also inside a URL.</summary>
    public static string Argument(EtcdNameValue argument) => argument.Name + "=" + (SecretName().IsMatch(argument.Name)
        ? Redacted
        : UserInformation().Replace(argument.Value, "://" + Redacted + "@"));

    [GeneratedRegex("passw|secret|credential", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SecretName();

    [GeneratedRegex("://[^/@\\s]*@", RegexOptions.CultureInvariant)]
    private static partial Regex UserInformation();
}
