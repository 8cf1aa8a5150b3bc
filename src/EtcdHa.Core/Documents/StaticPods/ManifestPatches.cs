using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>Derives the patches and the omitted flags with which a topology generates the manifests that were found on the hosts.</summary>
internal static class ManifestPatches
{
    /// <summary>
    /// Returns the topology with the patches and omitted flags. Those that all members need are set for the whole cluster.
    /// </summary>
    /// <param name="pods">The manifests by member name. A member without a manifest is assumed to be like the first.</param>
    public static EtcdTopology Add(EtcdTopology topology, IReadOnlyDictionary<string, EtcdPod> pods)
    {
        EtcdMember[] found = [.. topology.Members.Where(m => pods.ContainsKey(m.Name)).Select(m => Describe(topology, m, pods[m.Name]))];
        string[] omitted = [.. found[0].OmitArgs.Where(flag => found.All(m => m.OmitArgs.Contains(flag)))];
        IReadOnlyList<EtcdPatch> patches = found.All(m => m.Patches.SequenceEqual(found[0].Patches)) && !MentionsAddress(found[0])
            ? found[0].Patches : [];
        return topology with
        {
            OmitArgs = omitted,
            Patches = patches,
            Members =
            [
                .. topology.Members.Select(member => Array.Find(found, m => m.Name == member.Name) is { } own
                    ? own with { OmitArgs = [.. own.OmitArgs.Except(omitted)], Patches = [.. own.Patches.Except(patches)] }
                    : member with { Patches = patches.Count > 0 ? [] : found[0].At(member.Address).Patches }),
            ],
        };
    }

    /// <summary>
    /// Returns a patch that only names the mounts of pods. It lets the paths in their flags pass the topology's validation.
    /// </summary>
    public static EtcdPatch MountsOf(IEnumerable<EtcdPod> pods) => PatchFields.Of(
        EtcdPatchType.Json, new JsonArray([.. pods.Select(pod => EtcdPod.ContainerOf(pod.Outline())["volumeMounts"]?.DeepClone())]));

    private static bool MentionsAddress(EtcdMember member) => !member.At("").Patches.SequenceEqual(member.Patches);

    private static EtcdMember Describe(EtcdTopology topology, EtcdMember member, EtcdPod found)
    {
        if (!found.StartsEtcdDirectly || found.Settings.ContainsKey(EtcdCommandLine.ConfigFile))
        {
            return member;
        }

        EtcdPod written = EtcdPod.Parse(EtcdManifest.Write(topology, member))!;
        JsonObject from = written.Outline();
        JsonObject to = found.Outline();

        // A strategic merge patch identifies a container by its name, so it cannot change the name.
        JsonNode? name = EtcdPod.ContainerOf(to)["name"]?.DeepClone();
        EtcdPod.ContainerOf(to)["name"] = "etcd";
        JsonObject changes = StrategicMergePatch.Between(from, to);
        List<EtcdPatch> patches = [];
        if (changes.Count > 0)
        {
            patches.Add(PatchFields.Of(EtcdPatchType.Strategic, changes));
        }

        if ($"{name}" != "etcd")
        {
            JsonArray rename = [new JsonObject { ["op"] = "replace", ["path"] = "/spec/containers/0/name", ["value"] = name }];
            patches.Add(PatchFields.Of(EtcdPatchType.Json, rename));
        }

        return member with
        {
            OmitArgs = [.. written.Settings.Keys.Except(found.Settings.Keys).Where(ArgumentRules.CanOmit).Order(StringComparer.Ordinal)],
            Patches = [.. patches],
        };
    }
}
