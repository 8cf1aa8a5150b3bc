using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Completion;

/// <summary>
/// Provides tab completion for kubeadm API versions, newest first. If -KubernetesVersion is given, only the API versions that this
/// Kubernetes version supports are offered.
/// </summary>
public sealed class KubeadmApiVersionCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => (Releases.Given(bound)?.ApiVersions ?? KubeadmApiVersions.All).Reverse().Select(api => (api, "kubeadm.k8s.io/" + api));
}
