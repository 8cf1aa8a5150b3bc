namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>A numeric user ID and group ID. The default value is root.</summary>
internal readonly record struct UnixUser(long Id, long Group)
{
    public bool IsRoot => Id == 0;

    /// <summary>Returns the IDs as chown expects them, such as <c>1501:1501</c>.</summary>
    public override string ToString() => $"{Id}:{Group}";
}
