namespace EtcdHa.Commands;

/// <summary>How a cmdlet uses the staging folder.</summary>
internal enum StagingUse
{
    /// <summary>The cmdlet compares with the folder if it exists.</summary>
    IfPresent,

    /// <summary>The cmdlet reads or writes the folder, which must belong to only one cluster.</summary>
    Needed,

    /// <summary>The cmdlet does not require the folder to belong to the cluster.</summary>
    None,
}
