namespace EtcdHa.Commands;

/// <summary>How a cmdlet uses the staging folder.</summary>
internal enum StagingUse
{
    /// <summary>The cmdlet uses the staging folder for comparisons if the folder exists, and also works without it.</summary>
    IfPresent,

    /// <summary>The cmdlet reads or writes the folder, which must belong to only one cluster.</summary>
    Needed,

    /// <summary>The cmdlet does not require the folder to belong to the cluster.</summary>
    None,
}
