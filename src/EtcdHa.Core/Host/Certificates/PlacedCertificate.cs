using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>A certificate file on a host or in the staging folder.</summary>
/// <param name="Pem">The PEM certificates in the file. Any other content of the file, such as a private key, is left out.</param>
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

    // The safety rules and the diagnosis read each certificate many times, so each text is parsed only once.
    private static readonly ConditionalWeakTable<string, IReadOnlyList<CertificateDocument?>> Parsed = [];

    /// <summary>All certificates in the PEM file, with null in place of a damaged one.</summary>
    public IReadOnlyList<CertificateDocument?> Documents => Parsed.GetValue(Pem, CertificateDocument.ReadAll);

    /// <summary>The first certificate in the PEM file; null if that certificate cannot be parsed.</summary>
    public CertificateDocument? Document => Documents is [var first, ..] ? first : null;

    public IEnumerable<string> Fingerprints => Documents.OfType<CertificateDocument>().Select(c => c.Sha256);

    /// <summary>
    /// Returns a query that reads certificate files from a directory on a host. Each name is a relative path without the .crt extension,
    /// such as <c>etcd/peer</c>. The query's result maps each name to its certificate. Missing files are left out.
    /// </summary>
    public static HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> Query(string directory, IEnumerable<string> names)
        => Query(names, file => UnixPath.Join(directory, file));

    /// <inheritdoc cref="Query(string, IEnumerable{string})"/>
    /// <param name="pathOf">Returns the path on the host for a name with the .crt extension.</param>
    public static HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> Query(
        IEnumerable<string> names, Func<string, string> pathOf) => new(
        Function.ReplaceLineEndings("\n")
        + string.Concat(names.Select(name => $"placed {PosixShell.Join(name, pathOf(name + ".crt"))}\n")),
        answer => answer.Rows("placed", 3).ToDictionary(
            row => row[0],
            row => new PlacedCertificate(
                Encoding.UTF8.GetString(Convert.FromBase64String(row[2])),
                DateTimeOffset.FromUnixTimeSeconds(long.Parse(row[1], CultureInfo.InvariantCulture)))));

    /// <summary>Checks whether this CA file and another CA file contain at least one identical certificate.</summary>
    public bool Overlaps(PlacedCertificate other) => Fingerprints.Intersect(other.Fingerprints).Any();

    /// <summary>
    /// Checks whether this certificate, which was read from a host, is valid and newer than its counterpart in the staging folder.
    /// </summary>
    /// <param name="staged">The staging folder's certificate.</param>
    /// <param name="ca">The host's CA file.</param>
    /// <param name="validity">The configured validity period of the staging folder's certificate.</param>
    /// <param name="now">The current time.</param>
    public bool Supersedes(PlacedCertificate staged, PlacedCertificate ca, TimeSpan validity, DateTimeOffset now)
    {
        if (Document is not { } own || staged.Document is not { } other || own.Sha256 == other.Sha256 || own.NotAfter < now
            || own.CommonName != other.CommonName
            || CertificateChain.Verify(Documents, ca.Documents, now).Ca is null)
        {
            return false;
        }

        // Estimate when the certificate in the staging folder was issued. The certificate's notBefore field cannot be used, because kubeadm
        // copies that field from the CA. The first estimate is the file's modification time; this estimate is too late if the folder was
        // copied. The second estimate is notAfter minus the configured validity period; this estimate is too late if the user shortened
        // that period afterwards. Use the earlier estimate.
        DateTimeOffset issued = new[] { staged.WrittenAt, other.NotAfter - validity }.Min();
        return own.NotBefore == other.NotBefore ? WrittenAt > issued : own.NotBefore > other.NotBefore;
    }
}
