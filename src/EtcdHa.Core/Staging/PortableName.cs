using System.Text.RegularExpressions;

namespace EtcdHa.Core.Staging;

/// <summary>Adjusts file names so that they are valid on every operating system.</summary>
internal static partial class PortableName
{
    /// <summary>
    /// Puts an underscore before a name that Windows reserves for a device, such as <c>aux</c> or <c>con.example.com</c>. This happens on
    /// every operating system, so that the folder can be copied to Windows.
    /// </summary>
    public static string Of(string name) => Device().IsMatch(name) ? "_" + name : name;

    [GeneratedRegex(@"\A(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|\z)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Device();
}
