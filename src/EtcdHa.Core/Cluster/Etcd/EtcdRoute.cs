using System.Collections.Concurrent;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>In which order a direct connection and an SSH tunnel are tried.</summary>
internal enum RouteOrder
{
    DirectFirst,
    SshFirst,
    SshOnly,
}

/// <summary>A member without a leader, as a health check with this timeout has found it.</summary>
internal sealed record LeaderlessTerm(Uri Url, ulong ClusterId, ulong MemberId, ulong RaftTerm, TimeSpan Timeout);

/// <summary>
/// How one command reaches etcd's ports: directly, and otherwise through an SSH tunnel to a member's host. Behind a jump host or a
/// ProxyCommand, the tunnel comes first. Copies share what the command has learned.
/// </summary>
/// <param name="Connector">Must share its connections; null to connect only directly.</param>
internal sealed record EtcdRoute(ISshConnector? Connector, SshTargetResolver Targets)
{
    public const string Note = "etcd does not answer this computer directly, so it is queried through SSH";

    /// <summary>Overrides the order that follows from the host's SSH settings, but not the topology's throughSsh.</summary>
    public RouteOrder? Order { get; init; }

    /// <summary>The SSH host through which all members are contacted; null to contact each member through its own host.</summary>
    public EtcdSshTarget? From { get; init; }

    /// <summary>Null if a port that does not answer is waited for again in each request.</summary>
    public SilentPorts? Silent { get; init; }

    /// <summary>Called once for each port that answers through the tunnel, but not directly.</summary>
    public Action FellBack { get; init; } = () => { };

    /// <summary>Whether a direct connection that fails is followed by a tunnel.</summary>
    public bool FallsBack { get; init; } = true;

    /// <summary>The ports for which <see cref="FellBack"/> was called.</summary>
    public ConcurrentDictionary<string, bool> Tunneled { get; } = new(StringComparer.Ordinal);

    /// <summary>The last rejected login of each host, with its timestamp.</summary>
    public ConcurrentDictionary<string, (EtcdHaException Error, long At)> Rejections { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// The members that had no leader during a whole health check. Every election raises the Raft term, so a later check that finds the
    /// same state does not wait for a leader again.
    /// </summary>
    public ConcurrentDictionary<LeaderlessTerm, bool> Leaderless { get; } = [];

    /// <summary>Returns the way to a URL for one request. The caller must dispose of it afterwards.</summary>
    /// <param name="host">The member from whose host a tunnel connects.</param>
    public EtcdPath To(EtcdTopology topology, EtcdMember host, Uri url)
    {
        ResolvedSshTarget Target() => From is null ? Targets.Resolve(host, topology) : Targets.Resolve(From, topology);

        if (Connector is null)
        {
            return new(this, url, null, RouteOrder.DirectFirst);
        }

        string? own = From is null && url.Host == host.DnsName ? host.Address : null;
        if (From is not null || topology.ThroughSsh || Order == RouteOrder.SshOnly)
        {
            return new(this, url, Target(), RouteOrder.SshOnly) { OwnAddress = own };
        }

        try
        {
            ResolvedSshTarget target = Target();
            bool needsTunnel = !target.IsDirect || Tunneled.ContainsKey(url.Authority);
            RouteOrder order = Order ?? (needsTunnel ? RouteOrder.SshFirst : RouteOrder.DirectFirst);
            return new(this, url, FallsBack || order != RouteOrder.DirectFirst ? target : null, order) { OwnAddress = own };
        }
        catch (EtcdHaException)
        {
            // A member without usable SSH settings can still be reached directly.
            return new(this, url, null, RouteOrder.DirectFirst);
        }
    }

    /// <summary>Returns a copy for a port or an address that the operator need not hear about.</summary>
    public EtcdRoute WithoutNote() => this with { FellBack = () => { } };

    /// <summary>Returns what to do if neither a direct connection nor a tunnel is possible.</summary>
    public static string Remedies(string port) => $"open port {port} to this computer, or allow forwarding to it in sshd_config "
        + "(AllowTcpForwarding local, PermitOpen, no DisableForwarding)";
}
