using System.Collections.Concurrent;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.HostKeys;

/// <summary>
/// Collects the unknown keys of the hosts that are being connected to at the same time, and asks the operator once whether to trust them.
/// If they are not trusted, each error gets one command that trusts them all. A changed or revoked key is never offered.
/// </summary>
/// <param name="confirm">Asks a question. Returns null if the session cannot ask.</param>
/// <param name="declined">The keys for which the operator has answered no. The cmdlets of a pipeline share them.</param>
internal sealed class UnknownHostKeys(ISshConnector connector, Func<string, Task<bool?>> confirm, ConcurrentBag<string> declined)
    : ISshConnector
{
    private static readonly Message HowToCheck = "Compare each fingerprint with the output of this command on its host:"
        + new CommandLine("cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -", Effect.Reads);

    // A host that takes longer than this to present its key is asked about separately.
    private static readonly TimeSpan CollectionTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<Offer, Batch> _batches = [];
    private Batch? _open;
    private int _connecting;

    public async Task<ISshTransport> ConnectAsync(ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        Batch batch;
        EtcdSshHostKeyException unknown;
        Interlocked.Increment(ref _connecting);
        try
        {
            return await connector.ConnectAsync(target, cancellationToken);
        }
        catch (EtcdSshHostKeyException e) when (e.KnownHostsLine is { } line && target.ToString().Equals(e.Subject))
        {
            unknown = e;
            batch = Add(target, line);
        }
        finally
        {
            Interlocked.Decrement(ref _connecting);
        }

        if (await batch.Decision.Value.WaitAsync(cancellationToken))
        {
            return await connector.ConnectAsync(target, cancellationToken);
        }

        unknown.Advice = $"{List(batch.Offers)}\n" + HowToCheck + "If they match, trust the keys with this command:"
            + new CommandLine(string.Join("; ", batch.Offers.GroupBy(offer => offer.File).Select(Command)))
                .WithPaths(batch.Offers.Select(offer => offer.File));
        throw unknown;
    }

    public TimeSpan SilenceOf(ResolvedSshTarget target) => connector.SilenceOf(target);

    private static string List(IEnumerable<Offer> offers) => string.Join(
        '\n', offers.Select(offer => $"  {offer.Name.Text}  {offer.Key.Type}  {offer.Key.Fingerprint}").Order(StringComparer.Ordinal));

    // The empty line keeps the first key from continuing a last line that has no line break.
    private static string Command(IGrouping<string, Offer> file)
    {
        IEnumerable<string> lines = file.Select(offer => $"{KnownHostsEntry.HostField(offer.Name, offer.IsHashed)} {offer.Key}");
        string folder = Path.GetDirectoryName(file.Key)!;
        string create = Directory.Exists(folder) ? "" : $"$null = New-Item -ItemType Directory -Force {CommandText.Quote(folder)}; ";
        string values = string.Join(", ", lines.Prepend("").Select(CommandText.Quote));
        return $"{create}Add-Content -LiteralPath {CommandText.Quote(file.Key)} -Value {values}";
    }

    private Batch Add(ResolvedSshTarget target, string line)
    {
        SshHostKey key = SshHostKey.FromBlob(Convert.FromBase64String(line.Split(' ')[^1]))!;
        var offer = new Offer(target.KnownHostsFiles[0], target.KnownHostsName, key, target.HashKnownHosts);
        lock (_batches)
        {
            // A key that the operator has declined is not offered again.
            if (!_batches.TryGetValue(offer, out Batch? batch))
            {
                _open ??= new(DecideAsync);
                batch = _open;
                batch.Offers.Add(offer);
                _batches[offer] = batch;
            }

            return batch;
        }
    }

    private async Task<bool> DecideAsync(List<Offer> offers)
    {
        TimeSpan waited = TimeSpan.Zero;
        do
        {
            await Task.Delay(PollInterval);
            waited += PollInterval;
        }
        while (Volatile.Read(ref _connecting) > 0 && waited < CollectionTime);

        lock (_batches)
        {
            _open = null;
        }

        Offer[] asked = [.. offers.Where(offer => !declined.Contains(offer.Id))];
        string files = string.Join(", ", asked.Select(offer => offer.File).Distinct());
        bool? answer = asked.Length == 0 ? null : await confirm($"{List(asked)}\n{HowToCheck}\nTrust these keys, and add them to {files}?");
        foreach (Offer offer in asked)
        {
            if (answer == true)
            {
                KnownHostsStore.Append(offer.File, offer.Name, offer.Key, offer.IsHashed);
            }
            else if (answer == false)
            {
                declined.Add(offer.Id);
            }
        }

        return answer == true;
    }

    private sealed record Offer(string File, KnownHostsName Name, SshHostKey Key, bool IsHashed)
    {
        public string Id => $"{Name.Text} {Key.Fingerprint}";
    }

    private sealed class Batch
    {
        public Batch(Func<List<Offer>, Task<bool>> decide) => Decision = new(() => decide(Offers));

        public List<Offer> Offers { get; } = [];

        public Lazy<Task<bool>> Decision { get; }
    }
}
