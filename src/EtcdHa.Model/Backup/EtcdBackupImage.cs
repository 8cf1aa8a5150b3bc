namespace EtcdHa;

/// <summary>The image that a member ran when a backup was taken.</summary>
/// <param name="Member">The member's name.</param>
/// <param name="Image">What its manifest names.</param>
/// <param name="Digest">ID or digest on its host, <c>sha256:…</c>; null when no program there told it.</param>
public sealed record EtcdBackupImage(string Member, string Image, string? Digest)
{
    /// <summary>Member and image.</summary>
    public override string ToString() => $"{Member}: {Image}";
}
