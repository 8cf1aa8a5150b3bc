using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Import;

/// <summary>An entry of the member list, with its host.</summary>
/// <param name="Via">The member whose SSH settings should reach the host.</param>
/// <param name="Host">Null if the host is down, or no longer has the member.</param>
internal sealed record FoundMember(EtcdClusterMember Entry, EtcdMember Via, SurveyedHost? Host)
{
    /// <summary>The address to which the name in the peer URL resolves; null if the URL has an address, or if that is unknown.</summary>
    public string? Address { get; init; }

    /// <summary>Whether the member's host is known to have <see cref="Address"/>, which may also be a NAT address.</summary>
    public bool OwnsAddress { get; init; }
}

/// <summary>The topology of an existing cluster, with the certificates for its staging folder.</summary>
/// <param name="Hosts">The members' hosts that could be inspected.</param>
internal sealed record ImportedCluster(
    EtcdTopology Topology, ImportedCertificates Certificates, IReadOnlyList<Message> Warnings, IReadOnlyList<SurveyedHost> Hosts)
{
    /// <summary>The record for the staging folder, if the old topology was the only evidence of a later timeline; otherwise null.</summary>
    public ClusterRecord? Record { get; init; }

    /// <summary>The hosts that the staging folder must remember as lost.</summary>
    public IReadOnlyList<LostHost> Lost { get; init; } = [];

    /// <summary>The changes that a refresh has left out, because the operator has not confirmed them.</summary>
    public IReadOnlyList<RefreshQuestion> Declined { get; init; } = [];
}

/// <summary>
/// Reads the topology of an existing cluster from its hosts, and changes nothing. It chooses the cluster, reads the member list, and
/// inspects each member's host. <see cref="FirstImport"/> starts from one host, and <see cref="ClusterRefresh"/> from all hosts of an
/// outdated topology. Both work without a quorum, and with hosts that are down. The rest of this folder derives settings from what the
/// hosts have, and fills the staging folder.
/// </summary>
/// <param name="context">Its topology is the one that the operator supplied.</param>
internal abstract class ClusterImporter(ClusterContext context, ClusterSurvey survey)
{
    /// <inheritdoc cref="ClusterSurvey.Discovered"/>
    public DiscoveredHosts? Discovered { init => survey.Discovered = value; }

    protected ClusterContext Context => context;

    protected ClusterSurvey Survey => survey;

    protected List<Message> Warnings { get; } = [];

    protected EtcdTopology Given => context.Topology;

    /// <returns>Null if an import could not inspect a host that is up. The host's error has then been reported.</returns>
    /// <exception cref="EtcdHostException">The host at which an import starts has no etcd that can be imported.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>, <c>RefreshClusterNotFound</c>.</exception>
    /// <exception cref="EtcdCertificateException"><c>HostClientCertificateNotFound</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>, <c>StagingFolderNotEmpty</c>.</exception>
    /// <exception cref="EtcdTopologyException">The cluster has settings that a topology cannot express.</exception>
    public abstract Task<ImportedCluster?> ObserveAsync(CancellationToken cancellationToken);

    /// <summary>Reads the CA key from the first host that has it. The caller must zero the returned bytes.</summary>
    /// <exception cref="EtcdCertificateException"><c>HostCaKeyNotFound</c>.</exception>
    public async Task<byte[]> ReadCaKeyAsync(ImportedCluster found, CancellationToken cancellationToken)
    {
        foreach (SurveyedHost host in found.Hosts)
        {
            HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
            RemoteOutput output = await session.RunAsync(
                "read the CA's key", $"cat {PosixShell.Quote(host.CaKeyPath)}\n", RemoteScript.DefaultTimeout, cancellationToken,
                repeatable: true);
            byte[] key = output.ExitCode == 0 ? output.Output.ToArray() : [];
            if (key.Length > 0 && CertificateChecks.IsKeyOf(found.Certificates.CaPem, CertificateKey.FromPem(key)))
            {
                return key;
            }

            CryptographicOperations.ZeroMemory(key);
        }

        throw new EtcdCertificateException(EtcdError.HostCaKeyNotFound, found.Hosts[0].CaKeyPath);
    }

    /// <summary>Returns a member with guessed SSH settings for the entry's host.</summary>
    protected abstract EtcdMember GuessHost(EtcdClusterMember entry);

    /// <summary>Returns a member with the SSH settings of the topology's member with the same name, or else of its first member.</summary>
    protected EtcdMember GuessFromListedMember(EtcdClusterMember entry, bool keepsHostKeyPolicy)
    {
        string host = UrlOf(entry).Host;
        EtcdMember listed = Given.Members.FirstOrDefault(m => m.Name == entry.Name) ?? Given.Members[0];
        if (listed.Ssh is not { } ssh)
        {
            return new(entry.Name, host);
        }

        // A pinned key is that of the listed member's host.
        EtcdHostKeyPolicy? policy = null;
        if (keepsHostKeyPolicy && ssh.HostKeyPolicy != EtcdHostKeyPolicy.Pinned)
        {
            policy = ssh.HostKeyPolicy;
        }

        return new(entry.Name, host) { Ssh = ssh with { Host = host, HostKeyFingerprint = null, HostKeyPolicy = policy } };
    }

    /// <summary>Adds the members' hosts that have an API server to the control plane. A listed host keeps its SSH settings.</summary>
    protected static EtcdTopology WithApiServers(EtcdTopology topology, FoundMember[] members)
    {
        HashSet<string> withApiServer = [.. members.Where(m => m.Host?.HasApiServer == true).Select(m => m.Entry.Name)];
        EtcdSshTarget[] unlisted = [.. topology.Members
            .Where(member => withApiServer.Contains(member.Name))
            .Select(member => member.SshTargetOrDefault())
            .Where(target => topology.FindControlPlaneHost(target) is null)];
        return unlisted.Length == 0 ? topology : topology.WithControlPlaneHosts(unlisted);
    }

    protected ImportedCluster CreateResult(EtcdTopology topology, ImportedCertificates found, SurveyedHost[] hosts)
    {
        List<string> problems = [.. GoCertificateRules.NamedProblems(KubeadmCertificates.CaName, found.CaPem)];
        foreach ((string name, string pem) in found.MemberCertificates.Values.SelectMany(files => files))
        {
            problems.AddRange(GoCertificateRules.NamedProblems(name, pem));
        }

        if (problems.Count > 0)
        {
            Warnings.Add($"Certificates must be replaced before an upgrade ({string.Join("; ", problems.Distinct())}). "
                + "Get-EtcdCluster shows the next steps.");
        }

        return new(topology, found, Warnings, hosts);
    }

    /// <summary>Pairs each entry with its host. If no inspected host is the entry's, the one at its URL is inspected first.</summary>
    /// <param name="hostOf">Finds an entry's host among the inspected ones.</param>
    protected async Task<FoundMember[]> FindHostsAsync(
        IReadOnlyList<EtcdClusterMember> entries, Func<EtcdClusterMember, SurveyedHost?> hostOf, CancellationToken cancellationToken)
    {
        await Survey.InspectAsync(entries.Where(entry => hostOf(entry) is null).Select(GuessHost), cancellationToken);

        // A host that stood for two members would have two votes.
        HashSet<string> taken = [];
        List<FoundMember> members = [];
        foreach (EtcdClusterMember entry in entries)
        {
            SurveyedHost? host = hostOf(entry);
            if (host is null || taken.Contains(host.Via.Address))
            {
                members.Add(new(entry, GuessHost(entry), Host: null));
                continue;
            }

            taken.Add(host.Via.Address);
            members.Add(new(entry, host.Via, host));
        }

        return [.. members];
    }

    /// <summary>Chooses the topology's peer URL: a listed one that the host confirms, or else the host's own.</summary>
    protected async Task<FoundMember> WithUrlOfHostAsync(FoundMember member, CancellationToken cancellationToken)
    {
        if (member.Host is not { } host)
        {
            return WithUrl(UrlOf(member.Entry) with { Scheme = "https" });
        }

        // An interrupted move has updated the member list, but not yet the host.
        bool isMoving = Survey.Hosts
            .SelectMany(surveyed => surveyed.Operations)
            .OfType<MemberChangeRecord>()
            .Any(change => change.Member == member.Entry.Name);
        if (host.Peers.Url is not { } own || isMoving)
        {
            return WithUrl(UrlOf(member.Entry));
        }

        List<MemberUrl> confirmed = [];
        foreach (MemberUrl url in member.Entry.ParsedPeerUrls.Where(url => url.Scheme == "https" && url.IsRoutable).Distinct())
        {
            if (host.Peers.Advertised.Contains(url) || await ListensAtAsync(url))
            {
                confirmed.Add(url);
            }
        }

        // A refresh stays with the topology's URL. Otherwise an address wins, because it must change when the member moves.
        MemberUrl? best = confirmed.MaxBy(url => (url.Host == host.Via.DnsName, url.IsAddress, url.Host == host.Via.Address));
        return WithUrl(best ?? own);

        FoundMember WithUrl(MemberUrl url) => member with { Entry = member.Entry with { PeerUrls = [$"{url}"], GuessedUrl = null } };

        async Task<bool> ListensAtAsync(MemberUrl url)
        {
            string? address = await FindAddressAsync(url);
            return address is not null && host.Peers.ListensAt(url with { Host = address }, host.Via.Address);
        }

        async Task<string?> FindAddressAsync(MemberUrl url)
        {
            if (url.IsAddress)
            {
                return url.Host;
            }

            // The host is already known under this name, so the name need not be resolved.
            if (host.Via.IsAt(url.Host) && own.IsAddress)
            {
                return own.Host;
            }

            return await ResolveAsync(url.Host, host, cancellationToken);
        }
    }

    /// <summary>Returns the entry with a URL at which to look for its host; null if nothing shows that host.</summary>
    protected EtcdClusterMember? Locate(EtcdClusterMember entry)
    {
        if (entry.HasRoutableUrl)
        {
            return entry;
        }

        string? url = Given.Members.FirstOrDefault(m => m.Name == entry.Name)?.PeerUrl(Given)
            ?? entry.Url?.ToString()
            ?? Survey.Hosts.FirstOrDefault(host => host.EffectiveName == entry.Name)?.PeerUrl;
        return url is null ? null : entry with { GuessedUrl = MemberUrl.Parse(url) };
    }

    /// <exception cref="EtcdTopologyException"><c>MemberNameDuplicate</c>.</exception>
    protected static void RequireDistinctNames(FoundMember[] members)
    {
        if (members.GroupBy(member => member.Entry.Name).FirstOrDefault(same => same.Count() > 1) is { } shared)
        {
            throw new EtcdTopologyException(EtcdError.MemberNameDuplicate, shared.Key);
        }
    }

    /// <summary>
    /// Returns the entries that have a name and an address. If a member has never started, or two have the same name, the hosts at
    /// their peer URLs supply the names. The status can then find out why a join has failed.
    /// </summary>
    protected async Task<EtcdClusterMember[]> CompleteEntriesAsync(
        IReadOnlyList<EtcdClusterMember> listed, CancellationToken cancellationToken)
    {
        EtcdClusterMember[] entries = [.. listed.Select(Locate).OfType<EtcdClusterMember>()];
        foreach (EtcdClusterMember entry in listed.Where(entry => Locate(entry) is null))
        {
            string name = entry is { Name.Length: 0, Id.Length: > 0 } ? entry.Id : entry.NameOrHost;
            Warnings.Add($"The topology does not list the member {name}, because none of its URLs shows its host. "
                + "If you know that host, import the cluster from there.");
        }

        EtcdClusterMember[] unclear = [.. entries.Where(HasUnclearName)];
        await Survey.InspectAsync(unclear.Select(entry => GuessHost(entry with { Name = UrlOf(entry).Host })), cancellationToken);
        List<EtcdClusterMember> named = [];
        foreach (EtcdClusterMember entry in entries)
        {
            string name = entry.Name;
            if (HasUnclearName(entry))
            {
                name = FindNameOnHost(entry) ?? entry.Name;
            }

            bool hasStarted = entry.Name.Length > 0;
            bool isNameFree = name.Length > 0 && entries.Concat(named).All(other => other.Name != name);
            if (hasStarted || isNameFree)
            {
                named.Add(entry with { Name = name });
                continue;
            }

            string reason = Survey.FailureAt(UrlOf(entry).Host)?.Message ?? "Its host is not configured as that member.";
            string unnamed = entry.Id.Length > 0
                ? $"Member {entry.Id} at {UrlOf(entry)} was added but never started"
                : $"--initial-cluster has no name for the member at {UrlOf(entry)}";
            Warnings.Add($"{unnamed}, and the topology does not list it. {reason}");
        }

        return [.. named];

        bool HasUnclearName(EtcdClusterMember entry) => entry.Name.Length == 0 || entries.Count(other => other.Name == entry.Name) > 1;
    }

    private string? FindNameOnHost(EtcdClusterMember entry)
    {
        SurveyedHost? host = Survey.Hosts.FirstOrDefault(one => IsAt(one.Via, entry) && one.PeerUrl == $"{UrlOf(entry)}");
        if (host is null)
        {
            return null;
        }

        // Another cluster may have taken over the address of a member that never started.
        bool hasOtherData = host.MemberId is not null && host.MemberId != entry.Id;
        return entry.Name.Length == 0 && hasOtherData ? null : host.Name;
    }

    /// <summary>Returns the UID key in each queried etcd that answers, with null for a missing key.</summary>
    /// <param name="hosts">If one of them has a record of the cluster, nothing is queried, and the result is empty.</param>
    protected async Task<string?[]> ReadUidKeysAsync(
        string clusterId, SurveyedHost[] hosts, SurveyedHost[] queried, CancellationToken cancellationToken)
    {
        // etcd's key matters only for a cluster without a record, such as one that was restored by hand.
        if (hosts.SelectMany(host => host.Records).Any(record => record.ClusterId == clusterId))
        {
            return [];
        }

        IReadOnlyDictionary<EtcdMember, UidKey> keys = await Survey.QueryRunningAsync(queried, Survey.ReadUidAsync, cancellationToken);
        return [.. keys.Values.Select(key => key.Uid)];
    }

    /// <summary>Checks that a host has the CA's private key, and not just a file with its name.</summary>
    protected async Task<bool> HasCaKeyAsync(SurveyedHost? host, string ca, CancellationToken cancellationToken)
    {
        if (host is null || !host.AppliedSettings.HasCaKey)
        {
            return false;
        }

        HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
        bool? isKey = await session.QueryAsync(PlacedKey.IsKeyOfQuery(host.CaKeyPath, ca), cancellationToken);
        if (isKey == true)
        {
            return true;
        }

        string problem = isKey is null ? "cannot be checked without openssl" : "is not the CA's key";
        Warnings.Add($"{host.HostName} is not the caKeyHost, because {TerminalText.Line(host.CaKeyPath)} {problem}.");
        return false;
    }

    /// <summary>Returns the address of a name, which may resolve only in the hosts' network; null if it has none.</summary>
    protected async Task<string?> ResolveAsync(string name, SurveyedHost on, CancellationToken cancellationToken)
    {
        var query = new HostQuery<string[]>(
            NameLookup.PatientFunctions + $"echo \"resolved|$(ask ahosts {PosixShell.Quote(name)})\"",
            answer => answer.Value("resolved")?.Split(' ') ?? []);
        HostSession session = await context.Hosts.OpenAsync(on.Via, cancellationToken);
        string[] addresses = await session.QueryAsync(query, cancellationToken);

        // A host's own name may have the address 127.0.1.1. If a name has IPv4 and IPv6 addresses, the family that etcd uses wins.
        bool usesIPv6 = EtcdUrls.Parse(on.Settings[EtcdUrls.ListenPeerFlag]).Any(url => IpLiteral.IsIPv6(url.Host));
        string[] usable = [.. addresses.Where(address => IpLiteral.TryParse(address, out _) && !IpLiteral.IsLoopback(address))];
        return usable.FirstOrDefault(address => IpLiteral.IsIPv6(address) == usesIPv6) ?? usable.FirstOrDefault();
    }

    protected static string? Sha256Of(string? ca) => ca is null ? null : new PlacedCertificate(ca, default).Document?.Sha256;

    protected static MemberUrl UrlOf(EtcdClusterMember entry) => entry.Url ?? entry.ParsedPeerUrls.FirstOrDefault()
        ?? throw new EtcdTopologyException(EtcdError.KubeadmConfigMemberAddressUnknown, entry.Name, string.Join(',', entry.PeerUrls));

    protected static bool IsAt(EtcdMember member, EtcdClusterMember entry) => member.IsAt(UrlOf(entry).Host);
}
