using System.Text.RegularExpressions;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Host;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Features.Import;

// Member lists that differ from what the hosts say.
public sealed partial class ClusterImporterTests
{
    // Each case runs the real scripts, and takes about two seconds.
    private const int GeneratedCases = 30;

    // $ stands for the member's own address.
    private static readonly Gen<string> OddUrl = Gen.Elements(
        "https://$:2380", "https://$:2390", "http://$:2380", "http://localhost:2380", "https://127.0.0.1:2380", "https://127.0.1.1:2380",
        "https://[::1]:2380", "https://0.0.0.0:2380", "https://10.0.0.6:2380", "https://10.0.0.7:2380", "https://10.0.0.99:2380",
        "https://[fd00::6]:2380", "https://infra0.example:2380", "https://unknown.example:2380", "https://$:99999", "https://$",
        "https://$:0", "https://a..b:2380", "https://_a.example:2380", "unix://etcd:0", "");

    private static readonly Gen<string> OddUrls = Gen.Choose(0, 2).SelectMany(OddUrl.ListOf).Select(urls => string.Join(',', urls));

    private static readonly Gen<string> OddName = Gen.Elements("", "default", "infra0", "infra1", "localhost", "A_b");

    // kubernetes/kubeadm#1950.
    [Theory]
    [InlineData("http://localhost:2380")]
    [InlineData("https://127.0.0.1:2380")]
    [InlineData("https://10.0.0.99:2380")]
    [InlineData("https://unknown.example:2380")]
    [InlineData("https://$:2390")]
    [InlineData("https://localhost:2380,https://$:2380")]
    public async Task An_import_and_a_refresh_take_the_peer_URL_of_the_host_if_the_listed_one_does_not_lead_there(string urls)
    {
        await using TestCluster cluster = await WithDataAsync(2);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            MemberList list =
                new([.. ListedWithIds(cluster).Select(e => e.Name == member.Name ? e with { PeerUrls = UrlsOf(member, urls) } : e)]);

            ImportedCluster?[] results = [await ImportAsync(cluster, list: list), await RefreshAsync(cluster, list)];

            Assert.All(results, found => Assert.Equal(cluster.Topology.InitialCluster(), found?.Topology.InitialCluster()));
            Assert.All(results, found => Assert.All(found!.Topology.Members, one => Assert.Null(one.UnknownSettings)));
        }
    }

    // kubeadm up to 1.12 wrote such a manifest.
    [Fact]
    public async Task A_manifest_with_loopback_peer_flags_keeps_its_other_settings()
    {
        const string Loopback = "https://127.0.0.1:2380";
        await using TestCluster cluster = await WithDataAsync(1);
        string manifest = cluster.Host.Read(MemberItems.ManifestPath).Replace("https://10.0.0.6:2380", Loopback, StringComparison.Ordinal);
        cluster.Host.Write(MemberItems.ManifestPath, manifest);
        cluster.StartEtcd("infra0", Flags(cluster, "infra0"));

        EtcdTopology found = (await ImportAsync(cluster, list: new([ListedWithIds(cluster)[0] with { PeerUrls = [Loopback] }])))!.Topology;

        Assert.Equal(("infra0=https://10.0.0.6:2380", null), (found.InitialCluster(), found.Members[0].UnknownSettings));
    }

    [Fact]
    public async Task A_listed_DNS_name_is_kept_if_the_member_listens_at_its_address()
    {
        await using TestCluster cluster = await WithDataAsync(1);
        MemberList list = new([ListedWithIds(cluster)[0] with { PeerUrls = ["https://infra0.example:2380"] }]);

        EtcdMember found = (await ImportAsync(cluster, list: list))!.Topology.Members[0];

        Assert.Equal(("10.0.0.6", "infra0.example"), (found.Address, found.DnsName));
    }

    [Fact]
    public async Task Members_with_two_peer_URLs_are_imported_with_their_settings_and_need_no_change()
    {
        await using TestCluster cluster = await WithDataAsync(2);
        EtcdClusterMember[] list =
            [.. ListedWithIds(cluster).Select(one => one with { PeerUrls = [$"https://{one.Name}.example:2380", .. one.PeerUrls] })];
        string all = string.Join(',', list.SelectMany(entry => entry.PeerUrls, (entry, url) => $"{entry.Name}={url}"));
        foreach (EtcdClusterMember entry in list)
        {
            string manifest = Regex.Replace(cluster[entry.Name].Read(MemberItems.ManifestPath), "(?<=--initial-cluster=).*", all);
            manifest = Regex.Replace(manifest, "(?<=--initial-advertise-peer-urls=).*", string.Join(',', entry.PeerUrls));
            cluster[entry.Name].Write(MemberItems.ManifestPath, manifest, "600");
            cluster.StartEtcd(entry.Name, Flags(cluster, entry.Name));
        }

        EtcdTopology imported = (await ImportAsync(cluster, list: new(list)))!.Topology;
        EtcdTopology refreshed = (await RefreshAsync(cluster, new(list)))!.Topology;

        Assert.All(imported.Members, member => Assert.Equal((null, 0), (member.UnknownSettings, member.ExtraArgs.Count)));
        Assert.Equal((cluster.Topology.InitialCluster(), 0), (imported.InitialCluster(), imported.ExtraArgs.Count));
        Assert.Equal(cluster.Topology.Members, refreshed.Members);
        Assert.DoesNotContain((await cluster.PlanAsync()).Steps, step => step.RestartsEtcd);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Assumed_settings_stay_marked_until_a_refresh_has_replaced_them(bool isConfirmed)
    {
        await using TestCluster cluster = await WithDataAsync(1);
        EtcdNameValue listener = new(EtcdUrls.ListenClientFlag, "https://127.0.0.1:2379,https://10.0.0.6:2379");
        EtcdMember assumed = cluster.Member with { UnknownSettings = "its manifest was invalid", ExtraArgs = [listener] };
        cluster.Topology = cluster.Topology with { Members = [assumed] };

        EtcdMember found = (await RefreshAsync(cluster, new(ListedWithIds(cluster)), isConfirmed))!.Topology.Members[0];

        Assert.Equal((isConfirmed, isConfirmed), (found.UnknownSettings is null, found.ExtraArgs.Count == 0));
    }

    [Fact]
    public async Task A_member_whose_flags_cannot_be_imported_keeps_the_image_of_its_manifest()
    {
        await using TestCluster cluster = await BuiltAsync(1, topology => topology with { ImageRepository = "mirror.example/k8s" });
        string manifest = cluster.Host.Read(MemberItems.ManifestPath);
        cluster.Host.Write(MemberItems.ManifestPath, Regex.Replace(manifest, "(?<=--advertise-client-urls=).*", "https://a_b:2379"));
        cluster.StartEtcd("infra0", Flags(cluster, "infra0"));

        EtcdTopology found = (await ImportAsync(cluster))!.Topology;

        Assert.Equal((true, "mirror.example/k8s"), (found.Members[0].UnknownSettings is not null, found.ImageRepository));
    }

    [Fact]
    public async Task The_name_in_a_client_URL_does_not_become_the_peer_URL()
    {
        await using TestCluster cluster = await WithDataAsync(2);
        EtcdClusterMember[] list = ListedWithIds(cluster);
        list[1] = list[1] with { PeerUrls = ["http://localhost:2380"], ClientUrls = ["https://infra1.example:2379"] };

        Assert.Equal(cluster.Topology.InitialCluster(), (await ImportAsync(cluster, list: new(list)))?.Topology.InitialCluster());
    }

    [Theory]
    [InlineData("http://localhost:2380")]
    [InlineData("https://127.0.0.1:2380")]
    public async Task A_list_of_one_with_a_loopback_URL_is_a_guess(string url)
    {
        await using TestCluster cluster = await WithDataAsync(1);

        EtcdTopology found = (await ImportAsync(cluster, list: new([ListedWithIds(cluster)[0] with { PeerUrls = [url] }])))!.Topology;

        Assert.Equal(("infra0=https://10.0.0.6:2380", true), (found.InitialCluster(), found.MemberListGuessed));
    }

    [Theory]
    [InlineData("https://10.0.0.7:99999")]
    [InlineData("https://a_b:2379")]
    public async Task A_client_URL_that_a_topology_cannot_have_costs_only_the_settings_of_its_member(string url)
    {
        await using TestCluster cluster = await WithDataAsync(2);
        string manifest = cluster["infra1"].Read(MemberItems.ManifestPath);
        cluster["infra1"].Write(MemberItems.ManifestPath, Regex.Replace(manifest, "(?<=--advertise-client-urls=).*", url));
        cluster.StartEtcd("infra1", Flags(cluster, "infra1"));

        EtcdTopology imported = (await ImportAsync(cluster, list: new(ListedWithIds(cluster))))!.Topology;
        EtcdTopology refreshed = (await RefreshAsync(cluster, new(ListedWithIds(cluster))))!.Topology;

        Assert.Equal([false, true], imported.Members.Select(member => member.UnknownSettings is not null));
        Assert.All([imported, refreshed], found => Assert.Equal(cluster.Topology.ClientUrls(), found.ClientUrls()));
    }

    [Theory]
    [InlineData("https://127.0.0.1:2379", "https://$:99999")]
    [InlineData("https://127.0.0.1:2379", "https://a..b:2379")]
    [InlineData("https://$:99999", "https://$:99999")]
    [InlineData("https://$", "https://$")]
    public async Task Invalid_client_URLs_give_a_topology_or_a_typed_error(string listened, string advertised)
    {
        await using TestCluster cluster = await WithDataAsync(2);
        (int, string, string)[] edits = [(1, EtcdUrls.ListenClientFlag, listened), (1, EtcdUrls.AdvertiseClientFlag, advertised)];

        string[] crashes = await FindCrashesAsync(cluster, ListedWithIds(cluster), edits);

        Assert.True(crashes.Length == 0, string.Join("\n\n", crashes));
    }

    [Fact]
    public async Task An_import_and_a_refresh_of_any_member_list_and_any_flags_give_a_topology_or_a_typed_error()
    {
        await using TestCluster cluster = await WithDataAsync(2);
        IReadOnlyList<EtcdMember> members = cluster.Topology.Members;
        Gen<EtcdClusterMember> anyEntry = Gen.Choose(0, 1).SelectMany(EntryOf);
        var cases =
            from first in EntryOf(0)
            from second in EntryOf(1)
            from others in Gen.Choose(0, 3).SelectMany(anyEntry.ListOf)
            from list in Gen.Elements<EtcdClusterMember[]>([first, second], [second, first], [first, second, .. others], [.. others])
            from edits in Gen.Choose(0, 2).SelectMany(FlagEdit().ListOf)
            select (List: list, Edits: edits);
        List<string> crashes = [];

        foreach (var (list, edits) in cases.Sample(GeneratedCases))
        {
            crashes.AddRange(await FindCrashesAsync(cluster, list, [.. edits]));
        }

        Assert.True(crashes.Count == 0, string.Join("\n\n", crashes));

        Gen<EtcdClusterMember> EntryOf(int index)
        {
            EtcdClusterMember real = ListedWithIds(cluster)[index];
            return from id in Mostly(real.Id, Gen.Elements("8e9e05c52164694d", "1"))
                   from name in Mostly(real.Name, OddName)
                   from peerUrls in Gen.OneOf(Gen.Constant(real.PeerUrls[0]), OddUrls)
                   from clientUrls in Mostly(real.ClientUrls[0], OddUrls)
                   from isLearner in Gen.Elements(false, false, true)
                   select new EtcdClusterMember(id, name, UrlsOf(members[index], peerUrls), UrlsOf(members[index], clientUrls), isLearner);
        }
    }

    // Returns the untyped errors of an import and a refresh. The manifests are edited only for these two.
    private static async Task<string[]> FindCrashesAsync(
        TestCluster cluster, EtcdClusterMember[] list, IReadOnlyList<(int Host, string Flag, string Value)> edits)
    {
        IReadOnlyList<EtcdMember> members = cluster.Topology.Members;
        string[] manifests = [.. members.Select(m => cluster[m.Name].Read(MemberItems.ManifestPath))];
        for (int i = 0; i < members.Count; i++)
        {
            string manifest = edits.Where(edit => edit.Host == i).Aggregate(manifests[i], (text, edit) => Regex.Replace(
                text, $"- --{edit.Flag}=.*", _ => $"- \"--{edit.Flag}={string.Join(',', UrlsOf(members[i], edit.Value))}\""));
            cluster[members[i].Name].Write(MemberItems.ManifestPath, manifest);
            cluster.StartEtcd(members[i].Name, Flags(cluster, members[i].Name));
        }

        cluster.Failures.Clear();
        Exception?[] errors =
        [
            await Record.ExceptionAsync(() => ImportAsync(cluster, list: new(list))),
            await Record.ExceptionAsync(() => RefreshAsync(cluster, new(list))),
            .. cluster.Failures.Values,
        ];
        for (int i = 0; i < members.Count; i++)
        {
            cluster[members[i].Name].Write(MemberItems.ManifestPath, manifests[i]);
        }

        string entries = string.Join("; ", list.Select(e => $"{e.Id} '{e.Name}' {Text(e.PeerUrls)} {Text(e.ClientUrls)}"));
        IEnumerable<Exception?> crashes = errors.Where(error => error is not (null or EtcdHaException));
        return [.. crashes.Select(error => $"List: {entries}\nFlags: {string.Join("; ", edits)}\n{error}")];

        static string Text(IEnumerable<string> urls) => $"[{string.Join(',', urls)}]";
    }

    private static Gen<(int Host, string Flag, string Value)> FlagEdit()
    {
        Gen<string> urlFlag = Gen.Elements(["initial-advertise-peer-urls", .. EtcdUrls.Flags]);
        Gen<string> entry = OddName.SelectMany(name => OddUrl.Select(url => $"{name}={url}"));
        return Gen.Choose(0, 1).SelectMany(host => Gen.OneOf(
            urlFlag.SelectMany(flag => OddUrls.Select(urls => (host, flag, urls))),
            OddName.Select(name => (host, "name", name)),
            Gen.Choose(0, 3).SelectMany(entry.ListOf).Select(entries => (host, "initial-cluster", string.Join(',', entries)))));
    }

    private static Gen<string> Mostly(string usual, Gen<string> odd) => Gen.Frequency((3, Gen.Constant(usual)), (1, odd));

    private static string[] UrlsOf(EtcdMember member, string urls)
        => urls.Replace("$", member.Address, StringComparison.Ordinal).Split(',', StringSplitOptions.RemoveEmptyEntries);

    private static async Task<TestCluster> WithDataAsync(int members)
    {
        TestCluster cluster = await BuiltAsync(members);
        foreach (EtcdMember member in cluster.Topology.Members)
        {
            cluster[member.Name].WriteWal(cluster.Topology, member);
            cluster[member.Name].Install(
                "getent", "case $2 in infra0.example) echo 10.0.0.6 STREAM ;; infra1.example) echo 10.0.0.7 STREAM ;; esac");
            cluster[member.Name].Install("find", ":");
        }

        cluster.Topology =
            cluster.Topology with { ClusterId = EtcdIds.Hex(EtcdIds.ClusterId(cluster.Topology)), InitialClusterTokenGenerated = false };
        TopologyRecorder.WriteStaged(cluster.Topology, cluster.StagingPath);
        return cluster;
    }

    private static EtcdClusterMember[] ListedWithIds(TestCluster cluster)
        => [.. Listed(cluster).Reverse().Zip(
            cluster.Topology.Members, (entry, member) => entry with { Id = EtcdIds.Hex(EtcdIds.MemberId(cluster.Topology, member)) })];

    private static async Task<ImportedCluster?> RefreshAsync(TestCluster cluster, MemberList list, bool isConfirmed = true)
    {
        ClusterContext context = ContextOf(cluster, cluster.Topology);
        await using ClusterHosts hosts = context.Hosts;
        var refresh = new ClusterRefresh(context, list) { Confirm = _ => Task.FromResult(isConfirmed) };
        return await refresh.ObserveAsync(TestContext.Current.CancellationToken);
    }
}
