namespace EtcdHa.Core.Transport.Ssh.Connections;

/// <summary>The log callbacks for opening SSH connections. They are thread-safe and never receive a secret.</summary>
internal sealed record SshConnectionLog(Action<string> Verbose, Action<string> Debug, Action<Message> Warning)
{
    public static SshConnectionLog None { get; } = new(_ => { }, _ => { }, _ => { });
}
