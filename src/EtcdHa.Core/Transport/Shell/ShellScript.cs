using System.Collections.Concurrent;

namespace EtcdHa.Core.Transport.Shell;

/// <summary>The <c>.sh</c> files of this project, which are embedded in the assembly and checked by ShellCheck.</summary>
internal static class ShellScript
{
    private static readonly ConcurrentDictionary<string, string> Cache = new(StringComparer.Ordinal);

    /// <summary>Returns the text of a script without its header, which is everything up to the first empty line.</summary>
    /// <param name="fileName">The file's name without its folder, such as <c>stat.sh</c>.</param>
    public static string Load(string fileName) => Cache.GetOrAdd(fileName, Read);

    private static string Read(string fileName)
    {
        using var reader = new StreamReader(typeof(ShellScript).Assembly.GetManifestResourceStream(fileName)
            ?? throw new ArgumentException($"There is no embedded script {fileName}.", nameof(fileName)));
        return reader.ReadToEnd().ReplaceLineEndings("\n").Split("\n\n", 2)[1];
    }
}
