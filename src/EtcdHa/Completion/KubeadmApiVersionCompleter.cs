using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Completion;

/// <summary>Completes kubeadm API versions, newest first. With -KubernetesVersion, offers only those that this version supports.</summary>
public sealed class KubeadmApiVersionCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => (Releases.Given(bound)?.ApiVersions ?? KubeadmApiVersions.All).Reverse().Select(api => (api, "kubeadm.k8s.io/" + api));
}
