namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// The paths of a member's certificates and keys on its host. They are kubeadm's paths in the certificates directory, unless an extra
/// argument such as <c>cert-file</c> specifies another path.
/// </summary>
internal static class CertificatePaths
{
    public const string PeerCaFlag = "peer-trusted-ca-file";

    private const string Ca = "etcd/ca.crt";

    /// <summary>The etcd flag for each of kubeadm's files, which is given relative to the certificates directory.</summary>
    public static IReadOnlyDictionary<string, string> Flags { get; } = new Dictionary<string, string>
    {
        [Ca] = "trusted-ca-file",
        ["etcd/server.crt"] = "cert-file",
        ["etcd/server.key"] = "key-file",
        ["etcd/peer.crt"] = "peer-cert-file",
        ["etcd/peer.key"] = "peer-key-file",
    };

    /// <summary>Returns the path of a file on a member's host.</summary>
    /// <param name="file">kubeadm's name for the file, such as <c>etcd/server.crt</c>.</param>
    public static string PathOf(this EtcdMember member, EtcdTopology topology, string file)
    {
        if (file == "etcd/ca.key")
        {
            return KeyBeside(member.PathOf(topology, Ca));
        }

        string? given = Flags.TryGetValue(file, out string? flag) ? member.ExtraValue(topology, flag) : null;
        return given ?? $"{topology.CertificatesDir}/{file}";
    }

    /// <summary>
    /// Returns the path of a CA's key. cfssl and kubespray name it <c>ca-key.pem</c>, and kubeadm names it <c>ca.key</c>.
    /// </summary>
    public static string KeyBeside(string certificate) => certificate.EndsWith(".pem", StringComparison.Ordinal)
        ? certificate[..^".pem".Length] + "-key.pem"
        : Path.ChangeExtension(certificate, ".key");

    /// <summary>Checks whether all of a member's files have kubeadm's paths.</summary>
    public static bool HasDefaultPaths(this EtcdMember member, EtcdTopology topology)
        => Flags.Keys.All(file => member.PathOf(topology, file) == $"{topology.CertificatesDir}/{file}");

    /// <summary>Checks whether a member presents the same certificate file to clients and to peers.</summary>
    public static bool HasOneCertificate(this EtcdMember member, EtcdTopology topology)
        => member.PathOf(topology, "etcd/server.crt") == member.PathOf(topology, "etcd/peer.crt");

    /// <summary>Checks whether a file also holds one of the member's private keys, so that writing it alone would delete the key.</summary>
    public static bool SharesFileWithKey(this EtcdMember member, EtcdTopology topology, string file)
    {
        string key = Path.ChangeExtension(file, ".key");
        return key != file && member.PathOf(topology, key) == member.PathOf(topology, file);
    }

    /// <summary>Checks whether the peers trust another CA file than the clients. EtcdHa then issues no certificate.</summary>
    public static bool HasSeparatePeerCa(this EtcdMember member, EtcdTopology topology)
        => member.ExtraValue(topology, PeerCaFlag) is { } peerCa && peerCa != member.PathOf(topology, Ca);

    /// <summary>Throws if new certificates and keys would overwrite each other, or if the peers trust another CA file.</summary>
    /// <exception cref="EtcdCertificateException"><c>CertificateLayoutUnsupported</c>.</exception>
    public static void RequireIssuable(this EtcdMember member, EtcdTopology topology)
    {
        if (member.SharesFileWithKey(topology, "etcd/server.crt"))
        {
            throw Unsupported("cert-file", "key-file");
        }

        if (member.SharesFileWithKey(topology, "etcd/peer.crt"))
        {
            throw Unsupported("peer-cert-file", "peer-key-file");
        }

        bool hasOneKey = member.PathOf(topology, "etcd/server.key") == member.PathOf(topology, "etcd/peer.key");
        if (hasOneKey && !member.HasOneCertificate(topology))
        {
            throw Unsupported("key-file", "peer-key-file");
        }

        if (member.HasSeparatePeerCa(topology))
        {
            throw Unsupported(Flags[Ca], PeerCaFlag);
        }

        EtcdCertificateException Unsupported(string flag, string otherFlag)
            => new(EtcdError.CertificateLayoutUnsupported, member, flag, otherFlag) { Subject = member };
    }
}
