using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Completion;

/// <summary>
/// Completes a Kubernetes version, with or without the <c>v</c>. Offers the newest verified patch release of each known minor version,
/// newest first.
/// </summary>
public sealed class KubernetesVersionCompleter : ValueCompleter
{
    private protected override string Typed(string word) => word.Length == 0 ? "" : "v" + word.TrimStart('v', 'V');

    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => KubernetesReleases.All.Reverse().Select(release => (
            release.Newest.ToString(),
            $"Kubernetes {release}: etcd {release.EtcdTag(release.CheckedPatch)}, kubeadm API {release.ApiVersions[^1]}"));
}
