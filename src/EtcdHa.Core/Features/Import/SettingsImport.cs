using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Builds a topology from as many members' settings as it can represent. The other members are assumed to be configured like those. If a
/// command could do harm with such an assumption, the member gets <see cref="EtcdMember.UnknownSettings"/>.
/// </summary>
internal sealed class SettingsImport(IReadOnlyList<FoundMember> members, ObservedSettings settings)
{
    private readonly FoundMember[] _inspected = [.. members.Where(member => member.Host is not null)];

    // Why a member's own settings were not imported, by member name.
    private readonly Dictionary<string, string> _doubts = [];
    private EtcdTopologyException? _lastFailure;

    private IEnumerable<SurveyedHost> Hosts => _inspected.Select(member => member.Host!);

    // Services often differ in their data directories, because etcd's default contains the member's name.
    private bool ServicesLackCommonDirectory
    {
        get
        {
            IEnumerable<SurveyedService> services = Hosts.Select(host => host.Service).OfType<SurveyedService>();
            HashSet<string?> directories = [.. services.Select(service => service.DataDirectory)];
            return directories.Count > 1 || directories.Contains(null);
        }
    }

    /// <exception cref="EtcdTopologyException">A topology cannot express even the members' names and URLs.</exception>
    public ValidatedTopology Read()
    {
        List<FoundMember> sound = [];
        foreach (FoundMember member in _inspected)
        {
            if (member.Host!.Doubt is { } doubt)
            {
                _doubts[member.Entry.Name] = doubt;
            }
            else
            {
                sound.Add(member);
            }
        }

        ValidatedTopology? known = TryRead(sound, Scope.Everything) ?? ReadMost(sound);
        ValidatedTopology read = known ?? ReadAssumed();
        IEnumerable<string> warnings = _doubts.Select(doubt => $"The settings of {doubt.Key} are assumed, because {doubt.Value}.");
        return new(
            read.Topology with { Members = [.. read.Topology.Members.Select(member => Complete(member, known?.Topology))] },
            [.. warnings, .. read.Warnings]);
    }

    // After a restore by hand, the members often differ in their data directories. The most common one wins.
    private ValidatedTopology? ReadMost(List<FoundMember> candidates)
    {
        ValidatedTopology? best = null;
        List<FoundMember> sources = [];
        foreach (FoundMember member in candidates.OrderByDescending(CountHostsWithSameDirectory))
        {
            if (TryRead([.. sources, member], Scope.Everything) is { } read)
            {
                best = read;
                sources.Add(member);
            }
            else
            {
                _doubts[member.Entry.Name] = $"a topology could not represent them: {_lastFailure!.Message.TrimEnd('.')}";
            }
        }

        return best;

        int CountHostsWithSameDirectory(FoundMember member) => Hosts.Count(host => host.DataDirectory == member.Host!.DataDirectory);
    }

    // No member has usable settings, so each attempt reads less than the one before.
    private ValidatedTopology ReadAssumed()
        => TryRead(_inspected, Scope.Everything)
            ?? TryRead(_inspected, Scope.MemberFlags)
            ?? TryRead(_inspected, Scope.Image)
            ?? TryRead(_inspected, Scope.NameAndUrls)
            ?? throw _lastFailure!;

    /// <param name="sources">The members whose settings are read. The other members get the same.</param>
    private ValidatedTopology? TryRead(IReadOnlyList<FoundMember> sources, Scope scope)
    {
        try
        {
            ObservedSettings withAbsent =
                settings with { AbsentMembers = [.. members.Except(sources).Select(m => (m.Entry.Name, PeerUrlWithAddress(m)))] };
            if (sources.Count == 0)
            {
                return null;
            }

            ValidatedTopology read = ManifestImport.Read([.. sources.Select(member => ToObservedMember(member, scope))], withAbsent);
            return read with { Topology = TopologyRules.Validate(read.Topology).Topology };
        }
        catch (EtcdTopologyException e)
        {
            _lastFailure = e;
            return null;
        }
    }

    /// <param name="known">The topology of the members with usable settings; null if there is no such member.</param>
    private EtcdMember Complete(EtcdMember member, EtcdTopology? known)
    {
        FoundMember found = members.First(one => one.Entry.Name == member.Name);
        string? reason = WhySettingsAreUnknown(found, known);
        MemberUrl? url = MemberUrl.Parse(found.Entry.PeerUrls[0]);
        return member with
        {
            DnsName = url is null || url.IsAddress ? null : url.Host,
            UnknownSettings = reason is null ? null : TerminalText.Line(reason, TerminalText.MaxSentence),
        };
    }

    // Returns null if commands may apply the topology's settings to the member.
    private string? WhySettingsAreUnknown(FoundMember member, EtcdTopology? known)
    {
        string? doubt = _doubts.GetValueOrDefault(member.Entry.Name);
        if (known is null)
        {
            return doubt ?? "no member had a usable manifest";
        }

        if (member.Host is not { } host)
        {
            return null;
        }

        if (host.Service is { } service && ServicesLackCommonDirectory && service.DataDirectory != EtcdTopology.DefaultDataDirectory)
        {
            return $"its data was in {service.DataDirectory ?? "an unknown directory"}, which EtcdHa does not inspect";
        }

        // The other members' settings can repair a broken manifest, but must not replace settings with which a member works, or its data.
        bool works = host.IsEtcdRunning && host.Doubt is null;
        return works || host.DataDirectory != known.DataDir ? doubt : null;
    }

    private static string PeerUrlWithAddress(FoundMember member)
    {
        string listed = member.Entry.PeerUrls[0];
        if (member.Address is not null && MemberUrl.Parse(listed) is { } url)
        {
            return (url with { Host = member.Address }).ToString();
        }

        return listed;
    }

    private ObservedMember ToObservedMember(FoundMember member, Scope scope)
    {
        EtcdClusterMember entry = member.Entry;
        SurveyedHost host = member.Host!;
        if (scope == Scope.Everything && host.Service is not null)
        {
            // A service has no manifest.
            scope = Scope.MemberFlags;
        }

        string source = host.Manifest.Length > 0 ? MemberItems.ManifestPath : "etcd";
        return new($"{host.HostName}:{source}", entry.Name, entry.PeerUrls, entry.ClientUrls, ManifestToRead(host, scope))
        {
            Settings = scope >= Scope.Image ? null : host.Settings,
            IsEquivalent = scope != Scope.Everything,
            Address = member.OwnsAddress ? member.Address : null,
            ServerCertSans = OwnSans(member, KubeadmCertificates.ServerName),
            PeerCertSans = OwnSans(member, KubeadmCertificates.PeerName),
        };
    }

    private string ManifestToRead(SurveyedHost host, Scope scope)
    {
        if (scope == Scope.Everything)
        {
            return host.Manifest;
        }

        string directory = EtcdTopology.DefaultDataDirectory;
        if (!ServicesLackCommonDirectory)
        {
            directory = host.Service?.DataDirectory ?? Hosts.First().DataDirectory;
        }

        if (scope == Scope.NameAndUrls)
        {
            return host.EquivalentManifest([], GuessImage(), directory);
        }

        // During the migration of a service, the new members already have the image that the topology must keep.
        string? image = Hosts.Select(other => AssumedSettings.ImageIn(other.Manifest)).FirstOrDefault(found => found is not null);
        return host.EquivalentManifest(scope == Scope.Image ? [] : ServiceSettings.MemberFlags, image ?? GuessImage(), directory);
    }

    private string GuessImage()
    {
        string? version = settings.EtcdVersion ?? Hosts.Select(host => host.Service?.Version).FirstOrDefault(found => found is not null);
        bool isKubeletKnown = KubernetesVersion.TryParse(settings.KubeletVersion, out _);
        return EtcdImage.For(new()
        {
            Members = [],
            KubernetesVersion = isKubeletKnown ? settings.KubeletVersion! : KubernetesReleases.NewestVersion,
            ImageTag = version is null ? null : $"{version}-0",
        });
    }

    // A common mistake with the guide is to copy the first host's certificates to all hosts. Their names are not meant for this member.
    private string[] OwnSans(FoundMember member, string certificate)
    {
        string[] sans = member.Host!.SansOf(certificate);
        bool isOfOtherMember = !sans.Contains(member.Entry.Host) && members.Any(other => sans.Contains(other.Entry.Host));
        if (!isOfOtherMember)
        {
            return sans;
        }

        return [.. sans.Where(san => members.All(other => san != other.Entry.Name && san != other.Entry.Host))];
    }

    /// <summary>How much of a member's settings is read.</summary>
    private enum Scope
    {
        Everything,

        /// <summary>The flags in <see cref="ServiceSettings.MemberFlags"/>, and the image.</summary>
        MemberFlags,

        /// <summary>Like <see cref="NameAndUrls"/>, but with the image.</summary>
        Image,

        /// <summary>No flag but the data directory. The name and the URLs come from the member list.</summary>
        NameAndUrls,
    }
}
