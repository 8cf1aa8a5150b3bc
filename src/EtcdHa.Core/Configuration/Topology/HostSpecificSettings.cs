namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Finds the settings of a cluster that another tool manages which would not work on a new host that EtcdHa manages.</summary>
/// <param name="old">The members on the hosts that the cluster leaves.</param>
internal sealed class HostSpecificSettings(EtcdTopology source, IReadOnlyList<EtcdMember> old)
{
    public bool Includes(EtcdNameValue argument) => ArgumentRules.IsLocation(argument.Name) || IsAboutOldHost(argument.Value)
        || (argument.Name == WalVolume.Flag && source.ManagedBy == EtcdManager.Systemd);

    public bool Includes(EtcdPatch patch) => IsAboutOldHost(patch.Patch);

    private bool IsAboutOldHost(string text) => old.Any(member => member.IsMentionedIn(text));
}
