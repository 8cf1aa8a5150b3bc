using EtcdHa.Core.Features.Backup;

namespace EtcdHa.Paths;

/// <summary>
/// Converts user-supplied paths to absolute file system paths. Relative paths start at <c>$PWD</c>, which differs from the process's
/// working directory. Call these methods on the pipeline thread.
/// </summary>
internal static class FilePaths
{
    /// <summary>Returns the existing files and folders that a <c>-Path</c> or <c>-LiteralPath</c> value matches.</summary>
    /// <param name="path">Wildcards are expanded only below the last folder that exists, and not if the whole path exists.</param>
    /// <param name="literal">Whether wildcards are never expanded.</param>
    /// <exception cref="EtcdStagingException">The path does not exist (<c>PathNotFound</c>), is not a file system path
    /// (<c>PathNotFileSystem</c>), or is that of a backup on a host (<c>BackupOnHost</c>).</exception>
    public static IReadOnlyList<string> Existing(PSCmdlet cmdlet, string path, bool literal)
    {
        if (HostBackups.Locate(path) is (string member, string source))
        {
            throw new EtcdStagingException(EtcdError.BackupOnHost, source, member);
        }

        string absolute = New(cmdlet, path);
        if (Path.Exists(absolute))
        {
            return [absolute];
        }

        try
        {
            IReadOnlyList<string> found = literal ? [] : [.. cmdlet.GetResolvedProviderPathFromPSPath(PatternOf(absolute), out _)];
            return found.Count > 0 ? found : throw NotFound(path, null);
        }
        catch (Exception e) when (e is ItemNotFoundException or WildcardPatternException)
        {
            throw NotFound(path, e);
        }
        catch (SessionStateException e)
        {
            throw NotFileSystem(path, e);
        }
    }

    /// <summary>Returns the absolute path of a file or folder that does not need to exist. Wildcards are not expanded.</summary>
    /// <exception cref="EtcdStagingException"><c>PathNotFileSystem</c>.</exception>
    public static string New(PSCmdlet cmdlet, string path) => New(cmdlet.SessionState, path);

    /// <inheritdoc cref="New(PSCmdlet, string)"/>
    public static string New(SessionState session, string path)
    {
        // A path with control characters is probably a file's content that the user passed by mistake. Leave the value out of the error
        // message, because it may be a private key.
        if (path.Any(char.IsControl))
        {
            throw NotFileSystem($"(a text of {path.Split('\n').Length} lines)", null);
        }

        try
        {
            string absolute = session.Path.GetUnresolvedProviderPathFromPSPath(path, out ProviderInfo provider, out _);
            RequireFileSystem(provider, path);
            return Path.TrimEndingDirectorySeparator(absolute);
        }
        catch (SessionStateException e)
        {
            throw NotFileSystem(path, e);
        }
    }

    /// <summary>Writes a file to the pipeline as Get-Item does, including PowerShell's provider properties.</summary>
    public static void Write(PSCmdlet cmdlet, string path)
        => cmdlet.WriteObject(cmdlet.InvokeProvider.Item.Get([path], force: true, literalPath: true), enumerateCollection: true);

    /// <summary>Throws if a path is specified but does not exist.</summary>
    /// <exception cref="EtcdStagingException"><c>PathNotFound</c> or <c>PathNotFileSystem</c>.</exception>
    public static void RequireExisting(PSCmdlet cmdlet, string? path)
    {
        if (path is not null)
        {
            Existing(cmdlet, path, literal: true);
        }
    }

    /// <summary>Returns the absolute path, or null if the path is null.</summary>
    /// <inheritdoc cref="New(PSCmdlet, string)"/>
    public static string? NewOrNull(PSCmdlet cmdlet, string? path) => path is null ? null : New(cmdlet, path);

    /// <summary>Returns the absolute paths, or null if the array is null.</summary>
    /// <inheritdoc cref="New(PSCmdlet, string)"/>
    public static string[]? New(PSCmdlet cmdlet, string[]? paths) => paths?.Select(path => New(cmdlet, path)).ToArray();

    private static string PatternOf(string absolute)
    {
        string? folder = absolute;
        while (folder is not null && !Directory.Exists(folder))
        {
            folder = Path.GetDirectoryName(folder);
        }

        return $"FileSystem::{WildcardPattern.Escape(folder ?? "")}{absolute[(folder?.Length ?? 0)..]}";
    }

    private static void RequireFileSystem(ProviderInfo provider, string path)
    {
        if (!string.Equals(provider.Name, "FileSystem", StringComparison.OrdinalIgnoreCase))
        {
            throw NotFileSystem(path, null);
        }
    }

    private static EtcdStagingException NotFound(string path, Exception? cause) => new(cause, EtcdError.PathNotFound, path);

    private static EtcdStagingException NotFileSystem(string path, Exception? cause) => new(cause, EtcdError.PathNotFileSystem, path);
}
