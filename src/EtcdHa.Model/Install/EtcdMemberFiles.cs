namespace EtcdHa;

/// <summary>The files of one member on its host.</summary>
public sealed record EtcdMemberFiles : EtcdHostResult
{
    /// <summary>Whether <c>ca.key</c> was included in the copied files.</summary>
    public required bool IncludesCaKey { get; init; }
}
