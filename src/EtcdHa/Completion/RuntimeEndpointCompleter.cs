using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>Completes the default endpoints of the container runtimes.</summary>
public sealed class RuntimeEndpointCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command) =>
    [
        ("unix:///run/containerd/containerd.sock", "containerd"),
        ("unix:///var/run/crio/crio.sock", "CRI-O"),
        ("unix:///var/run/cri-dockerd.sock", "Docker Engine with cri-dockerd"),
    ];
}
