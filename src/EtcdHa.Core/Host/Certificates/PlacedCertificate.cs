using System.Globalization;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>A certificate file on a host or in the staging folder.</summary>
/// <param name="Pem">The file's certificates, without anything else that the file holds.</param>
/// <param name="WrittenAt">The file's modification time.</param>
internal sealed record PlacedCertificate(string Pem, DateTimeOffset WrittenAt)
{
    private const string Function = """
        placed() {
            [ -f "$2" ] || return 0
            printf 'placed|%s|%s|%s\n' "$1" "$(stat -L -c %Y -- "$2")" \
                "$(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$2" | head -c 65536 | base64 -w0)"
        }

        """;

    /// <summary>The first certificate; null if it cannot be read.</summary>
    public CertificateDocument? Document => CertificateDocument.TryRead(Pem, out _);

    /// <summary>
    /// Returns a query that reads the named certificates from a directory on a host. The query's result is keyed by kubeadm's base name,
    /// such as <c>etcd/peer</c>, and omits missing files.
    /// </summary>
    public static HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> Query(string directory, IEnumerable<string> names) => new(
        Function.ReplaceLineEndings("\n")
        + string.Concat(names.Select(name => $"placed {PosixShell.Join(name, UnixPath.Join(directory, name + ".crt"))}\n")),
        answer => answer.Rows("placed", 3).ToDictionary(
            row => row[0],
            row => new PlacedCertificate(
                Encoding.UTF8.GetString(Convert.FromBase64String(row[2])),
                DateTimeOffset.FromUnixTimeSeconds(long.Parse(row[1], CultureInfo.InvariantCulture)))));

    /// <summary>Checks whether two CA files have a certificate in common.</summary>
    public bool Overlaps(PlacedCertificate other) => Fingerprints.Intersect(other.Fingerprints).Any();

    /// <summary>
    /// Checks whether this certificate, which was found on a host, is valid and newer than the certificate in the staging folder.
    /// </summary>
    /// <param name="staged">The staging folder's certificate.</param>
    /// <param name="ca">The host's CA file.</param>
    /// <param name="validity">The validity period that the staged certificate was issued with.</param>
    /// <param name="now">The current time.</param>
    public bool Supersedes(PlacedCertificate staged, PlacedCertificate ca, TimeSpan validity, DateTimeOffset now)
    {
        if (Document is not { } own || staged.Document is not { } other || own.Sha256 == other.Sha256 || own.NotAfter < now
            || own.CommonName != other.CommonName
            || !CertificateDocument.ReadAll(ca.Pem).Any(issuer => issuer is not null && own.WhyNotSignedBy(issuer) is null))
        {
            return false;
        }

        // Estimate when the staging folder's certificate was issued. notBefore is unreliable, because kubeadm copies it from the CA. The
        // file's modification time is too late if the folder was copied. notAfter minus the validity period is too late if the configured
        // period was shortened afterwards. So use the earlier of these two times.
        DateTimeOffset issued = new[] { staged.WrittenAt, other.NotAfter - validity }.Min();
        return own.NotBefore == other.NotBefore ? WrittenAt > issued : own.NotBefore > other.NotBefore;
    }

    private IEnumerable<string> Fingerprints => CertificateDocument.ReadAll(Pem).OfType<CertificateDocument>().Select(c => c.Sha256);
}
