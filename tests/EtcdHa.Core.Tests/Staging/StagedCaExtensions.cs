using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

internal static class StagedCaExtensions
{
    /// <summary>Reads the files and imports them, as Import-EtcdCertificateAuthority does.</summary>
    public static EtcdCertificateAuthority Import(
        this StagedCa staged, string certificatePath, string? keyPath, DateTimeOffset now, bool force, bool isInUse = false)
    {
        using SuppliedCa supplied = SuppliedCa.Read(certificatePath, keyPath);
        return staged.Import(supplied, now, force, isInUse);
    }
}
