namespace EtcdHa.Core.Transport.Shell;

/// <summary>
/// Binary data of any size that a script reads or writes. The data is transferred in bounded memory, on the script's own SSH channel.
/// The callbacks run on the threads of the SSH connection and may block. If a callback throws, the script is stopped, and the caller gets
/// that exception.
/// </summary>
internal sealed record RemoteStream
{
    /// <summary>
    /// Returns the next bytes that the script reads from file descriptor 3, or no bytes at the end. The bytes must stay valid until the
    /// next call.
    /// </summary>
    public Func<ReadOnlyMemory<byte>>? Read { get; init; }

    /// <summary>Receives the next bytes of the script's standard output. <see cref="RemoteOutput.Output"/> is then empty.</summary>
    public Action<ReadOnlyMemory<byte>>? Write { get; init; }
}
