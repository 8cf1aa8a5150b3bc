using System.Text;
using EtcdHa.Core.Transport.Ssh.SshNet;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Commands;

/// <summary>The standard input and output of a ProxyCommand, as the connection to a host. Disposing of it ends the proxy.</summary>
internal sealed class ProxyCommandStream : Stream
{
    private const int MaximumPreBannerLength = 1024;

    private readonly ResolvedSshTarget _target;
    private readonly SshCommandProcess _process;
    private readonly TaskCompletionSource _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string _preBannerText = "";
    private volatile bool _hasEnded;

    // The state before EtcdHa ended the proxy.
    private ProxyState? _last;

    private ProxyCommandStream(ResolvedSshTarget target, SshCommandProcess process)
    {
        _target = target;
        _process = process;
    }

    public override bool CanRead => true;
    public override bool CanWrite => true;
    public override bool CanSeek => false;
    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    private ProxyState State => new(_hasEnded, _process.Exited.IsCompletedSuccessfully ? _process.Exited.Result : null);

    /// <exception cref="EtcdSshConfigException"><c>SshConfigCommandFailed</c>.</exception>
    public static async Task<ProxyCommandStream> StartAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (target.ProxyTurns is { } turns)
        {
            await turns.WaitAsync(cancellationToken);
        }

        try
        {
            return new ProxyCommandStream(target, new SshCommandProcess(target.ProxyCommand!));
        }
        catch (EtcdSshException)
        {
            target.ProxyTurns?.Release();
            throw;
        }
    }

    /// <summary>Starts the proxy, and waits until sshd greets through it or it ends. There is no time limit.</summary>
    /// <exception cref="EtcdSshException">The reason why sshd has not greeted.</exception>
    public static async Task AwaitGreetingAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        await using ProxyCommandStream proxy = await StartAsync(target, cancellationToken);

        // A gateway that shares its port with other protocols waits for the client's banner.
        proxy.Write("SSH-2.0-EtcdHa\r\n"u8);
        await Task.WhenAny(proxy.CopyToAsync(Null, CancellationToken.None), proxy._greeted.Task).WaitAsync(cancellationToken);
        if (proxy.Explain(null) is { } failure)
        {
            throw failure;
        }
    }

    /// <summary>Returns why sshd has not greeted; null if it has.</summary>
    public EtcdSshException? Explain(Exception? cause)
    {
        if (_greeted.Task.IsCompleted)
        {
            return null;
        }

        string source = _target.ProxyCommand!.Source;
        string errors = _process.Errors;
        string text = string.Join("; ", new[] { errors, SshErrors.Clause(_preBannerText) }.Where(part => part.Length > 0));
        (bool hasEnded, int? exitCode) = _last ?? State;
        if (!hasEnded && exitCode is null or 0)
        {
            return SshErrors.ProxySilent(cause, _target, text);
        }

        // The host has hung up, or the bastion of ssh -W has (kex.c). Neither was a login, so the attempt may be repeated.
        bool isHangUp = (exitCode == 0 && errors.Length == 0) || errors.Contains("kex_exchange_identification", StringComparison.Ordinal);
        if (isHangUp)
        {
            return SshErrors.HungUp(cause, _target, $"{(text.Length > 0 ? text : "no message")} (through the {source})");
        }

        string what = exitCode is null ? "closed its output" : FormattableString.Invariant($"exited with code {exitCode}");
        return SshErrors.ProxyFailed(cause, _target, text.Length > 0 ? $"{what}: {text}" : what);
    }

    /// <summary>Returns the proxy's error output as a sentence; null if there is none.</summary>
    public string? Remark() => _process.Errors is { Length: > 0 } errors ? $"The {_target.ProxyCommand} wrote: {errors}." : null;

    /// <summary>Ends when the proxy's output ends, or this stream is disposed of. A daemon of the proxy may keep the output open.</summary>
    public override async Task CopyToAsync(Stream destination, int bufferSize, CancellationToken cancellationToken)
    {
        // A dedicated thread, because a pipe has no asynchronous reads on Windows.
        Task copying = Blocking.Run(() => CopyTo(destination, bufferSize));
        Blocking.CleanUpAfter(copying, _process.Output.Dispose);
        if (await Task.WhenAny(copying, _disposed.Task).WaitAsync(cancellationToken) == copying && _hasEnded)
        {
            // The reader must not see the end before its reason is known.
            await _process.SettleAsync();
        }
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        int length = _process.Output.Read(buffer, offset, count);
        _hasEnded = length == 0;
        if (!_greeted.Task.IsCompleted)
        {
            string text = _preBannerText + Encoding.UTF8.GetString(buffer, offset, length);
            if (text.StartsWith("SSH-", StringComparison.Ordinal) || text.Contains("\nSSH-", StringComparison.Ordinal))
            {
                _greeted.TrySetResult();
                _target.ProxyTurns?.Release();
            }

            _preBannerText = text[Math.Max(0, text.Length - MaximumPreBannerLength)..];
        }

        return length;
    }

    /// <summary>After the proxy has exited, the data is discarded. Only a read reports the exit.</summary>
    public override void Write(byte[] buffer, int offset, int count)
    {
        try
        {
            _process.Input.Write(buffer, offset, count);
            _process.Input.Flush();
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // The proxy's last output and its exit code say more than a broken pipe.
        }
    }

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _last ??= State;
            _process.Dispose();
            _disposed.TrySetResult();
            _target.ProxyTurns?.Release();
        }

        base.Dispose(disposing);
    }

    private sealed record ProxyState(bool HasEnded, int? ExitCode);
}
