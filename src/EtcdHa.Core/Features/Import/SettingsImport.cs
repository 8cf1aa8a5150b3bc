using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Builds a topology from as many members' settings as it can represent. The other members are assumed to be configured like those. If a
/// command could do harm with such an assumption, the member gets <see cref="EtcdMember.UnknownSettings"/>.
/// </summary>
internal sealed class SettingsImport(IReadOnlyList<FoundMember> members, ObservedSettings settings)
{
    private readonly FoundMember[] _inspected = [.. members.Where(member => member.Host is not null)];
    private readonly Dictionary<string, string> _doubts = [];
    private EtcdTopologyException? _failure;

    private IEnumerable<SurveyedHost> Hosts => _inspected.Select(member => member.Host!);

    // etcd's default data directory contains the member's name.
    private bool HaveServicesOwnDirectories => Hosts.Where(host => host.Service is not null).Select(host => host.ServiceDataDirectory)
        .Distinct().ToArray() is [null] or [_, _, ..];

    /// <exception cref="EtcdTopologyException">A topology cannot express even the members' names and URLs.</exception>
    public ValidatedTopology Read()
    {
        foreach (FoundMember member in _inspected.Where(member => member.Host!.Doubt is not null))
        {
            _doubts[member.Entry.Name] = member.Host!.Doubt!;
        }

        FoundMember[] sound = [.. _inspected.Where(member => member.Host!.Doubt is null)];
        ValidatedTopology? known = TryRead(sound) ?? ReadMost(sound);
        ValidatedTopology read = known ?? TryRead(_inspected) ?? TryRead(_inspected, ServiceSettings.MemberFlags) ?? TryRead(_inspected, [])
            ?? throw _failure!;
        IEnumerable<string> warnings = _doubts.Select(doubt => $"The settings of {doubt.Key} are assumed, because {doubt.Value}.");
        return new(
            read.Topology with { Members = [.. read.Topology.Members.Select(member => Complete(member, known?.Topology))] },
            [.. warnings, .. read.Warnings]);
    }

    // After a restore by hand, the members often differ in their data directories. The most common one wins.
    private ValidatedTopology? ReadMost(FoundMember[] candidates)
    {
        ValidatedTopology? best = null;
        List<FoundMember> models = [];
        foreach (FoundMember member in candidates.OrderByDescending(
            one => Hosts.Count(host => host.DataDirectory == one.Host!.DataDirectory)))
        {
            if (TryRead([.. models, member]) is { } read)
            {
                best = read;
                models.Add(member);
            }
            else
            {
                _doubts[member.Entry.Name] = $"a topology could not represent them: {_failure!.Message.TrimEnd('.')}";
            }
        }

        return best;
    }

    /// <param name="flags">The only settings to read; null for the whole manifest.</param>
    private ValidatedTopology? TryRead(FoundMember[] models, string[]? flags = null)
    {
        try
        {
            ObservedSettings withAbsent =
                settings with { AbsentMembers = [.. members.Except(models).Select(m => (m.Entry.Name, AddressUrl(m)))] };
            ValidatedTopology? read = models is [] ? null : ManifestImport.Read([.. models.Select(m => Observed(m, flags))], withAbsent);
            return read is null ? null : read with { Topology = TopologyRules.Validate(read.Topology).Topology };
        }
        catch (EtcdTopologyException e)
        {
            _failure = e;
            return null;
        }
    }

    // The other members' settings can repair a broken manifest, but must not replace settings with which a member works, or its data.
    private EtcdMember Complete(EtcdMember member, EtcdTopology? known)
    {
        FoundMember found = members.First(one => one.Entry.Name == member.Name);
        string? doubt = found.Host switch
        {
            _ when known is null => _doubts.GetValueOrDefault(member.Name, "no member had a usable manifest"),
            { Service: not null } host when HaveServicesOwnDirectories && host.ServiceDataDirectory != EtcdTopology.DefaultDataDirectory
                => $"its data was in {host.ServiceDataDirectory ?? "an unknown directory"}, which EtcdHa does not inspect",
            { IsEtcdRunning: true, Doubt: null } => _doubts.GetValueOrDefault(member.Name),
            { } host when host.DataDirectory != known.DataDir => _doubts.GetValueOrDefault(member.Name),
            _ => null,
        };
        return member with
        {
            DnsName = MemberUrl.Parse(found.Entry.PeerUrls[0]) is { IsAddress: false } url ? url.Host : null,
            UnknownSettings = doubt is null ? null : TerminalText.Line(doubt, TerminalText.MaxSentence),
        };
    }

    private static string AddressUrl(FoundMember member)
        => member.Address is { } address && MemberUrl.Parse(member.Entry.PeerUrls[0]) is { } url
            ? (url with { Host = address }).ToString()
            : member.Entry.PeerUrls[0];

    private ObservedMember Observed(FoundMember member, string[]? flags)
    {
        EtcdClusterMember entry = member.Entry;
        SurveyedHost host = member.Host!;
        flags ??= host.Service is null ? null : ServiceSettings.MemberFlags;
        string directory = HaveServicesOwnDirectories
            ? EtcdTopology.DefaultDataDirectory
            : host.ServiceDataDirectory ?? Hosts.First().DataDirectory;
        return new(
            $"{host.HostName}:{(host.Manifest.Length > 0 ? MemberSteps.ManifestPath : "etcd")}", entry.Name,
            flags is [] ? [entry.PeerUrls[0]] : entry.PeerUrls, entry.ClientUrls,
            flags is null ? host.Manifest : host.EquivalentManifest(flags, EquivalentImage(isFromManifest: flags is not []), directory))
        {
            Settings = flags is [] ? null : host.Settings,
            IsEquivalent = flags is not null,
            Address = member.OwnsAddress ? member.Address : null,
            ServerCertSans = OwnSans(member, KubeadmCertificates.ServerName),
            PeerCertSans = OwnSans(member, KubeadmCertificates.PeerName),
        };
    }

    // During the migration of a service, the new members already have the image that the topology must keep.
    private string EquivalentImage(bool isFromManifest)
    {
        string? version = settings.EtcdVersion ?? Hosts.Select(host => host.ServiceVersion).FirstOrDefault(found => found is not null);
        return Hosts.Select(host => AssumedSettings.ImageIn(host.Manifest)).FirstOrDefault(image => isFromManifest && image is not null)
            ?? EtcdImage.For(new()
            {
                Members = [],
                KubernetesVersion = KubernetesVersion.TryParse(settings.KubeletVersion, out _)
                    ? settings.KubeletVersion!
                    : KubernetesReleases.NewestVersion,
                ImageTag = version is null ? null : $"{version}-0",
            });
    }

    // A common mistake with the guide is to copy the first host's certificates to all hosts. Their names are not meant for this member.
    private string[] OwnSans(FoundMember member, string certificate)
    {
        string[] sans = member.Host!.SansOf(certificate);
        bool isOfOther = !sans.Contains(member.Entry.Host) && members.Any(other => sans.Contains(other.Entry.Host));
        return isOfOther ? [.. sans.Where(san => members.All(other => san != other.Entry.Name && san != other.Entry.Host))] : sans;
    }
}
