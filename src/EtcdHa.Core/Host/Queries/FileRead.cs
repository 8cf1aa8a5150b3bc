using System.Globalization;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

internal enum FileReadKind
{
    /// <summary>
    /// A regular file. A symbolic link counts as missing, because it could lead to a private key. The SSH user could replace a file in
    /// <c>~/</c> with a link after that check, so such a file is read as that user.
    /// </summary>
    Text,

    /// <summary>Whatever exists at the path, also behind a symbolic link.</summary>
    LinkedText,

    /// <summary>The PEM certificates in a file, also behind a symbolic link. Other content, such as a key, stays on the host.</summary>
    Certificates,
}

/// <summary>A small file that a query needs. One program reads the files of all queries in a round trip.</summary>
internal sealed record FileRead(FileReadKind Kind, string Path)
{
    /// <summary>The start of each line of output that holds the content of a file.</summary>
    public const string ContentPrefix = "content|";

    private const int MaximumLength = 1 << 20;

    /// <summary>Returns the script that prints the first MiB of each file. It needs <see cref="StatScript.Identity"/>.</summary>
    public static string Script(IReadOnlyList<FileRead> files)
    {
        if (files.Count == 0)
        {
            return "";
        }

        string words = PosixShell.Join(InReadOrder(files).Select(file => $"{file.Kind}:{file.Path}"));
        return ShellScript.Load("read-files.sh") + string.Create(CultureInfo.InvariantCulture, $"read_files {MaximumLength} {words}\n");
    }

    /// <summary>Returns the content of each file: null if the file is missing, and empty if it cannot be read.</summary>
    /// <param name="content">The lines that start with <see cref="ContentPrefix"/>. They must not be sanitized, because a manifest may be
    /// written back.</param>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public static Dictionary<FileRead, string?> Parse(IReadOnlyList<FileRead> files, RemoteAnswer answer, IEnumerable<string> content)
    {
        List<List<string>> sections = [];
        foreach (string line in content.Select(line => line[ContentPrefix.Length..]))
        {
            if (line is "==> /dev/null <==" or "==> /dev//null <==")
            {
                sections.Add([]);
            }
            else if (sections.Count > 0)
            {
                sections[^1].Add(line);
            }
        }

        // The last separator ends the last file.
        string[] present = answer.Values("present");
        if (files.Count > 0 && (present.Length != files.Count || sections.Count != files.Count + 1))
        {
            throw answer.Unreadable();
        }

        if (sections is [.., [var failure, ..]] && failure.StartsWith("==> ", StringComparison.Ordinal))
        {
            throw new EtcdHostException(EtcdError.HostFileUnreadable, answer.Host, failure.Trim('=', '>', '<', ' '));
        }

        return InReadOrder(files).Zip(present, sections)
            .ToDictionary(found => found.First, found => found.Second == "yes" ? found.First.TextOf(found.Third) : null);
    }

    private static IEnumerable<FileRead> InReadOrder(IEnumerable<FileRead> files)
        => files.OrderBy(file => file.Kind).ThenBy(file => !file.Path.StartsWith("~/", StringComparison.Ordinal));

    // head prints a line break before each header, so the lines of a text end with an empty one if the file ends with a line break.
    private string TextOf(List<string> section)
    {
        IEnumerable<string> lines = section.SkipWhile(line => line.Length == 0).Skip(1);
        return Kind == FileReadKind.Certificates
            ? string.Concat(lines.Where(line => line.Length > 0).Select(line => line + "\n"))
            : string.Join('\n', lines);
    }
}
