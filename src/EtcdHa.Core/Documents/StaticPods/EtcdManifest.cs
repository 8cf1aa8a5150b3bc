using System.Text.Json;
using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.Kubeadm;
using Json.Patch;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Generates etcd's manifest, byte for byte as <c>kubeadm init phase etcd local</c> does with the file from
/// <see cref="KubeadmConfigWriter"/> (phases/etcd/local.go). Settings that such a file cannot express, such as patches, are applied
/// afterwards. The other types in this folder parse, compare, edit and import the manifests that are found on hosts.
/// </summary>
internal static class EtcdManifest
{
    /// <summary>Returns the text of <c>etcd.yaml</c>, with LF line endings.</summary>
    /// <exception cref="EtcdTopologyException">The Kubernetes version is invalid or unknown, or <c>PatchInvalid</c>.</exception>
    public static string Write(EtcdTopology topology, EtcdMember member) => Write(topology, member, SpecOf(topology, member));

    public static string Write(EtcdTopology topology, EtcdMember member, EtcdPodSpec spec)
        => Customize(topology, member, EtcdPodWriter.Write(spec));

    public static EtcdPodSpec SpecOf(EtcdTopology topology, EtcdMember member) => EtcdPodSpec.Of(KubeadmEtcdConfig.Of(topology, member));

    /// <summary>
    /// Returns the image that a member runs after a command. A stacked node always keeps the image in its manifest, because kubeadm
    /// upgrade does not update the topology.
    /// </summary>
    /// <param name="manifest">The manifest on the member's host; null if there is none.</param>
    /// <param name="isUnchanged">Whether the command writes no manifest, so that any member keeps its image.</param>
    public static string ImageOf(EtcdTopology topology, string? manifest, bool isUnchanged = false)
    {
        bool keepsImage = isUnchanged || KeepsImages(topology);
        return (keepsImage ? ManifestDifference.ImageOf(manifest ?? "") : null) ?? EtcdImage.For(topology);
    }

    /// <summary>Checks whether the image in a host's manifest takes precedence over the topology's.</summary>
    public static bool KeepsImages(EtcdTopology topology) => topology.ManagedBy == EtcdManager.Kubeadm;

    /// <summary>Checks whether a manifest outside the kubelet's folder is as new as the topology. It survives kubeadm upgrade.</summary>
    public static bool IsCurrent(EtcdTopology topology, string manifest)
    {
        string image = ManifestDifference.ImageOf(manifest) ?? "";
        string known = EtcdImage.For(topology);
        bool isNewer = EtcdImage.VersionIn(known) is { } version && EtcdImage.VersionIn(image) > version;
        return EtcdImage.AreSame(image, known) || (isNewer && KeepsImages(topology));
    }

    /// <summary>Returns the user that a member's etcd runs as. It is root unless a patch changes it.</summary>
    public static UnixUser UserOf(EtcdTopology topology, EtcdMember member)
        => topology.Patches.Count + member.Patches.Count == 0 ? default : EtcdPod.Parse(Write(topology, member))!.User;

    /// <summary>Applies the topology's image, omitted flags, volume for the write-ahead log, and patches to kubeadm's manifest.</summary>
    /// <exception cref="EtcdTopologyException"><c>PatchInvalid</c>.</exception>
    public static string Customize(EtcdTopology topology, EtcdMember member, string manifest)
    {
        EtcdTopology own = topology.For(member);
        string? log = WalVolume.Of(topology, member);
        bool hasOwnImage = (own.ImageName ?? own.ImageDigest) is not null;
        if (own.Patches.Count + own.OmitArgs.Count == 0 && log is null && !hasOwnImage)
        {
            return manifest;
        }

        JsonObject pod = EtcdPod.JsonOf(manifest);
        JsonObject container = EtcdPod.ContainerOf(pod);
        container["image"] = hasOwnImage ? EtcdImage.For(own) : $"{container["image"]}";
        var flags = new PodFlags(container);
        foreach (string flag in Omitted(own))
        {
            flags[flag] = null;
        }

        if (log is not null)
        {
            var directory = new JsonObject { ["path"] = log, ["type"] = "DirectoryOrCreate" };
            container["volumeMounts"]!.AsArray().Add(new JsonObject { ["mountPath"] = log, ["name"] = "etcd-wal" });
            pod["spec"]!["volumes"]!.AsArray().Add(new JsonObject { ["hostPath"] = directory, ["name"] = "etcd-wal" });
        }

        string unpatched = YamlJson.Write(pod);
        string patched = YamlJson.Write(own.Patches.Aggregate(pod, Apply));
        if (WhyUnsafe(EtcdPod.Parse(unpatched)!, EtcdPod.Parse(patched)) is { } reason)
        {
            throw new EtcdTopologyException(EtcdError.PatchInvalid, $"the manifest of {member}", reason) { Subject = member };
        }

        return patched;
    }

    // etcd 3.6 renamed two of kubeadm's default flags. Omitting one name omits the other too, so that an upgrade does not add the flag.
    private static IEnumerable<string> Omitted(EtcdTopology own)
    {
        var shape = new EtcdManifestShape { ChecksCorruption = true, NotifiesWatchProgress = true };
        return shape.RenamedArguments(false).Zip(shape.RenamedArguments(true), (old, now) => new[] { old.Name, now.Name })
            .Where(names => names.Any(own.OmitArgs.Contains)).SelectMany(names => names)
            .Union(own.OmitArgs).Except(own.ExtraArgs.Select(argument => argument.Name));
    }

    private static JsonObject Apply(JsonObject pod, EtcdPatch patch)
    {
        JsonNode content = PatchFields.Parse(patch);
        if (patch.Type != EtcdPatchType.Json)
        {
            StrategicMergePatch.Apply(pod, content.AsObject(), mergesLists: patch.Type == EtcdPatchType.Strategic);
            return pod;
        }

        try
        {
            PatchResult result = content.Deserialize<JsonPatch>()!.Apply(pod);
            return result is { IsSuccess: true, Result: JsonObject patched } ? patched
                : throw new EtcdTopologyException(
                    EtcdError.PatchInvalid, patch.Patch, result.Error?.TrimEnd('.') ?? "the result is no pod");
        }
        catch (Exception e) when (e is JsonException or Json.Pointer.PointerParseException or InvalidOperationException)
        {
            throw new EtcdTopologyException(e, EtcdError.PatchInvalid, patch.Patch, e.Message.TrimEnd('.'));
        }
    }

    // All other code takes a member's identity, image and paths from the topology's fields, so a patch must not change them.
    private static string? WhyUnsafe(EtcdPod before, EtcdPod? after)
    {
        if (after is not { StartsEtcdDirectly: true })
        {
            return "the first container no longer runs etcd";
        }

        if (after.Image != before.Image)
        {
            return "the patches change the image";
        }

        string? changed = before.Settings.Keys.Union(after.Settings.Keys).Where(IsReserved)
            .FirstOrDefault(flag => before.Settings.GetValueOrDefault(flag) != after.Settings.GetValueOrDefault(flag));
        return changed is null ? null : $"the patches change --{changed}, or the volume that it refers to";
    }

    private static bool IsReserved(string flag) => ArgumentRules.IsOwned(flag) || ArgumentRules.IsLocation(flag) || flag == WalVolume.Flag;
}
