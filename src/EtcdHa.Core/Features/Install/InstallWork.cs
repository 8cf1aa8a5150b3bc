namespace EtcdHa.Core.Features.Install;

/// <summary>The parts of an installation that an enclosing procedure can rule out before the hosts are inspected.</summary>
[Flags]
internal enum InstallWork
{
    None = 0,

    /// <summary>Creating certificates in the staging folder.</summary>
    Certificates = 1,

    /// <summary>Writing the files and the manifests of members that are not restarted.</summary>
    Starts = 2,

    /// <summary>Updating running members.</summary>
    Restarts = 4,
}
