namespace EtcdHa.Commands;

/// <summary>How a cmdlet uses the staging folder.</summary>
internal enum StagingUse
{
    /// <summary>The cmdlet uses the staging folder for comparisons if the folder exists, and also works without it.</summary>
    IfPresent,

    /// <summary>
    /// The cmdlet needs the staging folder to read or write files. The folder must therefore not belong to a different cluster.
    /// </summary>
    Needed,

    /// <summary>The cmdlet accepts any staging folder, without checking which cluster the folder belongs to.</summary>
    None,
}
