using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>The commands with which an external CA signs the certificates that a refused command needs.</summary>
internal static class SigningAdvice
{
    /// <param name="desired">The topology as the command would leave it. The operator's file may still lack its members or SANs.</param>
    public static Message For(StagingFolder folder, EtcdTopology desired, IReadOnlyList<EtcdMember> members)
    {
        EtcdTopology? saved = desired.Path is { } path ? TopologyFiles.TryLoad(path) : StagedTopology.Find(folder.Path) ?? desired;
        return "To have an external CA sign the certificates instead, create the signing requests:"
            + (Message)Command("New-EtcdCertificateRequest", "-Reissue")
            + "Save the signed certificates in the folder ./signed, import them, and then run the refused command again:"
            + Command("Import-EtcdCertificate", "-Path ./signed/* -Force");

        CommandLine Command(string cmdlet, string arguments)
        {
            if (saved is not null)
            {
                return CommandText.WithStaging(desired, folder.Path, cmdlet, $"{Selection(saved, desired, members)} {arguments}");
            }

            // A restore on a new workstation has not created the topology file yet.
            EtcdTopology bare = desired with { ServerCertSans = [], PeerCertSans = [], ExtraArgs = [] };
            return new CommandLine($"New-EtcdTopology {Describe(bare, desired, members)} -KubernetesVersion {desired.KubernetesVersion}")
                .Append($"-EncryptionAlgorithm {desired.EncryptionAlgorithm.KubeadmName()} | {cmdlet} {arguments}")
                .Append($"-StagingPath {CommandText.Quote(folder.Path)}").WithPaths(folder.Path);
        }
    }

    private static string Selection(EtcdTopology saved, EtcdTopology desired, IReadOnlyList<EtcdMember> members)
    {
        if (!members.All(IsSaved))
        {
            return $"-NewMember {Describe(saved, desired, members)}";
        }

        return members.Count == saved.Members.Count ? "" : $"-Member {List(members.Select(member => member.Name))}";

        bool IsSaved(EtcdMember member) => saved.Members.FirstOrDefault(m => m.Name == member.Name) is { } old
            && KubeadmCertificates.MemberNames.All(name => Sans(saved, old, name).SequenceEqual(Sans(desired, member, name)));
    }

    // Describes members that get the desired SANs under the saved topology.
    private static string Describe(EtcdTopology saved, EtcdTopology desired, IEnumerable<EtcdMember> members)
    {
        return string.Join(", ", members.Select(Expression));

        string Expression(EtcdMember member)
        {
            string sans = Further(member, KubeadmCertificates.ServerName, "ServerCertSans")
                + Further(member, KubeadmCertificates.PeerName, "PeerCertSans");
            return $"(New-EtcdMember {CommandText.Argument(member.Name)} {CommandText.Argument(member.Address)}{sans})";
        }

        string Further(EtcdMember member, string name, string parameter)
        {
            string[] sans = [.. Sans(desired, member, name).Except(Sans(saved, new(member.Name, member.Address), name))];
            return sans.Length == 0 ? "" : $" -{parameter} {List(sans)}";
        }
    }

    private static IEnumerable<string> Sans(EtcdTopology topology, EtcdMember member, string name)
        => KubeadmCertificates.LeafOf(topology, member, name).AlternativeNames.Select(san => san.Value);

    private static string List(IEnumerable<string> values) => string.Join(", ", values.Select(CommandText.Argument));
}
