using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>Why a command writes a manifest although it was not asked to apply the topology.</summary>
internal enum ManifestChange
{
    /// <summary>The image changes, and the flags get the names that the new etcd needs.</summary>
    EtcdVersion,

    /// <summary>In addition, the parts that differ between Kubernetes versions change, such as the probes.</summary>
    KubernetesVersion,

    /// <summary>The member is repaired, restored, renamed or moved, so its name, address or bootstrap flags change.</summary>
    Identity,

    /// <summary>Only <c>initial-cluster-state</c> changes, to <c>existing</c>.</summary>
    Bootstrap,
}

/// <summary>A manifest from a host. A command edits only what it has to, and keeps the rest, including comments and drift.</summary>
internal sealed record KeptManifest(string Text, ManifestChange Change)
{
    /// <summary>The member's address when the manifest was written; null if the address does not change.</summary>
    public string? OldAddress { get; init; }

    /// <summary>Whether the manifest gets the topology's quota, because the restored database exceeds the manifest's own.</summary>
    public bool RaisesQuota { get; init; }

    /// <summary>Returns the manifest with the change applied; null if the change is impossible or the result would not work.</summary>
    public string? Edit(EtcdTopology topology, EtcdMember member)
    {
        if (EtcdPod.Parse(Text) is not { } found)
        {
            return null;
        }

        JsonObject pod = EtcdPod.JsonOf(Text);
        var flags = new PodFlags(EtcdPod.ContainerOf(pod));
        if (Change == ManifestChange.Bootstrap)
        {
            return flags.IsEditable ? WithoutBootstrap(pod, flags) : null;
        }

        EtcdPod desired = EtcdPod.Parse(EtcdManifest.Write(topology, member))!;
        bool hasVersion = topology.ManagedBy == EtcdManager.Kubeadm || TrySetVersion(pod, found, desired, topology, member);
        if (!hasVersion || (Change == ManifestChange.Identity && !flags.IsEditable))
        {
            return null;
        }

        if (Change == ManifestChange.Identity)
        {
            ReplaceAddress(pod, OldAddress ?? member.Address, member.Address);

            // etcd exits if it has a discovery flag as well as --initial-cluster.
            string[] removed = ["force-new-cluster", "discovery", "discovery-srv", "discovery-srv-name"];
            foreach (string flag in removed)
            {
                flags[flag] = null;
            }

            List<string> own = [.. BootstrapFlags.Names, "name"];
            if (RaisesQuota)
            {
                own.Add(EtcdQuota.Flag);
            }

            foreach (string flag in own)
            {
                flags[flag] = desired.Settings.GetValueOrDefault(flag);
            }
        }

        string edited = Write(pod);
        return Change != ManifestChange.Identity || CanReplace(EtcdPod.Parse(edited)!, desired) ? edited : null;
    }

    // A repair or a restore prepares the data and the certificates where the topology says. A setting that this etcd rejects, or a
    // wrong listen address, may be the very reason why the member is down.
    private static bool CanReplace(EtcdPod edited, EtcdPod desired)
    {
        string[] fixedFlags = [.. CertificatePaths.Flags.Values, CertificatePaths.PeerCaFlag, "data-dir", WalVolume.Flag];
        bool hasOwnRejectedSetting = edited.RejectedSettings.Except(desired.RejectedSettings).Any();
        return HasDesiredLocations() && FurtherPeerUrls.Advertises(edited, desired) && HasOnlyKnownFlags() && !hasOwnRejectedSetting
            && ListensAsDesired();

        bool HasDesiredLocations()
            => fixedFlags.All(flag => edited.Settings.GetValueOrDefault(flag) == desired.Settings.GetValueOrDefault(flag));

        bool HasOnlyKnownFlags() => edited.Settings.Keys.Except(desired.Settings.Keys).All(IsKnown);

        bool ListensAsDesired() => Listens(EtcdUrls.ListenPeerFlag) && Listens(EtcdUrls.ListenClientFlag);

        bool IsKnown(string flag)
            => EtcdFlags.Find(flag) is { } span && (EtcdImage.VersionIn(edited.Image) is not { } v || span.Includes(v));

        bool Listens(string flag) => EtcdUrls.Parse(desired.Settings.GetValueOrDefault(flag)).Where(url => !url.IsLocal)
            .All(url => EtcdUrls.Parse(edited.Settings.GetValueOrDefault(flag))
                .Any(own => own == url || (own.IsWildcard && own.Port == url.Port)));
    }

    private string WithoutBootstrap(JsonObject pod, PodFlags flags)
    {
        flags[InitialClusterState.Flag] = InitialClusterState.Existing;
        return Write(pod);
    }

    private bool TrySetVersion(JsonObject pod, EtcdPod found, EtcdPod desired, EtcdTopology topology, EtcdMember member)
    {
        JsonObject container = EtcdPod.ContainerOf(pod);
        container["image"] = EtcdImage.AreSame(found.Image, desired.Image) ? found.Image : desired.Image;
        if (found.Image == desired.Image && Change != ManifestChange.KubernetesVersion)
        {
            return true;
        }

        EtcdPod origin = Origin(found, topology, member);
        Merge(pod, origin.Outline(), desired.Outline());
        var flags = new PodFlags(container);
        if (!flags.IsEditable)
        {
            // etcd ignores unknown settings in a configuration file, but exits if a shell script passes an unknown flag.
            EtcdNameValue[] given = [.. found.Settings.Select(setting => new EtcdNameValue(setting.Key, setting.Value))];
            return Renamed(given, desired).SequenceEqual(given);
        }

        foreach (string flag in origin.Settings.Keys.Union(desired.Settings.Keys))
        {
            string? was = origin.Settings.GetValueOrDefault(flag);
            string? now = desired.Settings.GetValueOrDefault(flag);
            if (was != now && flags[flag] == was)
            {
                flags[flag] = now;
            }
        }

        EtcdNameValue[] before = [.. flags.All];
        EtcdNameValue[] after = Renamed(before, desired);
        foreach (EtcdNameValue flag in before.Except(after))
        {
            flags[flag.Name] = null;
        }

        foreach (EtcdNameValue flag in after.Except(before))
        {
            flags[flag.Name] = flag.Value;
        }

        return true;
    }

    private static EtcdNameValue[] Renamed(EtcdNameValue[] flags, EtcdPod desired)
        => EtcdImage.VersionIn(desired.Image) is { } etcd ? EtcdFlagNaming.Rename(flags, etcd) : flags;

    // Returns the generated manifest that the found one most likely started as. The topology cannot say, because an interrupted upgrade has
    // already recorded the new versions in it.
    private EtcdPod Origin(EtcdPod found, EtcdTopology topology, EtcdMember member)
    {
        EtcdPodSpec spec = EtcdManifest.SpecOf(topology, member);
        IEnumerable<EtcdManifestShape> others = [];
        if (Change == ManifestChange.KubernetesVersion)
        {
            others = Enumerable.Reverse(KubernetesReleases.All)
                .SelectMany(release => Enumerable.Range(0, release.CheckedPatch + 1).Select(patch => release.Shapes.At(patch)));
        }

        string[] lines = Lines(found);
        IEnumerable<EtcdPod?> candidates =
            from shape in others.Prepend(spec.Shape).Distinct()
            from names in new[] { spec.UsesCurrentFlagNames, !spec.UsesCurrentFlagNames }
            select TryWrite(spec with { Shape = shape, UsesCurrentFlagNames = names });
        return candidates.OfType<EtcdPod>().MinBy(DifferingLines)!;

        int DifferingLines(EtcdPod candidate)
        {
            string[] own = Lines(candidate);
            return own.Except(lines).Count() + lines.Except(own).Count();
        }

        static string[] Lines(EtcdPod pod) => [.. pod.FlagLines(BootstrapFlags.Includes), .. YamlJson.Write(pod.Outline()).Split('\n')];

        // A JSON patch may refer to a field that another Kubernetes version does not have.
        EtcdPod? TryWrite(EtcdPodSpec candidate)
        {
            try
            {
                return EtcdPod.Parse(EtcdManifest.Write(topology, member, candidate));
            }
            catch (EtcdTopologyException)
            {
                return null;
            }
        }
    }

    // A three-way merge: a field follows the change from "origin" to "desired" unless someone has customized it.
    private static void Merge(JsonObject found, JsonObject origin, JsonObject desired)
    {
        foreach (string name in origin.Concat(desired).Select(f => f.Key).Distinct()
            .Where(n => !JsonNode.DeepEquals(origin[n], desired[n])))
        {
            if (name == "containers")
            {
                Merge(found[name]![0]!.AsObject(), origin[name]![0]!.AsObject(), desired[name]![0]!.AsObject());
            }
            else if (JsonNode.DeepEquals(found[name], origin[name]))
            {
                found.Remove(name);
                StrategicMergePatch.Apply(found, new() { [name] = desired[name]?.DeepClone() }, mergesLists: false);
            }
            else if (found[name] is JsonObject customized && (origin[name] ?? new JsonObject()) is JsonObject was
                && desired[name] is JsonObject now)
            {
                Merge(customized, was, now);
            }
        }
    }

    // The address appears in URLs, and as the host of a probe.
    private static void ReplaceAddress(JsonNode? node, string from, string to)
    {
        if (node is JsonObject or JsonArray)
        {
            IEnumerable<JsonNode?> children = node is JsonObject fields ? fields.Select(f => f.Value) : node.AsArray();
            foreach (JsonNode? child in children.ToList())
            {
                ReplaceAddress(child, from, to);
            }

            return;
        }

        string text = $"{node}";
        string replaced = text == from ? to
            : text.Replace(Authority(from), Authority(to), StringComparison.Ordinal)
                .Replace($"//[{from}]:", $"//[{to}]:", StringComparison.Ordinal);
        if (replaced != text)
        {
            node!.ReplaceWith(replaced);
        }

        static string Authority(string address) => "//" + EtcdUrls.HostAndPort(address, 0)[..^1];
    }

    private string Write(JsonObject pod)
    {
        string canonical = YamlJson.Write(pod);
        try
        {
            string edited = YamlEditor.Apply(Text, YamlTree.Parse(YamlJson.Write(EtcdPod.JsonOf(Text))), YamlTree.Parse(canonical));
            return JsonNode.DeepEquals(EtcdPod.JsonOf(edited), EtcdPod.JsonOf(canonical)) ? edited : canonical;
        }
        catch (YamlTreeException)
        {
            return canonical;
        }
    }
}
