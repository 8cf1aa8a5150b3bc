using EtcdHa.Core.Features.Import;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Import;

public sealed class ImportedStagingTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public void An_import_accepts_a_staging_folder_only_if_it_is_empty_or_holds_an_earlier_import()
    {
        string staging = _folder["staging"];
        ImportedStaging.RequireEmptyOrImported(staging);

        TopologyRecorder.WriteStaged(Samples.Guide("v1.36.3"), staging);
        ImportedStaging.RequireEmptyOrImported(staging);

        string key = Path.Combine(staging, "infra0/pki/etcd/server.key");
        Directory.CreateDirectory(Path.GetDirectoryName(key)!);
        File.WriteAllText(key, "");
        Assert.Equal(
            "StagingFolderNotEmpty", Assert.Throws<EtcdStagingException>(() => ImportedStaging.RequireEmptyOrImported(staging)).ErrorId);
    }

    public void Dispose() => _folder.Dispose();
}
