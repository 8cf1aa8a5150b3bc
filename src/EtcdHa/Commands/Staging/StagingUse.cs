namespace EtcdHa.Commands;

/// <summary>How a cmdlet uses the staging folder.</summary>
internal enum StagingUse
{
    /// <summary>The folder is optional, and its files are used only for comparison.</summary>
    IfPresent,

    /// <summary>The cmdlet reads or writes files in the folder. A folder of another cluster is rejected.</summary>
    Needed,

    /// <summary>Any folder is accepted, without a check of its cluster.</summary>
    None,
}
