namespace EtcdHa;

/// <summary>The image that a member ran when a backup was taken.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Image">The image in the member's manifest.</param>
/// <param name="Digest">The image ID or digest on the host, <c>sha256:…</c>; null if no container tool reported it.</param>
public sealed record EtcdBackupImage(string Member, string Image, string? Digest) : ICompactJson
{
    /// <summary>Returns the member name and the image.</summary>
    public override string ToString() => $"{Member}: {Image}";
}
