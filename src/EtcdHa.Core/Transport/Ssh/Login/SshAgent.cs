using System.Buffers.Binary;
using System.IO.Pipes;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.SshNet;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// An ssh-agent client that opens one connection per request. It does not trust the agent, and limits the size, the number of keys and the
/// time of each response.
/// </summary>
/// <param name="path">The path of the agent's Unix socket, or of a Windows named pipe such as <c>\\.\pipe\openssh-ssh-agent</c>.</param>
/// <param name="signTimeout">Long by default, because an agent may ask its user for confirmation.</param>
internal sealed class SshAgent(string path, TimeSpan? listTimeout = null, TimeSpan? signTimeout = null)
{
    private const string PipePrefix = @"\\.\pipe\";

    private readonly TimeSpan _listTimeout = listTimeout ?? TimeSpan.FromSeconds(5);
    private readonly TimeSpan _signTimeout = signTimeout ?? TimeSpan.FromSeconds(60);

    public string Path => path;

    /// <summary>The name of a Windows pipe without its prefix; null for a socket. As in OpenSSH, slashes count as backslashes.</summary>
    public static string? PipeName(string path)
    {
        string backslashed = path.Replace('/', '\\');
        return backslashed.StartsWith(PipePrefix, StringComparison.OrdinalIgnoreCase) ? backslashed[PipePrefix.Length..] : null;
    }

    /// <exception cref="EtcdSshAuthenticationException"><c>SshAgentUnavailable</c>: the agent did not respond, or its response is
    /// invalid.</exception>
    public Task<IReadOnlyList<SshAgentIdentity>> ListAsync(CancellationToken cancellationToken) =>
        QueryAsync(SshAgentMessages.List(), answer => SshAgentMessages.Identities(answer.Span), _listTimeout, cancellationToken);

    /// <param name="blob">The key or certificate, as the agent listed it.</param>
    /// <param name="algorithm">The signature's algorithm, such as <c>rsa-sha2-512</c>.</param>
    /// <returns>The signature in wire format.</returns>
    /// <exception cref="EtcdSshAuthenticationException"><c>SshAgentUnavailable</c>: the agent did not respond, refused to sign, or used
    /// another algorithm.</exception>
    public Task<byte[]> SignAsync(ReadOnlyMemory<byte> blob, byte[] data, string algorithm, CancellationToken cancellationToken)
    {
        byte flags = algorithm switch { SshAlgorithms.RsaSha256 => 2, SshAlgorithms.RsaSha512 => 4, _ => 0 };
        byte[] question = SshAgentMessages.Sign(blob.Span, data, flags);
        return QueryAsync(question, answer => SshAgentMessages.Signature(answer.Span, algorithm), _signTimeout, cancellationToken);
    }

    private async Task<T> QueryAsync<T>(
        byte[] message, Func<ReadOnlyMemory<byte>, T> read, TimeSpan time, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(time);
        try
        {
            return read(await ExchangeAsync(message, limit.Token));
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Unavailable(null, FormattableString.Invariant($"the SSH agent did not respond within {time.TotalSeconds} seconds"));
        }
        catch (FormatException e)
        {
            throw Unavailable(e, e.Message);
        }
        catch (Exception e) when (e is IOException or SocketException or UnauthorizedAccessException or TimeoutException
            or NotSupportedException or ArgumentException)
        {
            throw Unavailable(e, SshErrors.Clause(e.Message));
        }
    }

    private async Task<ReadOnlyMemory<byte>> ExchangeAsync(byte[] message, CancellationToken cancellationToken)
    {
        Stream stream = await ConnectAsync(cancellationToken);
        await using (stream)
        {
            await stream.WriteAsync(SshWireReader.EncodeString(message), cancellationToken);
            byte[] header = new byte[sizeof(uint)];
            await stream.ReadExactlyAsync(header, cancellationToken);
            uint length = BinaryPrimitives.ReadUInt32BigEndian(header);
            if (length > SshAgentMessages.MaximumLength)
            {
                throw new FormatException("the response is not a valid ssh-agent message");
            }

            byte[] answer = new byte[length];
            await stream.ReadExactlyAsync(answer, cancellationToken);
            return answer;
        }
    }

    private async Task<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        if (PipeName(path) is { } pipe)
        {
            NamedPipeClientStream client = new(".", pipe, PipeDirection.InOut, PipeOptions.Asynchronous);
            try
            {
                await ConnectAsync(client, pipe, cancellationToken);
                return client;
            }
            catch
            {
                await client.DisposeAsync();
                throw;
            }
        }

        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    // Retries only while the pipe is busy. .NET's own timeout would also wait for a pipe that does not exist.
    private static async Task ConnectAsync(NamedPipeClientStream client, string pipe, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await client.ConnectAsync(timeout: 0, cancellationToken);
                return;
            }
            catch (TimeoutException)
            {
                if (!PipeExists(pipe))
                {
                    throw new FileNotFoundException("the named pipe does not exist, so no SSH agent is running");
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), cancellationToken);
        }
    }

    // File.Exists would connect to the pipe and use up one of its instances (dotnet/runtime#69604).
    private static bool PipeExists(string pipe)
    {
        const int ErrorFileNotFound = 2;
        return OperatingSystem.IsWindows()
            && (WaitNamedPipe(PipePrefix + pipe, milliseconds: 1) || Marshal.GetLastPInvokeError() != ErrorFileNotFound);
    }

    [DllImport("kernel32", EntryPoint = "WaitNamedPipeW", CharSet = CharSet.Unicode, SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern bool WaitNamedPipe(string name, uint milliseconds);

    private EtcdSshAuthenticationException Unavailable(Exception? cause, string reason) =>
        new(cause, EtcdError.SshAgentUnavailable, path, reason) { Subject = path };
}
