using System.Text;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Encodes the ssh-agent requests for listing keys and signing, and parses the responses (draft-ietf-sshm-ssh-agent). Performs no I/O.
/// </summary>
internal static class SshAgentMessages
{
    /// <summary>In bytes (OpenSSH's ssh-agent.c, AGENT_MAX_LEN).</summary>
    public const int MaximumLength = 256 << 10;

    /// <summary>The maximum number of keys that an agent may list (authfd.c, MAX_AGENT_IDENTITIES).</summary>
    public const int MaximumIdentities = 2048;

    private const byte Failure = 5;
    private const byte RequestIdentities = 11;
    private const byte IdentitiesAnswer = 12;
    private const byte SignRequest = 13;
    private const byte SignResponse = 14;

    // Longer comments are truncated, because they are shown in messages.
    private const int MaximumComment = 100;

    /// <summary>The request has no length prefix.</summary>
    public static byte[] List() => [RequestIdentities];

    /// <summary>The request has no length prefix.</summary>
    /// <param name="flags">2 for RSA with SHA-256, 4 for RSA with SHA-512, 0 for the key type's default.</param>
    public static byte[] Sign(ReadOnlySpan<byte> blob, ReadOnlySpan<byte> data, byte flags) =>
        [SignRequest, .. SshWireReader.EncodeString(blob), .. SshWireReader.EncodeString(data), 0, 0, 0, flags];

    /// <summary>Omits corrupt keys and keys of unsupported types.</summary>
    /// <param name="answer">The response, without the length prefix.</param>
    /// <exception cref="FormatException">The response is not a key list. The message can be shown to the user.</exception>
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

    /// <summary>Returns the signature in wire format: the algorithm's name and the signature's bytes.</summary>
    /// <exception cref="FormatException">There is no signature with <paramref name="algorithm"/>. The message can be shown to the
    /// user.</exception>
    public static byte[] Signature(ReadOnlySpan<byte> answer, string algorithm)
    {
        SshWireReader reader = new(Body(answer, SignResponse));
        if (!reader.TryReadString(out ReadOnlySpan<byte> signature))
        {
            throw new FormatException("the signature from the ssh-agent is truncated");
        }

        // An agent that ignores the requested RSA algorithm signs with SHA-1, which the host would count as a failed login.
        SshWireReader parts = new(signature);
        return parts.TryReadText(out string name) && name == algorithm
            ? signature.ToArray()
            : throw new FormatException($"the ssh-agent did not sign with the requested algorithm, {algorithm}");
    }

    private static ReadOnlySpan<byte> Body(ReadOnlySpan<byte> answer, byte type)
    {
        if (answer.IsEmpty)
        {
            throw new FormatException("the ssh-agent's response is empty");
        }

        if (answer[0] != type)
        {
            throw new FormatException(
                answer[0] == Failure ? "the ssh-agent refused the request" : "the response is not a valid ssh-agent message");
        }

        return answer[1..];
    }

    // A key's comment is untrusted text.
    private static string Comment(ReadOnlySpan<byte> bytes) =>
        SshErrors.Clause(Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, MaximumComment)]));
}

/// <summary>A key that an ssh-agent holds.</summary>
/// <param name="Listed">The key or certificate as the agent lists it.</param>
/// <param name="Certificate">Null if the entry is a plain key.</param>
internal sealed record SshAgentIdentity(SshHostKey Listed, SshCertificate? Certificate, string Comment)
{
    public SshHostKey Key => Certificate?.Key ?? Listed;
}
