using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Completion;

/// <summary>
/// Provides tab completion for etcd image tags. It offers the tags that kubeadm has used by default, newest first. If -KubernetesVersion is
/// specified, kubeadm's tags are limited to those for that Kubernetes minor version.
/// </summary>
public sealed class ImageTagCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => (Releases.Given(bound) is { } given ? [given] : KubernetesReleases.All.Reverse())
            .SelectMany(release => release.EtcdTags.Reverse()
                .Select(tag => (tag.Tag, $"kubeadm's default since Kubernetes {release}.{tag.FromPatch}")))
            .Concat(EtcdAdvisories.Recommended.Select(version => ($"{version}-0", "has no known advisory")));
}
