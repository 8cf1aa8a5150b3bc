namespace EtcdHa.Commands;

/// <summary>How a cmdlet uses the staging folder.</summary>
internal enum StagingUse
{
    /// <summary>
    /// The staging folder is optional for the cmdlet. If the folder exists, the cmdlet uses the files in it for comparison only.
    /// </summary>
    IfPresent,

    /// <summary>
    /// The cmdlet requires the staging folder, because it reads or writes files there. A staging folder that belongs to a different cluster
    /// is rejected.
    /// </summary>
    Needed,

    /// <summary>The cmdlet accepts any staging folder, without checking which cluster the folder belongs to.</summary>
    None,
}
