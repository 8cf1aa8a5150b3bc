namespace EtcdHa.Core.Host.Records;

/// <summary>An unfinished operation of a newer version. The cluster's state cannot show whether it is over, so it always counts.</summary>
/// <param name="Name">The name of the file.</param>
internal sealed record UnknownRecord(string Name) : OperationRecord(OperationKind.Other)
{
    public override string ToString() => $"{Folder}/{Name}";
}
