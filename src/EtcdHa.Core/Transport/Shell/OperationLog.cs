namespace EtcdHa.Core.Transport.Shell;

/// <summary>Where an operation on a host says what it does. Called from any thread; never with a secret.</summary>
internal sealed record OperationLog(Action<string> Verbose, Action<string> Warning)
{
    public static OperationLog Silent { get; } = new(_ => { }, _ => { });
}
