using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.ControlPlane;

/// <summary>A configuration that kubeadm may have been run with. It is often outdated.</summary>
/// <param name="Source">The file's path, or the name of the ConfigMap.</param>
internal sealed record KubeadmFile(string Source, KubeadmEtcdConfig Config)
{
    private static readonly string Script = FileSearch.Function + ShellScript.Load("kubeadm-files.sh");

    public static HostQuery<IReadOnlyList<KubeadmFile>> Query { get; } = new(Script.ReplaceLineEndings("\n"), answer =>
    [
        .. answer.Rows("kubeadm-file", 2).Where(row => Base64.IsValid(row[1]))
            .Select(row => TryRead(Encoding.UTF8.GetString(Convert.FromBase64String(row[1])), row[0])).OfType<KubeadmFile>(),
    ]);

    private string? Name => this["name"] ?? Config.NodeName;

    private string? Address => MemberUrl.Parse(this["initial-advertise-peer-urls"] ?? "")?.Host ?? Config.AdvertiseAddress;

    public string? this[string flag] => Config.ExtraArgs.LastOrDefault(argument => argument.Name == flag)?.Value;

    /// <summary>Returns null if the text is null or invalid, or has no local etcd.</summary>
    public static KubeadmFile? TryRead(string? text, string source)
    {
        try
        {
            return text is null ? null : new(source, KubeadmConfigReader.Read(text, source).Config);
        }
        catch (EtcdTopologyException)
        {
            return null;
        }
    }

    /// <summary>Returns the file with a member's name or address, or else one that names no node; null if there is neither.</summary>
    public static KubeadmFile? Choose(IReadOnlyList<KubeadmFile> files, string name, string? address)
        => files.FirstOrDefault(file => file.Name == name || (address is not null && file.Address == address))
            ?? files.FirstOrDefault(file => file is { Name: null, Address: null });
}
