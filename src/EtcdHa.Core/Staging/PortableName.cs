using System.Text.RegularExpressions;

namespace EtcdHa.Core.Staging;

/// <summary>Adjusts file names so that they are valid on every operating system.</summary>
internal static partial class PortableName
{
    /// <summary>
    /// Puts an underscore before a file or folder name if Windows reserves that name for a device. Examples are <c>aux</c> and
    /// <c>con.example.com</c>. The underscore is added on every operating system, so that a folder created on Linux or macOS can be copied
    /// to Windows.
    /// </summary>
    public static string Of(string name) => Device().IsMatch(name) ? "_" + name : name;

    [GeneratedRegex(@"\A(con|prn|aux|nul|com[0-9]|lpt[0-9])(\.|\z)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Device();
}
