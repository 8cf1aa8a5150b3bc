namespace EtcdHa.Core.Transport.Shell;

/// <summary>The log callbacks of an operation on a host. They are called from any thread and never receive a secret.</summary>
internal sealed record OperationLog(Action<string> Verbose, Action<Message> Warning)
{
    public static OperationLog Silent { get; } = new(_ => { }, _ => { });
}
