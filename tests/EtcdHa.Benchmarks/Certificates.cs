using EtcdHa.Core.Staging;

namespace EtcdHa.Benchmarks;

/// <summary>Does the work of New-EtcdCertificateSet.</summary>
internal static class Certificates
{
    /// <summary>Creates a cluster's CA and the certificates of every member.</summary>
    public static async Task MakeAsync(EtcdTopology topology, string folder)
    {
        StagingFolder staging = new(folder);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        await staging.Ca.EnsureAsync(topology, now, CancellationToken.None).ConfigureAwait(false);
        await Task.WhenAll(topology.Members.Select(
            member => staging.Certificates(topology, member, now).EnsureAsync(CertificateReplacement.None, CancellationToken.None)))
            .ConfigureAwait(false);
    }
}
