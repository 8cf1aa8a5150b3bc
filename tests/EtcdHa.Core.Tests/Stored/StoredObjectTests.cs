using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;

namespace EtcdHa.Core.Tests.Stored;

/// <summary>The Kubernetes objects in which EtcdHa has saved something.</summary>
[Integration]
public sealed class StoredObjectTests
{
    public static TheoryData<string> Examples => [.. StoredExample.Names(StoredExample.Objects)];

    [Theory]
    [MemberData(nameof(Examples))]
    public Task A_stored_object_is_read_with_all_its_values(string example) => StoredExample.RequireCompleteAsync(example, ReadAsync);

    private static async Task<object> ReadAsync(string folder)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/run/configmap", File.ReadAllText(Path.Combine(folder, "kubeadm-config.json")));
        host.Install("kubectl", "cat /run/configmap");

        KubeadmConfigMap? config = await host.Session.QueryAsync(KubeadmConfigMap.Query, TestContext.Current.CancellationToken);

        return new { config?.Endpoints, BeforeMigration = config?.PreviousText?.Split('\n', StringSplitOptions.RemoveEmptyEntries) };
    }
}
