using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>The folders of EtcdHa.Core in dependency order, and the references between them in the source.</summary>
internal static partial class CoreFolders
{
    /// <summary>A folder may use only the folders before it. Subfolders that are not listed belong to their parent.</summary>
    public static readonly string[] Order =
    [
        "Configuration/Yaml", "Configuration/Releases", "Configuration/Topology",
        "Documents/Kubeadm", "Documents/Pki", "Documents/Kubelet", "Documents/StaticPods", "Documents/Snapshots", "Documents/Steps",
        "Transport/Shell", "Transport/Ssh",
        "Host", "Cluster", "Staging", "Engine",
        "Features/Preflight", "Features/Backup", "Features/Install", "Features/ControlPlane", "Features/Certificates", "Features/CaRotation",
        "Features/Maintenance", "Features/Uninstall", "Features/Membership", "Features/Upgrade", "Features/Restore", "Features/Import",
        "Features/Migration", "Features/Status",
    ];

    private static readonly string Core = Path.Combine(BuiltModule.Root, "src/EtcdHa.Core");

    /// <summary>Every source file, with its path relative to the project and its code without comments and strings.</summary>
    public static IReadOnlyList<(string File, string Namespace, string Code)> Sources { get; } =
    [
        .. from path in Directory.EnumerateFiles(Core, "*.cs", SearchOption.AllDirectories)
           let file = Path.GetRelativePath(Core, path).Replace('\\', '/')
           where file.Split('/')[0] is not ("bin" or "obj")
           let code = WithoutText(File.ReadAllText(path))
           select (file, Namespace().Match(code).Groups[1].Value, code),
    ];

    /// <summary>The position in <see cref="Order"/> of a namespace or type below EtcdHa.Core, or -1.</summary>
    public static int IndexOf(string name) => Array.FindIndex(Order, folder => $"{name}.".StartsWith(folder.Replace('/', '.') + ".", StringComparison.Ordinal));

    /// <summary>Every using directive and qualified type name in a file, relative to EtcdHa.Core.</summary>
    public static IEnumerable<(string File, string Namespace, string Used)> References()
    {
        HashSet<string> types = [.. Sources.SelectMany(s => TypeDeclaration().Matches(s.Code).Select(type => $"{s.Namespace}.{type.Groups[1].Value}"))];
        return
            from source in Sources
            let layer = source.Namespace.Split('.')[0]
            let qualified = QualifiedName().Matches(source.Code).SelectMany(name => new[] { name.Value, $"{layer}.{name.Value}" })
            from used in Using().Matches(source.Code).Select(use => use.Groups[1].Value).Concat(qualified.Where(name => NamesOneOf(types, name)))
            select (source.File, source.Namespace, used);
    }

    // Host.HostSession.Member names the type Host.HostSession. Most dotted names are properties of properties, and name no type.
    private static bool NamesOneOf(HashSet<string> types, string name)
    {
        string[] parts = name.Split('.');
        return Enumerable.Range(2, parts.Length - 1).Any(length => types.Contains(string.Join('.', parts.Take(length))));
    }

    private static string WithoutText(string code) => CommentOrText().Replace(code, " ");

    [GeneratedRegex("""//[^\n]*|/\*[\s\S]*?\*/|("{3,})[\s\S]*?\1(?!")|@\$?"(?:[^"]|"")*"|"(?:\\.|[^"\\\n])*"|'(?:\\.[^'\n]*|[^'\\\n])'""")]
    private static partial Regex CommentOrText();

    [GeneratedRegex(@"^using [^;(]*\bEtcdHa\.Core\.([\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Using();

    [GeneratedRegex(@"(?<=\bCore\.|(?<![\w.]))(?!EtcdHa\.|Core\.)[A-Z]\w+(?:\.[A-Z]\w+)+")]
    private static partial Regex QualifiedName();

    [GeneratedRegex(@"^namespace EtcdHa\.Core\.([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^(?:[a-z]+ )*(?:class|struct|record|interface|enum) (\w+)", RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();
}
