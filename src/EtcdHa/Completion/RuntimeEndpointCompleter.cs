using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>Provides tab completion for the default CRI socket URLs of containerd, CRI-O and cri-dockerd.</summary>
public sealed class RuntimeEndpointCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command) =>
    [
        ("unix:///run/containerd/containerd.sock", "containerd"),
        ("unix:///var/run/crio/crio.sock", "CRI-O"),
        ("unix:///var/run/cri-dockerd.sock", "Docker Engine with cri-dockerd"),
    ];
}
