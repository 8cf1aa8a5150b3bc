using System.Text;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Encodes the ssh-agent requests for listing keys and signing, and parses the responses (draft-ietf-sshm-ssh-agent). Performs no I/O.
/// </summary>
internal static class SshAgentMessages
{
    /// <summary>The maximum length, in bytes, of a message to or from the ssh-agent (OpenSSH's ssh-agent.c, AGENT_MAX_LEN).</summary>
    public const int MaximumLength = 256 << 10;

    /// <summary>The maximum number of keys that an agent may list (authfd.c, MAX_AGENT_IDENTITIES).</summary>
    public const int MaximumIdentities = 2048;

    private const byte Failure = 5;
    private const byte RequestIdentities = 11;
    private const byte IdentitiesAnswer = 12;
    private const byte SignRequest = 13;
    private const byte SignResponse = 14;

    // The maximum length of an SSH key's comment. Longer comments are truncated, because they are shown in messages.
    private const int MaximumComment = 100;

    /// <summary>Builds the request that lists the agent's keys, without the length prefix.</summary>
    public static byte[] List() => [RequestIdentities];

    /// <summary>
    /// Builds the message that asks the ssh-agent to sign data. The message does not include the protocol's length prefix.
    /// </summary>
    /// <param name="flags">Selects the signature algorithm: 2 for RSA with SHA-256, 4 for RSA with SHA-512, 0 for the key type's
    /// default.</param>
    public static byte[] Sign(ReadOnlySpan<byte> blob, ReadOnlySpan<byte> data, byte flags) =>
        [SignRequest, .. SshWireReader.EncodeString(blob), .. SshWireReader.EncodeString(data), 0, 0, 0, flags];

    /// <summary>Parses the ssh-agent's response to a request for its list of keys.</summary>
    /// <param name="answer">The response, without the length prefix.</param>
    /// <returns>The keys. Corrupt keys and keys of unsupported types are omitted.</returns>
    /// <exception cref="FormatException">The response is not a valid key list. The exception's message is suitable for showing to the
    /// user.</exception>
    public static IReadOnlyList<SshAgentIdentity> Identities(ReadOnlySpan<byte> answer)
    {
        SshWireReader reader = new(Body(answer, IdentitiesAnswer));
        if (!reader.TryReadUInt32(out uint count) || count > MaximumIdentities)
        {
            throw new FormatException($"the ssh-agent reports more keys than the limit of {MaximumIdentities}");
        }

        List<SshAgentIdentity> identities = [];
        for (uint i = 0; i < count; i++)
        {
            if (!reader.TryReadString(out ReadOnlySpan<byte> blob) || !reader.TryReadString(out ReadOnlySpan<byte> comment))
            {
                throw new FormatException("the list of keys from the ssh-agent is truncated");
            }

            if (SshHostKey.FromBlob(blob) is { } key)
            {
                SshCertificate? certificate = SshCertificate.FromBlob(blob);
                if (certificate is not null || SshKeyFormat.IsPlainKey(blob))
                {
                    identities.Add(new SshAgentIdentity(key, certificate, Comment(comment)));
                }
            }
        }

        return identities;
    }

    /// <summary>Parses the ssh-agent's response to a signature request.</summary>
    /// <returns>The signature in wire format: the algorithm name and the signature bytes.</returns>
    /// <exception cref="FormatException">The response has no signature, or the signature's algorithm is not <paramref name="algorithm"/>.
    /// The exception's message is suitable for showing to the user.</exception>
    public static byte[] Signature(ReadOnlySpan<byte> answer, string algorithm)
    {
        SshWireReader reader = new(Body(answer, SignResponse));
        if (!reader.TryReadString(out ReadOnlySpan<byte> signature))
        {
            throw new FormatException("the signature from the ssh-agent is truncated");
        }

        // Check the signature's algorithm. An ssh-agent that ignores the requested RSA algorithm signs with SHA-1, and the host would count
        // that signature as a failed login attempt.
        SshWireReader parts = new(signature);
        return parts.TryReadText(out string name) && name == algorithm
            ? signature.ToArray()
            : throw new FormatException($"the ssh-agent did not sign with the requested algorithm, {algorithm}");
    }

    private static ReadOnlySpan<byte> Body(ReadOnlySpan<byte> answer, byte type) =>
        answer.IsEmpty ? throw new FormatException("the ssh-agent's response is empty")
        : answer[0] == type ? answer[1..]
        : answer[0] == Failure ? throw new FormatException("the ssh-agent refused the request")
        : throw new FormatException("the response is not a valid ssh-agent message");

    // Decodes the comment of a key in the ssh-agent. The comment is untrusted text, so it is reduced to one line without control
    // characters.
    private static string Comment(ReadOnlySpan<byte> bytes) =>
        SshErrors.Sanitize(Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, MaximumComment)]));
}

/// <summary>A key that an ssh-agent holds.</summary>
/// <param name="Listed">The key or certificate as the agent lists it.</param>
/// <param name="Certificate">The parsed certificate if the listed entry is a certificate; otherwise null.</param>
internal sealed record SshAgentIdentity(SshHostKey Listed, SshCertificate? Certificate, string Comment)
{
    public SshHostKey Key => Certificate?.Key ?? Listed;
}
