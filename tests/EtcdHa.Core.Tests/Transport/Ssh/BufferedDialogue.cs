using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Transport.Ssh;

/// <summary>Lets a test transport run a streaming command, by keeping the whole input and output in memory.</summary>
internal static class BufferedDialogue
{
    public static async Task<SshExecResult> RunAsync(
        ISshTransport transport, string command, SshDialogue dialogue, CancellationToken cancellationToken)
    {
        using var input = new MemoryStream();
        while (dialogue.NextInput() is { } next)
        {
            await input.WriteAsync(next, cancellationToken);
        }

        SshExecResult result = await transport.ExecuteAsync(command, input.ToArray(), cancellationToken);
        dialogue.Receive(result.Output.Span, isError: false);
        dialogue.Receive(result.ErrorOutput.Span, isError: true);
        return dialogue.Result(result.ExitStatus, result.ExitSignal);
    }
}
