using System.Security;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;
using Renci.SshNet;
using Renci.SshNet.Common;
using Renci.SshNet.Security;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>Reads key and certificate files from the workstation's disk.</summary>
internal static class SshKeyFiles
{
    private const int MaximumLength = 1 << 20;

    private const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    /// <summary>Uses no passphrase. Of an encrypted key, only the public key is read, if it is available.</summary>
    public static SshIdentityFile Read(string path)
    {
        SshHostKey? named = ReadPublicKey(path + ".pub");
        return Open(path, named, content =>
        {
            SshHostKey? key = SshKeyFileText.EmbeddedPublicKey(content) ?? named;
            if (SshKeyFileText.Refusal(content) is { } refusal)
            {
                return new SshIdentityFile(path, SshKeyFileText.PublicKey(content) ?? key) { Problem = Error(refusal, path) };
            }

            if (SshKeyFileText.IsEncryptedPkcs8(content))
            {
                return new SshIdentityFile(path, named) { IsEncrypted = true };
            }

            try
            {
                return new SshIdentityFile(path, Load(content, null));
            }
            catch (SshPassPhraseNullOrEmptyException)
            {
                return new SshIdentityFile(path, key) { IsEncrypted = true };
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // Omit the parser's error message, because it may quote the private key file.
                return new SshIdentityFile(path, key) { Problem = Error(EtcdError.SshIdentityFileInvalid, path) };
            }
        });
    }

    /// <summary>If decryption fails, the result's Problem is <c>SshPassphraseIncorrect</c>.</summary>
    public static SshIdentityFile Decrypt(string path, SecureString passphrase) => Open(path, null, content =>
    {
        try
        {
            return new SshIdentityFile(path, SecretText.Use(passphrase, text => Load(content, text)));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // In some key formats, a wrong passphrase cannot be distinguished from a corrupt file.
            SshHostKey? key = SshKeyFileText.EmbeddedPublicKey(content);
            return new SshIdentityFile(path, key) { IsEncrypted = true, Problem = Error(EtcdError.SshPassphraseIncorrect, path) };
        }
    });

    /// <exception cref="EtcdSshAuthenticationException"><c>SshIdentityFileUnreadable</c>, <c>SshCertificateInvalid</c>.</exception>
    public static SshCertificate ReadCertificate(string path) =>
        SshKeyFileText.PublicKey(ReadContent(path, isPrivate: false)) is { } key
            && SshCertificate.FromBlob(key.Blob.Span) is { } certificate
            ? certificate
            : throw Error(EtcdError.SshCertificateInvalid, path);

    // Clears the file's bytes after parsing. A read error becomes the result's Problem instead of being thrown.
    private static SshIdentityFile Open(string path, SshHostKey? named, Func<byte[], SshIdentityFile> read)
    {
        byte[] content = [];
        try
        {
            content = ReadContent(path, isPrivate: true);
            return read(content);
        }
        catch (EtcdSshAuthenticationException e)
        {
            return new SshIdentityFile(path, named) { Problem = e };
        }
        finally
        {
            Array.Clear(content);
        }
    }

    private static PrivateKeyFile Load(byte[] content, string? passphrase)
    {
        using MemoryStream stream = new(content, writable: false);
        PrivateKeyFile file = new(stream, passphrase);
        if (file.Key is ED25519Key && Pkcs8Ed25519.Read(content, passphrase) is { } key)
        {
            file.Dispose();
            return new PrivateKeyFile(key);
        }

        return file;
    }

    private static SshHostKey? ReadPublicKey(string path)
    {
        try
        {
            return File.Exists(path) ? SshKeyFileText.PublicKey(ReadContent(path, isPrivate: false)) : null;
        }
        catch (EtcdSshAuthenticationException)
        {
            return null;
        }
    }

    private static byte[] ReadContent(string path, bool isPrivate)
    {
        try
        {
            using FileStream stream = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            byte[] content = stream.Length <= MaximumLength ? new byte[stream.Length] : throw new IOException("the file exceeds 1 MiB");
            stream.ReadExactly(content);

            // Like ssh, reject a private key file that other users can access. Read the permissions from the open file handle. A file that
            // holds only a public key may have any permissions.
            bool isTooOpen = isPrivate && !OperatingSystem.IsWindows() && (File.GetUnixFileMode(stream.SafeFileHandle) & Others) != 0;
            if (isTooOpen && SshKeyFileText.PublicKey(content) is null)
            {
                Array.Clear(content);
                throw Error(EtcdError.SshIdentityFilePermissionsTooOpen, path);
            }

            return content;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException or ArgumentException)
        {
            throw new EtcdSshAuthenticationException(e, EtcdError.SshIdentityFileUnreadable, path, SshErrors.Clause(e.Message))
            {
                Subject = path,
            };
        }
    }

    private static EtcdSshAuthenticationException Error(EtcdError id, string path) => new(id, path) { Subject = path };
}
