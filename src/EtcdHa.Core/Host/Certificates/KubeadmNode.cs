using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>What kubectl depends on besides etcd, on a control plane node. EtcdHa only reads these files.</summary>
/// <param name="Certificates">kubeadm's certificates other than etcd's, by name, such as <c>apiserver</c> or <c>admin.conf</c>.</param>
internal sealed record KubeadmNode(IReadOnlyDictionary<string, CertificateDocument> Certificates)
{
    public const string Folder = "/etc/kubernetes";

    public const string ApiServerName = "apiserver";

    /// <summary>The kubelet renews this certificate itself, unless it is down until the certificate has expired.</summary>
    public const string KubeletName = "kubelet.conf";

    public const string KubeletPki = "/var/lib/kubelet/pki";

    private static readonly string Script = $"folder={Folder}\n" + ShellScript.Load("kubeconfigs.sh");

    /// <summary>kubeadm cannot renew these.</summary>
    public static IReadOnlyList<string> CaNames { get; } = ["ca", "front-proxy-ca"];

    /// <summary>The URL of the API server in the kubelet's kubeconfig; null if it is unknown.</summary>
    public string? KubeletServer { get; init; }

    public bool HasAdminConfig => Certificates.ContainsKey("admin.conf");

    public static HostQuery<KubeadmNode> Query(string certificatesDirectory)
    {
        var files = PlacedCertificate.Query(
            certificatesDirectory, [.. CaNames, ApiServerName, "apiserver-kubelet-client", "front-proxy-client"]);
        HostQuery<PlacedCertificate?> rotated = PlacedCertificate.Query(UnixPath.Join(KubeletPki, "kubelet-client-current.pem"));
        return new(Script.ReplaceLineEndings("\n"), Read) { Needs = [files, rotated] };

        KubeadmNode Read(HostAnswer answer)
        {
            IEnumerable<(string Name, CertificateDocument? Document)> all =
            [
                .. answer.Of(files).Select(file => (file.Key, file.Value.Document)),
                .. answer.Rows("kubeconfig-certificate", 2).Where(row => Base64.IsValid(row[1])).Select(row => (
                    TerminalText.Line(row[0]),
                    CertificateDocument.TryRead(Encoding.UTF8.GetString(Convert.FromBase64String(row[1])), out _))),
                (KubeletName, answer.Values("kubeconfig-file").Contains(KubeletName) ? answer.Of(rotated)?.Document : null),
            ];
            return new(
                all.Where(one => one.Document is not null).DistinctBy(one => one.Name).ToDictionary(one => one.Name, one => one.Document!))
            {
                KubeletServer = answer.Rows("kubeconfig-server", 2).FirstOrDefault(row => row[0] == KubeletName)?[1],
            };
        }
    }

    public bool HasExpired(string name, DateTimeOffset now) => Certificates.GetValueOrDefault(name)?.NotAfter < now;
}
