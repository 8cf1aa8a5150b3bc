using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>
/// The certificates and keys that were found in a host's certificates directory. For a private key, only its public key is read from the
/// host.
/// </summary>
internal sealed class MemberFilesInspection(
    Dictionary<string, string> certificates, Dictionary<string, string> publicKeys, IReadOnlyList<string> found)
{
    // Defines two shell functions. "certificate" prints the content of a certificate file. "public_key" prints the public key that belongs
    // to a private key file. If openssl cannot read the private key file, "public_key" prints the word "unreadable". If openssl is not
    // installed, it prints an empty value.
    internal const string Functions = """
        certificate() { if [ -f "$1" ]; then printf 'crt|%s\n' "$(base64 -w0 < "$1")"; else echo 'crt|'; fi; }
        public_key() {
            case $sums in *"$2  $1"*) echo 'pub|'; return 0 ;; esac
            if [ ! -f "$1" ] || ! command -v openssl >/dev/null; then echo 'pub|'
            elif public=$(openssl pkey -in "$1" -passin pass: -pubout -outform DER 2>/dev/null | base64 -w0) && [ -n "$public" ]; then
                printf 'pub|%s\n' "$public"
            else echo 'pub|unreadable'; fi
        }
        found() { [ ! -d "$2" ] || find "$1" "$2" ! -type d -print0 | tr '\n\000' '?\n' | sed 's/^/found|/'; }

        """;

    /// <summary>The word that a host prints in place of a public key if openssl cannot read the private key file.</summary>
    internal const string Unreadable = "unreadable";

    /// <summary>
    /// The paths of all files found in the certificates directory and in the SSH user's <c>~/pki</c>. Directories are not listed. Symbolic
    /// links are followed only in the certificates directory.
    /// </summary>
    public IReadOnlyList<string> Found => found;

    /// <summary>
    /// Returns a query that inspects a host's certificates directory. The query also lists the files in ~/pki, because operators who follow
    /// the kubeadm HA etcd guide may have left private keys there. Symbolic links in ~/pki are not followed.
    /// </summary>
    /// <param name="known">The private keys in the staging folder. For a key file on the host that is identical to one of these keys, the
    /// public key is already known, so the query does not run openssl.</param>
    /// <param name="pathOf">Returns the path on the host for each of the names.</param>
    public static HostQuery<MemberFilesInspection> Query(
        string root, IReadOnlyList<string> names, IReadOnlyDictionary<string, StagedKey> known, Func<string, string> pathOf)
    {
        return new(
            Functions + string.Concat(names.Select(QueryFor)) + $"found -L {PosixShell.Quote(root)}\nfound -P \"$home/pki\"\n",
            answer => Read(answer, names));

        string QueryFor(string name)
        {
            string path = PosixShell.Quote(pathOf(name));
            string sha256 = known.GetValueOrDefault(name)?.Sha256 ?? "unknown";
            return StagedFile.IsKeyPath(name) ? $"public_key {path} {sha256}\n" : $"certificate {path}\n";
        }
    }

    /// <summary>Parses a host's output for the query that inspects the host's certificates and keys.</summary>
    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>: the output is incomplete or malformed.</exception>
    public static MemberFilesInspection Read(RemoteAnswer answer, IReadOnlyList<string> names)
    {
        string[] keyNames = [.. names.Where(StagedFile.IsKeyPath)];
        string[] certificateNames = [.. names.Except(keyNames, StringComparer.Ordinal)];
        string[] certificateRows = answer.Values("crt");
        string[] keys = answer.Values("pub");
        bool isComplete = certificateRows.Length == certificateNames.Length && keys.Length == keyNames.Length;
        if (!isComplete || certificateRows.Concat(keys.Where(k => k != Unreadable)).Any(text => !Base64.IsValid(text)))
        {
            throw answer.Unreadable();
        }

        return new MemberFilesInspection(
            Present(certificateNames, certificateRows).ToDictionary(
                p => p.Name, p => Encoding.UTF8.GetString(Convert.FromBase64String(p.Text))),
            Present(keyNames, keys).ToDictionary(p => p.Name, p => p.Text),
            answer.Values("found"));

        static IEnumerable<(string Name, string Text)> Present(string[] names, string[] texts)
            => names.Zip(texts).Where(p => p.Second.Length > 0);
    }

    /// <summary>Returns the text of a certificate file; null if the file is missing or empty.</summary>
    public string? Certificate(string name) => certificates.GetValueOrDefault(name);

    /// <summary>Checks whether the host's openssl failed to read a key, because the file is damaged, encrypted or not a key.</summary>
    public bool IsUnreadable(string name) => publicKeys.GetValueOrDefault(name) == Unreadable;

    /// <summary>
    /// Returns the public key that the host derived from a private key file. Returns null if the host has no openssl, or the file is
    /// unreadable or missing.
    /// </summary>
    public CertificateKey? PublicKey(string name) => publicKeys.TryGetValue(name, out string? answer) && answer != Unreadable
        ? CertificateKey.FromPublicKeyInfo(Convert.FromBase64String(answer))
        : null;
}
