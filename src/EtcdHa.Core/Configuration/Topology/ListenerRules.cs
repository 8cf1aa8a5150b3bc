using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Validates the listen URLs that the user specified in extra etcd arguments, such as <c>listen-metrics-urls</c>.</summary>
internal static class ListenerRules
{
    /// <param name="members">The members that run with the topology's extra arguments.</param>
    public static void Check(EtcdTopology topology, IReadOnlyList<EtcdMember> members, List<string> warnings)
    {
        string? metrics = topology.ExtraArgs.LastOrDefault(a => a.Name == EtcdFlags.ListenMetricsUrls)?.Value;
        if (metrics?.StartsWith("https:", StringComparison.Ordinal) == true)
        {
            warnings.Add(
                "listen-metrics-urls starts with an https URL. The kubelet probes that URL without a client certificate, so the probes "
                + "fail and the kubelet kills etcd. List an http URL on loopback first.");
        }

        foreach (EtcdMember member in members)
        {
            if (metrics is not null && MovesMetrics(member, topology))
            {
                throw new EtcdTopologyException(
                    EtcdError.ExtraArgConflict, EtcdFlags.ListenMetricsUrls,
                    $"The MetricsPort of {member} already sets this flag. Specify either MetricsPort or the extra argument, not both.");
            }

            CheckReachable(member, topology, EtcdUrls.ListenClientFlag, member.EffectiveClientPort(topology));
            CheckReachable(member, topology, EtcdUrls.AdvertiseClientFlag, member.EffectiveClientPort(topology));
            CheckReachable(member, topology, EtcdUrls.ListenPeerFlag, member.EffectivePeerPort(topology));
            CheckConflicts(member, topology);
        }
    }

    // An extra argument may add URLs, but the member must remain reachable at its own port.
    private static void CheckReachable(EtcdMember member, EtcdTopology topology, string flag, int port)
    {
        if (member.ExtraValue(topology, flag) is not { } urls)
        {
            return;
        }

        string? problem = flag == EtcdUrls.AdvertiseClientFlag
            ? AdvertiseProblem(member, topology, urls, port)
            : ListenProblem(member, urls, port);
        if (problem is not null)
        {
            throw new EtcdTopologyException(EtcdError.ExtraArgConflict, flag, problem);
        }
    }

    private static string? ListenProblem(EtcdMember member, string urls, int port)
    {
        bool isReachable = EtcdUrls.Parse(urls).Where(url => url.Scheme == "https" && url.Port == port)
            .Any(url => !url.IsLocal || url.IsWildcard);
        return isReachable ? null : $"Member {member} must listen on an https URL with port {port} that other hosts can reach.";
    }

    private static string? AdvertiseProblem(EtcdMember member, EtcdTopology topology, string urls, int port)
    {
        MemberUrl? main = EtcdUrls.MainUrl(urls, member.DnsName ?? member.Address);
        if (main is null || main.Port != port)
        {
            return $"Member {member} must advertise an https URL with its client port, {port}.";
        }

        if (!main.IsAddress && !DnsNames.IsSubdomain(main.Host))
        {
            return $"Member {member} must advertise an IP address or a lowercase RFC 1123 name, which kubeadm accepts in a certificate.";
        }

        // The topology may be one member's view, in which that member's arguments appear as the cluster's.
        bool isDuplicate = topology.Members.Where(other => other.Name != member.Name && (HasOwn(other) || !HasOwn(member)))
            .Any(other => other.ClientUrl(topology) == main.ToString());
        return isDuplicate ? $"Two members would advertise {main}. Set this flag separately for each member." : null;

        static bool HasOwn(EtcdMember one) => one.ExtraArgs.Any(argument => argument.Name == EtcdUrls.AdvertiseClientFlag);
    }

    // If the member has its own listen-metrics-urls argument, the topology's MetricsPort does not count.
    private static bool MovesMetrics(EtcdMember member, EtcdTopology topology)
    {
        bool hasOwn = member.ExtraArgs.Any(a => a.Name == EtcdFlags.ListenMetricsUrls);
        return (hasOwn ? member.MetricsPort : member.EffectiveMetricsPort(topology)) is not (null or EtcdManifestShape.KubeadmMetricsPort);
    }

    private static void CheckConflicts(EtcdMember member, EtcdTopology topology)
    {
        List<MemberListener> before = [];
        foreach (MemberListener listener in MemberListener.Of(member, topology))
        {
            // etcd would fail with "bind: cannot assign requested address".
            if (!MemberRules.IsLocal(member)
                && topology.Members.FirstOrDefault(m => m.Name != member.Name && m.Address == listener.Host) is { } other)
            {
                throw new EtcdTopologyException(
                    EtcdError.ExtraArgConflict,
                    listener.Flag,
                    $"Member {member} cannot listen on the address of member {other}. "
                        + "Set this flag in the extraArgs of each member (New-EtcdMember -ExtraArgs).");
            }

            // etcd would fail with "bind: address already in use".
            if (before.Find(b => b.ConflictsWith(listener)) is { } taken)
            {
                string uses = taken.Use == listener.Use
                    ? $"{taken.Use} ({taken.Host} and {listener.Host})"
                    : $"{taken.Use} and {listener.Use}";
                throw new EtcdTopologyException(EtcdError.PortDuplicate, member.Name, listener.Port, uses);
            }

            before.Add(listener);
        }
    }
}
