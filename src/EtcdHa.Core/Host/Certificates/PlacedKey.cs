using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>What a host's openssl found out about a private key file. The private key stays on the host.</summary>
/// <param name="PublicKey">Null if the file is missing, unreadable or known, or if the host has no openssl.</param>
/// <param name="IsUnreadable">Whether the file is damaged, encrypted or not a key.</param>
internal sealed record PlacedKey(CertificateKey? PublicKey, bool IsUnreadable)
{
    private const string Unreadable = "unreadable";

    // $sums has the checksums of the inspected paths.
    private const string Script = $$"""
        case $sums in *"$known  $path"*) public= ;; *)
            if [ ! -f "$path" ] || ! command -v openssl >/dev/null; then public=
            elif ! public=$(openssl pkey -in "$path" -passin pass: -pubout 2>/dev/null); then public={{Unreadable}}; fi ;;
        esac
        public=${public#*KEY-----}
        printf 'pub|'
        printf %s $(printf %s "${public%-----END*}")
        printf '|%s\n' "$path"
        """;

    /// <summary>Returns the query for a key file. The owner and the mode of the path are in <see cref="HostAnswer.State"/>.</summary>
    /// <param name="knownSha256">The checksum of a copy on the workstation. openssl does not run if the host's file is identical.</param>
    public static HostQuery<PlacedKey> Query(string path, string? knownSha256 = null) => new(
        $"path={PosixShell.Quote(path)} known={PosixShell.Quote(knownSha256 ?? "unknown")}\n{Script.ReplaceLineEndings("\n")}",
        answer => Read(answer, path))
    {
        Items = [new PendingFileItem(path, "", 0)],
    };

    /// <summary>
    /// Returns a query whose result is whether a file has the private key of one of the certificates; null if the host has no openssl. The
    /// host must sign a random text, because anybody can report a public key.
    /// </summary>
    public static HostQuery<bool?> IsKeyOfQuery(string path, string certificatesPem)
    {
        string challenge = "etcdha-challenge-" + RandomNumberGenerator.GetHexString(32);
        string sign = $"printf %s {challenge} | openssl dgst -sha256 -passin pass: -sign {PosixShell.Quote(path)} 2>/dev/null | base64 -w0";
        return new(
            $"if command -v openssl >/dev/null; then printf 'signature|%s\\n' \"$({sign})\"; fi",
            answer => answer.Value("signature") is not { } signature ? null
                : Base64.IsValid(signature) && CertificateDocument.ReadAll(certificatesPem).Any(
                    one => one?.HasSigned(Encoding.ASCII.GetBytes(challenge), Convert.FromBase64String(signature)) == true));
    }

    /// <summary>Parses the answers for a key file. Several queries can ask for it, with and without a known checksum.</summary>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public static PlacedKey Read(RemoteAnswer answer, string path)
        => answer.Rows("pub", 2).Where(row => row[1] == TerminalText.Sanitize(path)).Select(row => row[0]).MaxBy(key => key.Length) switch
        {
            "" => new(null, IsUnreadable: false),
            Unreadable => new(null, IsUnreadable: true),
            { } key when Base64.IsValid(key) => new(CertificateKey.FromPublicKeyInfo(Convert.FromBase64String(key)), IsUnreadable: false),
            _ => throw answer.Unreadable(),
        };
}
