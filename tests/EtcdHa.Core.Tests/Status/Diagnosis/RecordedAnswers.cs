using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Causes;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Status.Collect;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>
/// What lab hosts have answered to one <see cref="CauseSearch"/> or <see cref="ApiServerSearch"/>. A replay gives each host's answers in
/// their order and ignores the scripts. After a query has changed its output, record them again with tests/Lab/record-causes.
/// </summary>
internal sealed class RecordedAnswers
{
    private const string Header = "=== ";
    private const string ApiServerHost = "10.0.0.8";
    private const int KeptLogLines = 25;

    private static readonly string Folder = Path.Combine(
        typeof(RecordedAnswers).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "RepositoryRoot").Value!,
        "tests/EtcdHa.Core.Tests/golden/causes");

    private static readonly ExpectedFiles NoFiles = new(null, false, null, null, new Dictionary<string, StagedKey>());

    private readonly Answer[] _answers;

    private RecordedAnswers(IEnumerable<Answer> answers) => _answers = [.. answers.OrderBy(answer => answer.Host, StringComparer.Ordinal)];

    public static RecordedAnswers Load(string name)
        => new(("\n" + File.ReadAllText(PathOf(name))).Split("\n" + Header).Skip(1).Select(Answer.Parse));

    /// <summary>Searches the hosts of the running lab.</summary>
    /// <param name="facts">They decide which members are examined.</param>
    public static Task<RecordedAnswers> RecordAsync(StatusFacts facts)
        => RecordAsync(async connect => Assert.Empty((await SearchAsync(facts, TimeProvider.System, connect)).Failures));

    public static Task<RecordedAnswers> RecordApiServerAsync()
        => RecordAsync(connect => SearchApiServerAsync(TimeProvider.System, connect));

    /// <summary>Returns a copy in which the lines that start with a key have another value, or are missing if it is null.</summary>
    public RecordedAnswers With(string key, object? value) => new(_answers.Select(answer => answer with
    {
        Output = Regex.Replace(answer.Output, $@"(?m)^{key}\|.*\n", value is null ? "" : $"{key}|{value}\n"),
    }));

    public RecordedAnswers Replacing(string old, string replacement)
        => new(_answers.Select(answer => answer with { Output = answer.Output.Replace(old, replacement, StringComparison.Ordinal) }));

    /// <summary>Adds the answer to a search for the API server's image, which follows if no container has logged anything.</summary>
    public RecordedAnswers WithImage() => new([.. _answers, Load("api-server-missing-image").With("image", "sha256:1")._answers[^1]]);

    public void Save(string name)
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText(PathOf(name), string.Join('\n', _answers.Select(answer => answer.ToString())));
    }

    /// <summary>Runs the module's search for causes on the answers.</summary>
    public FoundCauses Replay(StatusFacts facts)
    {
        // Every answer comes at once, so the search queries one host after another, and one clock can follow them all.
        var clock = new ReplayClock();
        FoundCauses found = SearchAsync(facts, clock, host => Connect(host, clock)).GetAwaiter().GetResult();
        Assert.Empty(found.Failures);
        return found;
    }

    public ApiServerPod ReplayApiServer()
    {
        var clock = new ReplayClock();
        return SearchApiServerAsync(clock, host => Connect(host, clock)).GetAwaiter().GetResult();
    }

    /// <summary>Returns the checks of a member that is not healthy, from a host's first answer.</summary>
    /// <param name="topology">It must be of the recorded kind.</param>
    /// <param name="member">The member that the results name.</param>
    /// <param name="host">The address of the recorded host.</param>
    public CauseChecks ChecksOf(EtcdTopology topology, EtcdMember member, string host)
    {
        string output = _answers.First(answer => answer.Host == host).Output;
        return ReadAsync().GetAwaiter().GetResult();

        async Task<CauseChecks> ReadAsync()
        {
            await using ClusterHosts hosts = HostsOf(_ => FakeSshTransport.Scripted(_ => (0, output, "")));
            HostSession session = await hosts.OpenAsync(member, CancellationToken.None);
            var subject = new CheckSubject(topology, member, session.HostName, NoFiles, new(), default);
            HostAnswer answer = await session.QueryAsync(
                [HostFirewall.ZoneQuery(member), .. CauseChecks.Queries(subject, isSuspect: true)], CancellationToken.None, mayFail: true);
            return new(subject, isSuspect: true, answer, clock: null);
        }
    }

    private FakeSshTransport Connect(string host, ReplayClock clock)
    {
        Queue<Answer> left = new(_answers.Where(answer => answer.Host == host));
        clock.Now = left.Peek().Sent;
        return FakeSshTransport.Scripted(_ =>
        {
            Assert.True(left.TryDequeue(out Answer? next), $"The recording lacks an answer of {host}. Run tests/Lab/record-causes.");
            clock.Now = next.Received;
            return (0, next.Output, "");
        });
    }

    private static async Task<RecordedAnswers> RecordAsync(Func<Func<string, ISshTransport>, Task> search)
    {
        ConcurrentQueue<Answer> answers = [];
        await search(host => new FakeSshTransport(async (command, token) =>
        {
            DateTimeOffset sent = DateTimeOffset.UtcNow;
            byte[] output = await RunOnLabHostAsync(host, command, token);
            int? code = RemoteShellProtocol.Decode(output, command.Marker, out ReadOnlySpan<byte> content);
            Assert.Equal(0, code);
            answers.Enqueue(new(host, sent, DateTimeOffset.UtcNow, WithShortLog(Encoding.UTF8.GetString(content))));
            return new(0, null, output, Array.Empty<byte>());
        }));
        return new(answers);
    }

    private static async Task<ApiServerPod> SearchApiServerAsync(TimeProvider clock, Func<string, ISshTransport> connect)
    {
        await using ClusterHosts hosts = HostsOf(connect);
        HostSession session = await hosts.OpenAsync(FactEdits.Healthy.Topology.Members.Single(m => m.Address == ApiServerHost), default);
        return await new ApiServerSearch(session, "cp0", port: 6443, clock).RunAsync(CancellationToken.None);
    }

    private static string PathOf(string name) => Path.Combine(Folder, name + ".txt");

    private static ClusterHosts HostsOf(Func<string, ISshTransport> connect) => new(
        new FakeSshConnector(target => connect(target.HostName)),
        member => new ResolvedSshTarget(member.Address, 22, "ubuntu", [], [], EtcdHostKeyPolicy.Strict, null, TimeSpan.FromSeconds(5)));

    private static async Task<FoundCauses> SearchAsync(StatusFacts facts, TimeProvider clock, Func<string, ISshTransport> connect)
    {
        await using ClusterHosts hosts = HostsOf(connect);

        // The search begins before any database has been read.
        StatusFacts early = facts.WithHosts(host => host with { Database = new NotRequested() });
        return await new CauseReader(early, Task.FromResult<ClusterFacts>(facts), hosts, clock).ReadAsync(CancellationToken.None);
    }

    private static async Task<byte[]> RunOnLabHostAsync(string host, FakeCommand command, CancellationToken cancellationToken)
    {
        string[] arguments = ["-F", Environment.GetEnvironmentVariable("ETCDHA_LAB_SSH_CONFIG")!, $"ubuntu@{host}", command.Command];
        using Process ssh = Process.Start(new ProcessStartInfo("ssh", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        await ssh.StandardInput.BaseStream.WriteAsync(command.StandardInput, cancellationToken);
        ssh.StandardInput.Close();
        using var output = new MemoryStream();
        await ssh.StandardOutput.BaseStream.CopyToAsync(output, cancellationToken);
        return output.ToArray();
    }

    // A pod's log would be most of a recording.
    private static string WithShortLog(string output)
    {
        string[] lines = output.Split('\n');
        IEnumerable<int> log =
            Enumerable.Range(0, lines.Length).Where(i => lines[i].Split('|')[0] is "etcd-log" or "kube-apiserver-log");
        HashSet<int> dropped = [.. log.SkipLast(KeptLogLines)];
        return string.Join('\n', lines.Where((_, i) => !dropped.Contains(i)));
    }

    private sealed record Answer(string Host, DateTimeOffset Sent, DateTimeOffset Received, string Output)
    {
        public static Answer Parse(string text)
        {
            string[] parts = text.Split('\n', 2);
            string[] header = parts[0].Split(' ');
            return new(header[0], Time(header[1]), Time(header[2]), parts[1]);

            static DateTimeOffset Time(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
        }

        public override string ToString() => $"{Header}{Host} {Sent:O} {Received:O}\n{Output}";
    }

    private sealed class ReplayClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; }

        public override DateTimeOffset GetUtcNow() => Now;

        // A pause ends at once.
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            callback(state);
            return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
