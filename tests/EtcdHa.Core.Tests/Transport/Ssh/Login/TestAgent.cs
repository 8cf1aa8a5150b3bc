using System.Diagnostics;
using System.Net.Sockets;

namespace EtcdHa.Core.Tests.Transport.Ssh.Login;

/// <summary>A real ssh-agent with its own socket. Disposing stops it.</summary>
internal sealed class TestAgent : IDisposable
{
    private const string Program = "/usr/bin/ssh-agent";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-agent-");
    private readonly Process _process;

    public TestAgent()
    {
        Tier.RequireIntegration();
        Assert.SkipUnless(File.Exists(Program), Program + " is not installed");
        _process = Process.Start(
            new ProcessStartInfo(Program, ["-D", "-a", Socket]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        HangGuard.Until(() => File.Exists(Socket));
    }

    public string Socket => Path.Combine(_folder.FullName, "agent.sock");

    /// <summary>Runs ssh-add against this agent.</summary>
    /// <param name="input">The password. ssh-add reads it only from a terminal or a program, so it is supplied through SSH_ASKPASS.</param>
    /// <param name="arguments">The arguments of ssh-add.</param>
    public string Add(string? input, params string[] arguments)
    {
        ProcessStartInfo start = new("/usr/bin/ssh-add", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        start.Environment["SSH_AUTH_SOCK"] = Socket;
        if (input is not null)
        {
            string askpass = Path.Combine(_folder.FullName, "ask.sh");
            File.WriteAllText(askpass, $"#!/bin/sh\necho '{input}'\n");
            TestSshd.Run("/bin/chmod", "700", askpass);
            start.Environment["SSH_ASKPASS"] = askpass;
            start.Environment["SSH_ASKPASS_REQUIRE"] = "force";
            start.Environment["DISPLAY"] = ":0";
        }

        using Process process = Process.Start(start)!;
        process.StandardInput.Close();
        Task<string> error = process.StandardError.ReadToEndAsync();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output + error.Result;
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        _folder.Delete(recursive: true);
    }
}

/// <summary>An agent socket that sends the test's response to each request and then closes, or never responds.</summary>
internal sealed class FakeAgent : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-fake-agent-");
    private readonly Socket _listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
    private readonly List<Socket> _open = [];
    private readonly Func<byte[], byte[]?> _answer;

    /// <param name="answer">Returns the raw response to a raw request, or null to never respond.</param>
    public FakeAgent(Func<byte[], byte[]?> answer)
    {
        _answer = answer;
        _listener.Bind(new UnixDomainSocketEndPoint(Socket));
        _listener.Listen();
        _ = AcceptAsync();
    }

    public string Socket => Path.Combine(_folder.FullName, "agent.sock");

    public void Dispose()
    {
        _listener.Dispose();
        lock (_open)
        {
            foreach (Socket socket in _open)
            {
                socket.Dispose();
            }
        }

        _folder.Delete(recursive: true);
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                Socket client = await _listener.AcceptAsync();
                lock (_open)
                {
                    _open.Add(client);
                }

                _ = AnswerAsync(client);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task AnswerAsync(Socket client)
    {
        try
        {
            byte[] request = new byte[1 << 16];
            int length = await client.ReceiveAsync(request);
            if (_answer(request[..length]) is { } answer)
            {
                await client.SendAsync(answer);
                client.Shutdown(SocketShutdown.Both);
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The client has closed the connection.
        }
    }
}
