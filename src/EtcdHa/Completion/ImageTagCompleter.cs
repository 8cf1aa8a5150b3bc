using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Completion;

/// <summary>
/// Provides tab completion for etcd image tags. The completer offers kubeadm's default etcd tags for all Kubernetes versions, newest first.
/// If -KubernetesVersion is specified, it offers kubeadm's default tags for that Kubernetes minor version only. In both cases, it also
/// offers the etcd versions that EtcdHa recommends.
/// </summary>
public sealed class ImageTagCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => (Releases.Given(bound) is { } given ? [given] : KubernetesReleases.All.Reverse())
            .SelectMany(release => release.EtcdTags.Reverse()
                .Select(tag => (tag.Tag, $"kubeadm's default since Kubernetes {release}.{tag.FromPatch}")))
            .Concat(EtcdAdvisories.Recommended.Select(version => ($"{version}-0", "has no known advisory")));
}
