using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Files;

/// <summary>The contents of a host's certificates directory: the full certificates, and only the public key of each private key.</summary>
internal sealed class MemberFilesInspection(
    Dictionary<string, string> certificates, Dictionary<string, string> publicKeys, IReadOnlyList<string> found)
{
    // A key is "unreadable" if openssl cannot derive its public key. Without openssl, the public key is unknown.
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

    /// <summary>The marker for a private key whose public key cannot be derived.</summary>
    internal const string Unreadable = "unreadable";

    /// <summary>All paths except directories in the certificates directory (following links) and in the SSH user's <c>~/pki</c>.</summary>
    public IReadOnlyList<string> Found => found;

    // The kubeadm guide copies files through the home directory, which can leave keys in ~/pki. Links there are not followed.
    /// <param name="known">Keys whose public key is already known. The host skips openssl for a file with the same checksum.</param>
    public static HostQuery<MemberFilesInspection> Query(
        string root, IReadOnlyList<string> names, IReadOnlyDictionary<string, StagedKey> known)
    {
        return new(
            Functions + string.Concat(names.Select(Ask)) + $"found -L {PosixShell.Quote(root)}\nfound -P \"$home/pki\"\n",
            answer => Read(answer, names));

        string Ask(string name)
        {
            string path = PosixShell.Quote(UnixPath.Join(root, name));
            string sha256 = known.GetValueOrDefault(name)?.Sha256 ?? "unknown";
            return StagedFile.IsKeyPath(name) ? $"public_key {path} {sha256}\n" : $"certificate {path}\n";
        }
    }

    /// <exception cref="EtcdHostException"><c>HostResponseInvalid</c>.</exception>
    public static MemberFilesInspection Read(RemoteAnswer answer, IReadOnlyList<string> names)
    {
        string[] keyNames = [.. names.Where(StagedFile.IsKeyPath)];
        string[] certificateNames = [.. names.Except(keyNames, StringComparer.Ordinal)];
        string[] reported = answer.Values("crt");
        string[] keys = answer.Values("pub");
        bool isComplete = reported.Length == certificateNames.Length && keys.Length == keyNames.Length;
        if (!isComplete || reported.Concat(keys.Where(k => k != Unreadable)).Any(text => !Base64.IsValid(text)))
        {
            throw answer.Unreadable();
        }

        return new MemberFilesInspection(
            Present(certificateNames, reported).ToDictionary(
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

    /// <summary>Returns the public key of a key file; null if the host has no openssl, or the file is unreadable or missing.</summary>
    public CertificateKey? PublicKey(string name) => publicKeys.TryGetValue(name, out string? answer) && answer != Unreadable
        ? CertificateKey.FromPublicKeyInfo(Convert.FromBase64String(answer))
        : null;
}
