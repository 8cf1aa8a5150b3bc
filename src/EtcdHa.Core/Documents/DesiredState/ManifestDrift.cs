using System.Text.Json.Nodes;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.StaticPods;

namespace EtcdHa.Core.Documents.DesiredState;

/// <summary>Shows how a manifest differs from the topology's. Formatting and the <c>--initial-cluster*</c> flags are left out.</summary>
internal static class ManifestDrift
{
    /// <summary>Returns all differences as a unified diff from the found to the desired manifest; empty if there are none.</summary>
    public static string Of(EtcdPod found, EtcdPod desired)
    {
        string[] old = [.. found.FlagLines(IsIgnored)];
        string[] now = [.. desired.FlagLines(IsIgnored)];
        IEnumerable<string> flags = old.Except(now).Select(flag => $"- {flag}").Concat(now.Except(old).Select(flag => $"+ {flag}"));
        string lines = string.Concat(flags.Select(line => Redaction.Line(line.ReplaceLineEndings(" ")) + "\n"));
        return (lines + CompareOutlines(found, desired)).TrimEnd('\n');

        bool IsIgnored(string flag)
            => BootstrapFlags.Includes(flag) || (flag == FurtherPeerUrls.AdvertiseFlag && FurtherPeerUrls.Advertises(found, desired));
    }

    /// <summary>Returns the differences apart from etcd's flags and image, as a unified diff; empty if there are none.</summary>
    public static string CompareOutlines(EtcdPod found, EtcdPod desired)
    {
        // Patch a copy of the found pod, so that lists which differ only in their order do not appear in the diff.
        JsonObject patched = found.Outline();
        StrategicMergePatch.Apply(patched, StrategicMergePatch.Between(found.Outline(), desired.Outline()));
        return TextDiff.Unified(YamlJson.Write(found.Outline()), YamlJson.Write(patched)).TrimEnd('\n');
    }
}
