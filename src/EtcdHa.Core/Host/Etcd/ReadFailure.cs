using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Etcd;

/// <summary>A failed read on a host. It shows a fault of the disk or the file system, and nothing about the data.</summary>
/// <param name="Error">The system's words, such as "Input/output error".</param>
/// <param name="FileSystem">Null if unknown.</param>
internal sealed record ReadFailure(string Path, string Error, MountedFileSystem? FileSystem)
{
    /// <summary>The first failure that <c>data_directory</c> printed, or null.</summary>
    public static ReadFailure? Read(RemoteAnswer answer)
    {
        if (answer.Rows("data-error", 5).FirstOrDefault() is not [var error, var device, var point, var type, var path])
        {
            return null;
        }

        return new(path, error, point.Length == 0 ? null : new(device, point, type));
    }

    /// <summary>The failures that <c>report_unreadable</c> printed for a folder and its files.</summary>
    public static IEnumerable<ReadFailure> In(string folder, RemoteAnswer answer) =>
        from row in answer.Rows("read-failure", 2)
        where row[1].StartsWith(folder, StringComparison.Ordinal)
        select new ReadFailure(TerminalText.Line(row[1]), TerminalText.Line(row[0]), FileSystem: null);

    public override string ToString() => $"{Path} cannot be read: {Error}";

    public EtcdHostException Refusal(string hostName, EtcdMember member)
        => new(EtcdError.DataDirectoryUnreadable, hostName, Path, Error) { Subject = member };
}

/// <summary>A line of /proc/mounts.</summary>
internal sealed record MountedFileSystem(string Device, string MountPoint, string Type);
