using System.Security.Cryptography.X509Certificates;
using System.Text;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The state of one host and its etcd. For an unreachable host, the facts about its files are those that were last seen.</summary>
internal sealed record HostFacts(LabHost Host)
{
    public bool IsReachable { get; init; }

    public MemberStatus? Status { get; init; }

    /// <summary>Null if the member does not answer a linearizable read.</summary>
    public ServedData? Data { get; init; }

    /// <summary>The process ID and command line of etcd; empty if etcd does not run.</summary>
    public string Process => Value("process");

    /// <summary>The manifest's flags that start with --initial-cluster; empty if there is no manifest.</summary>
    public string Manifest => Value("manifest");

    /// <summary>Whether etcd starts a cluster of one when it has no data, as on the node of kubeadm init.</summary>
    public bool StartsAlone => MayBootstrap && !Manifest.Contains(',', StringComparison.Ordinal);

    /// <summary>Whether the manifest has initial-cluster-state=new. kubeadm init leaves out the flag, and that is etcd's default.</summary>
    public bool MayBootstrap => Manifest.Length > 0 && !Manifest.Contains("state=existing", StringComparison.Ordinal);

    public bool HasData => Value("wal").Length > 0;

    public bool HasBackupTimer => Value("timer").Length > 0;

    public bool CopiesBackups => Value("copies").Length > 0;

    public bool EncryptsCopies => Value("encrypts").Length > 0;

    /// <summary>The file names of the scheduled backups.</summary>
    public string[] Backups => Value("backups").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    public bool HasKubeletDropIn => Value("drop-in").Length > 0;

    public bool HasClientFiles => Value("client").Length > 0;

    /// <summary>Whether the API server's manifest is in the kubelet's folder.</summary>
    public bool HasApiServer => Value("api-server").Length > 0;

    /// <summary>The hashes of a node's certificates, kubelet files and API server manifest, wherever a restore has put that.</summary>
    public string[] KubeadmFiles => Value("kubeadm-files").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The hash of a node's etcd manifest without the flags in <see cref="Manifest"/>; empty if there is no manifest.</summary>
    public string ManifestHash => Value("manifest-hash");

    public bool IsDiskFull => Value("free-blocks") == "0";

    /// <summary>The files that contain a CA key.</summary>
    public string CaKeyFiles => Value("ca-key");

    /// <summary>The member that the host's certificates were issued for.</summary>
    public string? CertificateName => Certificate("server.crt", c => c.GetNameInfo(X509NameType.SimpleName, forIssuer: false));

    public bool HasExpiredCertificate => Certificate("server.crt", IsExpired) || Certificate("peer.crt", IsExpired);

    private Dictionary<string, string> Values { get; init; } = [];

    /// <summary>Reads the facts over SSH.</summary>
    public static HostFacts Read(LabHost host, IEnumerable<string> caKeyLines) => new(host)
    {
        IsReachable = true,
        Values = host.Root($$"""
            exec 2>/dev/null
            echo process $(pgrep -ax etcd)
            echo manifest $(grep -e --initial-cluster {{MemberData.Manifest}})
            echo free-blocks $(stat -f -c %a /var/lib/etcd)
            echo ca-key $(grep -rlF -D skip {{string.Concat(caKeyLines.Select(line => $"-e '{line}' "))}} \
                /etc/kubernetes* /home /root /srv /tmp /var/tmp /var/lib/etcdha /run/etcdha)
            echo backups $(ls /var/lib/etcdha/backups | grep '\.db$')
            echo copies $(grep -l '^copy_command=' /var/lib/etcdha/backup.sh)
            echo encrypts $(grep -l "^certificate='-" /var/lib/etcdha/backup.sh)
            exists() { [ ! -e "$2" ] || echo "$1 $2"; }
            exists wal /var/lib/etcd/member/wal/*.wal
            exists timer /etc/systemd/system/etcdha-backup.timer
            exists drop-in /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf
            exists client {{Commands.ControlPlaneDirectory}}/apiserver-etcd-client.crt
            if [ -e /etc/kubernetes/kubelet.conf ]; then
                exists api-server {{ApiServer.Manifest}}
                echo kubeadm-files $({{StackedNodes.ListFiles}}) \
                    $(cat /etc/kubernetes/manifests*/kube-apiserver.yaml | md5sum | cut -c1-32):kube-apiserver.yaml
                [ ! -e {{MemberData.Manifest}} ] || echo manifest-hash $(grep -v -e --initial-cluster {{MemberData.Manifest}} | md5sum)
            fi
            for file in ca.crt server.crt peer.crt healthcheck-client.crt healthcheck-client.key; do
                echo $file $(base64 -w0 /etc/kubernetes/pki/etcd/$file)
            done
            """).Split('\n').Select(line => line.Split(' ', 2)).ToDictionary(words => words[0], words => words.ElementAtOrDefault(1) ?? ""),
    };

    /// <summary>The content of a file in the host's pki/etcd directory; empty if the file does not exist.</summary>
    public string Pem(string file) => Encoding.ASCII.GetString(Convert.FromBase64String(Value(file)));

    public override string ToString() => !IsReachable ? $"{Host}: unreachable"
        : $"{Host}: process={Process.Split(' ')[0]} manifest={Manifest.Split("state=").Last().Split(' ')[0]} data={HasData} "
            + $"cluster={Status?.ClusterId:x} revision={Data?.Revision} keys={Data?.Keys.Count} expired={HasExpiredCertificate}";

    private static bool IsExpired(X509Certificate2 certificate) => certificate.NotAfter.ToUniversalTime() < DateTime.UtcNow;

    private string Value(string name) => Values.GetValueOrDefault(name, "");

    private T? Certificate<T>(string file, Func<X509Certificate2, T> read)
    {
        using X509Certificate2? certificate = Pem(file) is { Length: > 0 } pem ? X509Certificate2.CreateFromPem(pem) : null;
        return certificate is null ? default : read(certificate);
    }
}
