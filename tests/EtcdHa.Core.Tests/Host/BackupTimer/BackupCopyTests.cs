using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Host.BackupTimer;

/// <summary>Calls the copy functions of the backup timer in a temporary folder.</summary>
[Integration]
public sealed class BackupCopyTests : IDisposable
{
    private readonly TemporaryFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("false | true", true, false)]
    [InlineData("false | true", false, false)]
    [InlineData("true | true", true, true)]
    [InlineData("false || true", false, true)]
    public void A_failure_inside_a_pipeline_never_counts_as_a_copy(string command, bool hasBash, bool isCopied)
    {
        // The function hides bash from "command -v", which is how the script looks for it.
        string hideBash = hasBash ? "" : """command() { [ "$2" != bash ] && type "$2"; }""";

        int exitCode = Run(Make.Topology(), new() { Command = command }, $"{hideBash}\nenqueue && copy_queued");

        Assert.Equal((isCopied, isCopied), (exitCode == 0, !Directory.Exists(_files["queue/a"])));
    }

    [Theory]
    [InlineData("GOGC=50", true)]
    [InlineData("AWS_SECRET_ACCESS_KEY=hunter2", false)]
    [InlineData("HTTP_PROXY=http://me:hunter2@proxy", false)]
    public void An_encrypted_copy_has_no_secret_variable_beside_its_snapshot(string variable, bool hasManifest)
    {
        EtcdTopology topology = Make.Topology() with { ExtraEnvs = [new(variable)], InitialClusterToken = "prod" };

        Assert.Equal(0, Run(topology, new() { Command = "true", EncryptionCertificate = CompanyCa.Own.Pem }, "enqueue"));

        Assert.All(
            Directory.GetFiles(_files["queue"], "*", SearchOption.AllDirectories),
            file => Assert.DoesNotContain("hunter2", File.ReadAllText(file), StringComparison.Ordinal));
        Assert.Equal(hasManifest, File.Exists(_files["queue/a/manifests/infra0.yaml"]));
    }

    private int Run(EtcdTopology topology, EtcdBackupCopySettings copy, string calls)
    {
        File.WriteAllText(_files["etcd.yaml"], EtcdManifest.Write(topology, topology.Members[0]));
        File.WriteAllText(_files["script"], $"""
            {BackupCopy.Functions(topology, topology.Members[0], new() { Copy = copy })}
            cd "$1" && touch a.db ca.crt
            folder=$1 part=$1/.part name=a.db ca_file=ca.crt manifest=etcd.yaml queue=$1/queue copy_status=status copy_log=log
            {calls}
            """);
        return TestHost.Run("dash", _files["script"], _files.Path);
    }
}
