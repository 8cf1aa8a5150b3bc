using System.IO.Enumeration;
using System.Text;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Transport.Ssh.Config;

/// <summary>Reads ssh_config files from the workstation's disk.</summary>
internal sealed class SshConfigFiles : ISshConfigFiles
{
    private const int MaximumLength = 1 << 20;
    private const UnixFileMode OthersWrite = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;

    public string? Read(string path, bool isUsers)
    {
        try
        {
            using FileStream stream = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            if (isUsers && !OperatingSystem.IsWindows() && (File.GetUnixFileMode(stream.SafeFileHandle) & OthersWrite) != 0)
            {
                throw new EtcdSshConfigException(EtcdError.SshConfigWritableByOthers, path) { Subject = path };
            }

            using StreamReader reader = new(stream, Encoding.UTF8);
            return BoundedText.Read(reader, MaximumLength - 1)
                ?? throw new EtcdSshConfigException(EtcdError.SshConfigUnreadable, path, "the file exceeds 1 MiB") { Subject = path };
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException or ArgumentException)
        {
            throw new EtcdSshConfigException(e, EtcdError.SshConfigUnreadable, path, e.Message) { Subject = path };
        }
    }

    public IReadOnlyList<string> Glob(string pattern)
    {
        string root = Path.GetPathRoot(pattern) ?? "";
        IEnumerable<string> found = [root];
        char[] separators = [Path.DirectorySeparatorChar, Path.AltDirectorySeparatorChar];
        foreach (string part in pattern[root.Length..].Split(separators, StringSplitOptions.RemoveEmptyEntries))
        {
            found = part.IndexOfAny(['*', '?', '[']) < 0
                ? found.Select(folder => Path.Combine(folder, part))
                : found.SelectMany(folder => Matching(folder, Matcher(part), part.StartsWith('.')));
        }

        return [.. found.Where(File.Exists).Order(StringComparer.Ordinal)];
    }

    private static string[] Matching(string folder, Func<string, bool> matches, bool hidden)
    {
        try
        {
            return [.. Directory.EnumerateFileSystemEntries(folder).Where(path => IsMatch(Path.GetFileName(path)))];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }

        bool IsMatch(string name) => (hidden || !name.StartsWith('.')) && matches(name);
    }

    // A simple pattern such as *.conf is matched without a regex, because building one takes longer than opening a connection.
    private static Func<string, bool> Matcher(string part) => part.IndexOfAny(['[', '\\']) < 0
        ? name => FileSystemName.MatchesSimpleExpression(part, name, ignoreCase: false)
        : Expression(part).IsMatch;

    // As in glob(7), [!...] matches any character that is not listed, and an unclosed [ is literal. The regex does not backtrack, so no
    // pattern can make it slow.
    private static Regex Expression(string part)
    {
        StringBuilder expression = new("^");
        for (int i = 0; i < part.Length; i++)
        {
            int close = part[i] == '[' && i + 2 < part.Length ? part.IndexOf(']', i + 2) : -1;
            if (close > 0)
            {
                string set = part[(i + 1)..close];
                bool negated = set[0] is '!' or '^';
                string escaped = string.Concat(set.Skip(negated ? 1 : 0).Select(c => c is '\\' or '[' or ']' or '^' ? $"\\{c}" : $"{c}"));
                expression.Append(negated ? "[^" : "[").Append(escaped).Append(']');
                i = close;
            }
            else
            {
                expression.Append(part[i] switch { '*' => ".*", '?' => ".", _ => Regex.Escape(part[i].ToString()) });
            }
        }

        try
        {
            const RegexOptions Options = RegexOptions.NonBacktracking | RegexOptions.CultureInvariant | RegexOptions.Singleline;
            return new Regex(expression.Append('$').ToString(), Options);
        }
        catch (ArgumentException)
        {
            // An invalid range, such as [z-a], matches no file name.
            return new Regex("[^\\s\\S]", RegexOptions.NonBacktracking);
        }
    }
}
