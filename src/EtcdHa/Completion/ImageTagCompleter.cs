using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Completion;

/// <summary>Completes an etcd image tag: those kubeadm has used, newest first; for a Kubernetes version given beside it, that
/// minor's.</summary>
public sealed class ImageTagCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => (Releases.Given(bound) is { } given ? [given] : KubernetesReleases.All.Reverse())
            .SelectMany(release => release.EtcdTags.Reverse()
                .Select(tag => (tag.Tag, $"kubeadm's from Kubernetes {release}.{tag.FromPatch} on")))
            .Concat(EtcdAdvisories.Recommended.Select(version => ($"{version}-0", "has no known advisory")));
}
