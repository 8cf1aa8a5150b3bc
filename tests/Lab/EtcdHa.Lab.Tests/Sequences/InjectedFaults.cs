using System.Security.Cryptography.X509Certificates;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Injects faults, and remembers those that last until <see cref="End"/>.</summary>
internal sealed class InjectedFaults(string root, string staging, string backups) : IDisposable
{
    public static readonly IReadOnlyList<string> Names =
    [
        "cut", "isolate", "split", "wipe", "reinstall", "reinstall-system", "fill-disk", "expire", "reuse", "reuse-old-host",
        "stop-kubelet",
    ];

    private readonly Stack<IDisposable> _undo = [];
    private readonly HashSet<LabHost> _unreachable = [];
    private readonly HashSet<LabHost> _split = [];
    private readonly HashSet<LabHost> _full = [];
    private readonly HashSet<LabHost> _gone = [];

    /// <summary>Called for each host that has lost its system disk, and with it its scheduled backups.</summary>
    public Action<LabHost> Reinstalled { get; set; } = _ => { };

    public SecondCluster? SecondCluster { get; private set; }

    public IEnumerable<LabHost> UsableHosts => LabEnvironment.AllHosts().Where(host => IsReachable(host) && host != SecondCluster?.Host);

    public static bool DestroysData(string fault) => fault is "wipe" or "reinstall" or "reuse" or "reuse-old-host";

    public bool IsReachable(LabHost host) => !_unreachable.Contains(host);

    public bool HasFullDisk(LabHost host) => _full.Contains(host);

    public bool IsAffected(LabHost host) => _unreachable.Contains(host) || _split.Contains(host) || _full.Contains(host);

    public void Inject(string fault, LabHost[] hosts)
    {
        if (fault == "wipe")
        {
            MemberData.LoseData(hosts);
            return;
        }

        Action<LabHost> inject = fault switch
        {
            "cut" => Cut,
            "isolate" => Isolate,
            "split" => Split,
            "reinstall" => Reinstall,
            "reinstall-system" => ReinstallSystem,
            "fill-disk" => FillDisk,
            "expire" => Expire,
            "stop-kubelet" => StopKubelet,
            "reuse" or "reuse-old-host" => Reuse,
            _ => throw new ArgumentException($"There is no fault {fault}.", nameof(fault)),
        };
        foreach (LabHost host in hosts)
        {
            inject(host);
        }
    }

    public void Reinstall(LabHost host)
    {
        RemoveDataDisk(host);
        host.Root("/usr/lib/etcdha-lab/reset");
        Reinstalled(host);
    }

    /// <summary>The operator has declared the hosts lost. They return without their data.</summary>
    public void DestroyOnReturn(IEnumerable<LabHost> hosts) => _gone.UnionWith(hosts);

    /// <summary>Powers on the hosts, heals the network and frees the disks. Lost data and expired certificates stay as they are.</summary>
    public void End()
    {
        IDisposable[] fences = [.. _gone.Select(host => Firewall.DropBetweenHosts($"ip saddr {host.Address}"))];
        while (_undo.TryPop(out IDisposable? fault))
        {
            fault.Dispose();
        }

        foreach ((LabHost host, IDisposable fence) in _gone.Zip(fences))
        {
            Reinstall(host);
            fence.Dispose();
        }

        _gone.Clear();
        foreach (LabHost host in _full)
        {
            DataDisk.Free(host);
        }

        _unreachable.Clear();
        _split.Clear();
        _full.Clear();
    }

    public void Dispose()
    {
        End();
        Parallel.ForEach(LabEnvironment.AllHosts(), DataDisk.Remove);
    }

    // The fault outlasts End, so that the advice must start the kubelet.
    private static void StopKubelet(LabHost host) => host.Root("systemctl stop kubelet");

    private void ReinstallSystem(LabHost host)
    {
        MemberData.LoseSystemDisk(host);
        Reinstalled(host);
    }

    private void Cut(LabHost host)
    {
        RemoveDataDisk(host);
        LabEnvironment.Lab("cut", host.Name);
        _undo.Push(new InjectedFault(() => LabEnvironment.Lab("on", host.Name)));
        _undo.Push(Faults.WithoutRoute(host));
        _unreachable.Add(host);
    }

    // The host keeps running, but neither the other hosts nor the workstation reach it.
    private void Isolate(LabHost host)
    {
        Split(host);
        _undo.Push(Faults.WithoutRoute(host));
        _unreachable.Add(host);
    }

    // The workstation and the clients still reach the host.
    private void Split(LabHost host)
    {
        _undo.Push(Firewall.DropBetweenHosts($"ip saddr {host.Address}"));
        _undo.Push(Firewall.DropBetweenHosts($"ip daddr {host.Address}"));
        _split.Add(host);
    }

    private void FillDisk(LabHost host)
    {
        DataDisk.Fill(host);
        _full.Add(host);
    }

    private void RemoveDataDisk(LabHost host)
    {
        DataDisk.Remove(host);
        _full.Remove(host);
    }

    private void Reuse(LabHost host)
    {
        Reinstall(host);
        SecondCluster = new(root + "/second", host, backups);
    }

    // A certificate expires both on the host and in the staging folder. During a CA rotation, the staged CA may not be its issuer.
    // After an import, the staging folder lacks its key.
    private void Expire(LabHost host)
    {
        using var ca = X509Certificate2.CreateFromPem(File.ReadAllText(staging + "/pki/etcd/ca.crt"));
        foreach (string name in new[] { "server.crt", "peer.crt" })
        {
            string path = "/etc/kubernetes/pki/etcd/" + name;
            string pem = host.TryRoot("cat " + path).Output;
            string? staged = Directory.GetFiles(staging, name, SearchOption.AllDirectories).FirstOrDefault(f => File.ReadAllText(f) == pem);
            if (staged is not null && File.Exists(Path.ChangeExtension(staged, "key")) && IsIssuedBy(ca, pem))
            {
                DateTimeOffset now = DateTimeOffset.UtcNow;
                string expired = Reissued.By(staging, Path.ChangeExtension(staged, null), now.AddDays(-365), now.AddMinutes(-10));
                File.WriteAllText(staged, expired);
                host.Write(path, expired);
            }
        }
    }

    private static bool IsIssuedBy(X509Certificate2 ca, string pem)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return certificate.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier!.Value.Span
            .SequenceEqual(ca.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single().SubjectKeyIdentifierBytes.Span);
    }
}
