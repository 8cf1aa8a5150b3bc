using EtcdHa.Core.Kubeadm;
using EtcdHa.Core.Topology;

namespace EtcdHa.Core.Files;

internal static class TopologyStore
{
    /// <summary>Reads a topology file; relative paths in it become relative to the file.</summary>
    /// <exception cref="EtcdTopologyException">The file is not a topology, with line and column; <c>TopologyFileUnreadable</c>: it cannot
    /// be read.</exception>
    public static EtcdTopology Load(string path)
    {
        EtcdTopology topology = TopologyFile.Read(WorkstationFile.Read(path), path);
        string folder = Path.GetDirectoryName(path) ?? "";
        string AbsolutePath(string file) => file.StartsWith('~') ? file : Path.GetFullPath(file, folder);
        IReadOnlyList<string>? Absolute(IReadOnlyList<string>? files) => files?.Select(AbsolutePath).ToArray();

        // $NAME stands for what an environment variable holds, as in ssh_config.
        string? AbsoluteAgent(string? agent)
            => agent is null or "none" or "SSH_AUTH_SOCK" || agent.StartsWith('$') ? agent : AbsolutePath(agent);
        T AbsoluteOptions<T>(T ssh)
            where T : EtcdSshOptions
        {
            EtcdSshOptions options = ssh;
            return (T)(options with
            {
                IdentityFile = Absolute(ssh.IdentityFile),
                CertificateFile = Absolute(ssh.CertificateFile),
                IdentityAgent = AbsoluteAgent(ssh.IdentityAgent),
                KnownHostsFile = Absolute(ssh.KnownHostsFile),
                JumpHost = ssh.JumpHost?.Select(AbsoluteTarget).ToArray(),
            });
        }

        EtcdSshTarget AbsoluteTarget(EtcdSshTarget target) => AbsoluteOptions(target) with
        {
            ConfigFile = target.ConfigFile is null or "none" ? target.ConfigFile : AbsolutePath(target.ConfigFile),
        };
        return topology with
        {
            Path = path,
            Ssh = AbsoluteOptions(topology.Ssh),
            ControlPlane = topology.ControlPlane?.Select(AbsoluteTarget).ToArray(),
            Members = [.. topology.Members.Select(m => m with { SshTarget = m.SshTarget is null ? null : AbsoluteTarget(m.SshTarget) })],
        };
    }

    /// <summary>Brings a topology file to a cluster whose member changed. One that was written by hand stays: comments would be
    /// lost.</summary>
    /// <param name="wanted">The topology now.</param>
    /// <param name="changed">The member that was added, replaced, moved, renamed or removed.</param>
    /// <returns>False when it stays.</returns>
    /// <exception cref="EtcdStagingException"><c>TopologyFileUnwritable</c>.</exception>
    public static bool Follow(string path, EtcdTopology wanted, EtcdMember changed) => Update(path, old =>
    {
        EtcdMember? same = old.Members.FirstOrDefault(m => m.Name == changed.Name)
            ?? old.Members.FirstOrDefault(m => m.Address == changed.Address);

        // One that leads to the same host stays as the file has it.
        bool isSameWay = $"{same?.SshTarget}" == $"{changed.SshTarget}"
            && same?.SshTarget?.HostKeyFingerprint == changed.SshTarget?.HostKeyFingerprint;
        EtcdSshTarget? way = isSameWay ? same?.SshTarget : changed.SshTarget;
        return old with
        {
            ClusterId = wanted.ClusterId,
            CaKeyHost = wanted.CaKeyHost ?? old.CaKeyHost,
            InitialClusterToken = old is { InitialClusterToken: null, IsTokenGenerated: true } ? null : wanted.InitialClusterToken,
            Members = !wanted.Members.Any(m => m.Name == changed.Name) ? [.. old.Members.Where(m => m.Name != changed.Name)]
                : same is null ? [.. old.Members, changed]
                : [.. old.Members.Select(m => m != same ? m : m with { Name = changed.Name, Address = changed.Address, SshTarget = way })],
        };
    });

    /// <summary>Brings a topology file to a cluster that has another version. One that was written by hand stays.</summary>
    /// <param name="wanted">The topology now.</param>
    /// <returns>False when it stays.</returns>
    /// <exception cref="EtcdStagingException"><c>TopologyFileUnwritable</c>.</exception>
    public static bool FollowVersion(string path, EtcdTopology wanted) => Update(path, old => old with
    {
        KubernetesVersion = wanted.KubernetesVersion,
        KubeadmApiVersion = wanted.KubeadmApiVersion,
        ImageTag = wanted.ImageTag,
        ExtraArgs = wanted.ExtraArgs,
        Members =
        [
            .. old.Members.Select(
                m => wanted.Members.FirstOrDefault(w => w.Name == m.Name) is { } now ? m with { ExtraArgs = now.ExtraArgs } : m),
        ],
    });

    public static bool Update(string path, Func<EtcdTopology, EtcdTopology> change)
    {
        string text = WorkstationFile.Read(path);
        EtcdTopology old = TopologyFile.Read(text, path);
        if (TopologyFile.Write(old) != text)
        {
            return false;
        }

        WorkstationFile.Write(TopologyFile.Write(change(old)), path, replace: true);
        return true;
    }

    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: it cannot be read.</exception>
    public static KubeadmConfigText LoadKubeadmConfig(string path) =>
        new(path, WorkstationFile.Read(path));

    /// <summary>Writes a topology file, whole or not at all; the same bytes stay untouched.</summary>
    /// <exception cref="EtcdStagingException"><c>TopologyFileExists</c>: a file that differs is there and <paramref name="replace"/> is
    /// false; <c>TopologyFileUnwritable</c>.</exception>
    /// <exception cref="EtcdTopologyException"><c>TopologyFileUnreadable</c>: what is there cannot be compared.</exception>
    public static void Export(EtcdTopology topology, string path, bool withSchema, bool replace)
    {
        bool isUndecided = topology is { InitialClusterToken: null, IsTokenGenerated: true };
        WorkstationFile.Write(TopologyFile.Write(topology with { IsTokenGenerated = isUndecided }), path, replace);
        if (withSchema)
        {
            WorkstationFile.WriteWhole(Path.Combine(Path.GetDirectoryName(path)!, TopologyFile.SchemaFileName), TopologyFile.Schema);
        }
    }
}
