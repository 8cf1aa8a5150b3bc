using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>Ordinary YAML that EtcdHa itself does not write.</summary>
public sealed class TopologySpellingTests : IDisposable
{
    private const string Head = "apiVersion: etcdha/v1\nkind: EtcdTopology\nkubernetesVersion: v1.33.13\n";
    private const string Members = "members:\n- name: infra0\n  address: 10.0.0.6\n";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("True", true)]
    [InlineData("TRUE", true)]
    [InlineData("False", false)]
    [InlineData("FALSE", false)]
    public void A_Boolean_may_have_capitals(string text, bool expected)
        => Assert.Equal(expected, Load($"{Head}ssh:\n  identitiesOnly: {text}\n{Members}").Ssh.IdentitiesOnly);

    [Theory]
    [InlineData(Head + "extraArgs:\n#  log-level: debug\n" + Members)]
    [InlineData(Head + "extraEnvs:\nserverCertSANs: ~\npatches: null\nunmanaged:\ncontrolPlane:\n" + Members)]
    [InlineData(Head + "ssh:\n  # user: ubuntu\nbackupSchedule:\nkubelet:\n  settings:\n" + Members)]
    [InlineData(Head + "ssh:\n  identityFile:\n  jumpHost:\n" + Members + "  ssh:\n  extraArgs:\n")]
    [InlineData(Head + Members + "---\n")]
    [InlineData("---\n# prod\n---\n" + Head + Members + "...\n---\n# nothing\n---")]
    public void An_empty_list_mapping_or_document_is_like_an_absent_one_and_can_be_edited(string text)
    {
        Assert.Equal(Load(Head + Members), Load(text));

        TopologyFiles.Edit(_folder["etcd.yaml"], Changed);

        string[] comments = [.. text.Split('\n').Where(line => line.Contains('#', StringComparison.Ordinal))];
        Wording.Mentions(File.ReadAllText(_folder["etcd.yaml"]), comments);
        Assert.Equal(TopologyFiles.Load(_folder["etcd.yaml"]), Changed(Load(Head + Members)));

        static EtcdTopology Changed(EtcdTopology topology) => topology with
        {
            ClusterId = "9aa9dc669b7c236e",
            ExtraArgs = [new("log-level", "warn")],
            ServerCertSans = ["a.example.test"],
            Ssh = new() { User = "admin" },
            Members = [topology.Members[0] with { Ssh = new("root@10.0.0.6") }, new("infra1", "10.0.0.7")],
        };
    }

    [Theory]
    [InlineData("serverCertSANs:\n- *.example.test\n")]
    [InlineData("serverCertSANs: [a.test, *.example.test]\n")]
    public void A_wildcard_name_without_quotes_is_refused_with_the_form_that_works(string field)
    {
        const string Quoted = "'*.example.test'";

        Wording.Mentions(Assert.Throws<EtcdTopologyException>(() => Load(Head + field + Members)).Message, "quotes", Quoted);
        string corrected = field.Replace("*.example.test", Quoted, StringComparison.Ordinal);
        Assert.Equal("*.example.test", Load(Head + corrected + Members).ServerCertSans[^1]);
    }

    [Theory]
    [InlineData(@"identityFile: [""D:\etcd\01\rsa""]", @"D:\etcd\01\rsa")]
    [InlineData(@"knownHostsFile: [""D:\temp\new\rsa""]", @"D:\temp\new\rsa")]
    [InlineData(@"identityAgent: ""D:\Private""", @"D:\Private")]
    [InlineData(@"identityFile: [""C:\Users\me\rsa""]", "(5,")]
    public void A_Windows_path_in_double_quotes_is_refused_with_the_advice_to_use_single_quotes(string field, string shown)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => Load($"{Head}ssh:\n  {field}\n{Members}"));

        Wording.Mentions(error.Message + error.RecommendedAction, "etcd.yaml", shown, "single quotes");
    }

    [Fact]
    public void None_is_no_path_in_any_letter_case()
    {
        EtcdTopology topology = Load($"{Head}ssh:\n  identityAgent: None\n{Members}  ssh: {{host: a, configFile: NONE}}\n");

        Assert.Equal(("none", "none"), (topology.Ssh.IdentityAgent, topology.Members[0].Ssh!.ConfigFile));
    }

    private EtcdTopology Load(string text)
    {
        File.WriteAllText(_folder["etcd.yaml"], text);
        return TopologyFiles.Load(_folder["etcd.yaml"]);
    }
}
