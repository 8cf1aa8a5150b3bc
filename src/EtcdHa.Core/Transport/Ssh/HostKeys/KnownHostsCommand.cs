using System.Text;
using EtcdHa.Core.Transport.Ssh.Commands;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Runs a KnownHostsCommand for one connection (sshconnect.c, load_hostkeys_command): before the handshake, to choose the key types, and
/// with the key that the host presents, to verify it. A command whose arguments are the same both times runs once.
/// </summary>
internal sealed class KnownHostsCommand(ResolvedSshTarget target, CancellationToken cancellationToken)
{
    private const string None = "NONE";

    private readonly Dictionary<SshCommand, KnownHostsFile> _outputs = [];

    /// <summary>Creates the command line. The argument returns the value of a token about the host key; null for another token.</summary>
    public delegate SshCommand Template(Func<char, string?> keyToken);

    /// <summary>Returns the command's lines for the host. Unlike a file, it is not searched for the name without its port.</summary>
    /// <param name="presented">The key or certificate to verify; null before the handshake.</param>
    /// <param name="fingerprint">For a certificate, the fingerprint of its key.</param>
    /// <exception cref="EtcdSshConfigException"><c>SshConfigCommandFailed</c>, <c>SshConfigTokenUnsafe</c>.</exception>
    public IEnumerable<KnownHostsEntry> EntriesOf(string name, SshHostKey? presented, string? fingerprint)
    {
        if (name != target.KnownHostsName.Text)
        {
            return [];
        }

        SshCommand command = target.KnownHostsCommand!(token => token switch
        {
            'H' => name,
            'I' => presented is null ? "ORDER" : "HOSTNAME",
            't' => presented?.Type ?? None,
            'f' => fingerprint ?? None,
            'K' => presented is null ? None : Convert.ToBase64String(presented.Blob.Span),
            _ => null,
        });
        lock (_outputs)
        {
            if (!_outputs.TryGetValue(command, out KnownHostsFile? output))
            {
                output = Run(command);
                _outputs[command] = output;
            }

            return output.Entries.Select(entry => entry with { IsFromCommand = true });
        }
    }

    private KnownHostsFile Run(SshCommand command)
    {
        StringBuilder text = new();
        SshCommandProcess.Run(command, Keep, exitCode => exitCode == 0, target.ConnectTimeout, cancellationToken);
        if (text.Length > KnownHostsStore.MaximumLength)
        {
            throw new EtcdSshConfigException(
                EtcdError.SshConfigCommandFailed, command.Source, $"wrote more than {KnownHostsStore.MaximumLength >> 20} MiB");
        }

        return KnownHostsFile.Parse(command.Source, text.ToString());

        void Keep(byte[] part)
        {
            if (text.Length <= KnownHostsStore.MaximumLength)
            {
                text.Append(Encoding.Latin1.GetString(part));
            }
        }
    }
}
