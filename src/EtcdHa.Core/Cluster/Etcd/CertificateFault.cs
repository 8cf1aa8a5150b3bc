using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Describes what is wrong with a server or client certificate.</summary>
internal static class CertificateFault
{
    public const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    private const X509ChainStatusFlags NotOfThisCa = X509ChainStatusFlags.PartialChain
        | X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.NotSignatureValid;

    /// <summary>Trusts only the etcd CA. Revocation is not checked, because kubeadm's CAs publish no revocation list.</summary>
    public static X509ChainPolicy Policy(X509Certificate2Collection trust, string usage)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(trust);
        policy.ApplicationPolicy.Add(new Oid(usage));
        return policy;
    }

    /// <summary>Returns the first problem of a server certificate, or null if the certificate is valid.</summary>
    public static string? OfServer(X509Certificate2? certificate, X509Chain? chain, string host, DateTimeOffset now)
    {
        if (certificate is null || chain is null)
        {
            return "server sent no certificate";
        }

        // Do not match the host name against the common name. .NET does so by default, but Go, and therefore etcdctl, does not.
        string? fault = InChain(chain, now, "server");
        if (fault is null && !certificate.MatchesHostname(host, allowWildcards: true, allowCommonName: false))
        {
            fault = $"is not valid for {host} ({ValidFor(certificate)})";
        }

        return fault is null ? null : "server certificate " + RemoteText.Clean(fault);
    }

    /// <summary>
    /// Returns the first problem of the client certificate, or null. It only explains why a server refused the certificate.
    /// </summary>
    public static string? OfClient(EtcdClientCredentials credentials, DateTimeOffset now)
    {
        using var chain = new X509Chain { ChainPolicy = Policy(credentials.Trust, ClientAuthentication) };
        chain.ChainPolicy.ExtraStore.AddRange(credentials.Intermediates);
        return chain.Build(credentials.Certificate) ? null : InChain(chain, now, "client");
    }

    // Returns the first problem, or null. Like Go, this checks the chain only up to the first trusted certificate. .NET would require the
    // chain to end at a self-signed certificate.
    private static string? InChain(X509Chain chain, DateTimeOffset now, string side)
    {
        X509ChainStatusFlags found = Flags(chain.ChainStatus);
        X509Certificate2[] certificates = [.. chain.ChainElements.Select(e => e.Certificate)];
        int anchor = Array.FindIndex(
            certificates, Math.Min(1, certificates.Length), certificate => IsTrusted(certificate, chain.ChainPolicy.CustomTrustStore));
        if (anchor > 0)
        {
            certificates = certificates[..(anchor + 1)];
            found = Flags(chain.ChainElements.Take(anchor + 1).SelectMany(e => e.ChainElementStatus))
                & ~(X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot);
        }

        if ((found & NotOfThisCa) != 0)
        {
            return $"is not signed by the etcd CA (its issuer is {chain.ChainElements[0].Certificate.Issuer})";
        }

        // .NET checks the validity period of the last certificate in a chain only if that certificate is self-signed.
        if (ValidityProblem(certificates, now.UtcDateTime) is { } validityProblem)
        {
            return validityProblem;
        }

        if (found.HasFlag(X509ChainStatusFlags.NotValidForUsage))
        {
            return $"is not valid for {side} authentication (it lacks the extended key usage {side}Auth)";
        }

        return found == X509ChainStatusFlags.NoError ? null : $"is not accepted ({found})";
    }

    private static X509ChainStatusFlags Flags(IEnumerable<X509ChainStatus> statuses)
        => statuses.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);

    // X509Certificate.Equals would be unsafe: it compares only the issuer and the serial number, which an attacker can copy.
    private static bool IsTrusted(X509Certificate2 certificate, X509Certificate2Collection trust)
        => trust.Any(trusted => trusted.RawDataMemory.Span.SequenceEqual(certificate.RawDataMemory.Span));

    private static string? ValidityProblem(X509Certificate2[] certificates, DateTime now)
    {
        for (int i = 0; i < certificates.Length; i++)
        {
            X509Certificate2 certificate = certificates[i];
            string of = i == 0 ? "" : "is signed by a CA that ";
            if (certificate.NotAfter.ToUniversalTime() < now)
            {
                return $"{of}expired on {Utc(certificate.NotAfter)}";
            }

            if (certificate.NotBefore.ToUniversalTime() > now)
            {
                return $"{of}is not valid before {Utc(certificate.NotBefore)}";
            }
        }

        return null;
    }

    private static string ValidFor(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(san => san.EnumerateDnsNames().Concat(san.EnumerateIPAddresses().Select((IPAddress ip) => ip.ToString())))
            .ToList();
        return names.Count == 0 ? "it has no SANs" : "valid for " + string.Join(", ", names);
    }

    private static string Utc(DateTime time) =>
        time.ToUniversalTime().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
