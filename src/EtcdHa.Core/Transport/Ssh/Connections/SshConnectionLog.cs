namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>Where connecting tells what it does. Safe from any thread; never given a secret.</summary>
internal sealed record SshConnectionLog(Action<string> Verbose, Action<string> Debug, Action<string> Warning)
{
    public static SshConnectionLog None { get; } = new(_ => { }, _ => { }, _ => { });
}
