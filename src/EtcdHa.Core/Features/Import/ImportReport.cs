using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>Shows the operator what an import or a refresh takes from the hosts.</summary>
internal static class ImportReport
{
    /// <summary>Returns what later commands will run, trust or sign because of a first import; null if it grants nothing unusual.</summary>
    public static string? Grants(EtcdTopology topology, ImportedCertificates certificates)
    {
        IEnumerable<string> names = FindAddedNames(topology, certificates)
            .GroupBy(added => added.Name, added => added.Member)
            .Select(same => $"{same.Key} of {string.Join(", ", same)}");
        string[] grants = [.. TopologyGrants.Of(topology, certificates.CaPem), .. names];
        if (grants.Length == 0)
        {
            return null;
        }

        return $"Later commands use these settings from the hosts. Check them before you change the cluster:\n{Lines(grants)}";
    }

    /// <summary>Returns who has access through the CAs that may sign for other systems too; null if the cluster trusts none.</summary>
    public static string? Access(ImportedCertificates certificates)
    {
        CertificateDocument[] trusted = [.. CertificateDocument.ReadAll(certificates.CaPem).OfType<CertificateDocument>()];
        IReadOnlyList<CertificateDocument?>[] leafFiles =
        [
            .. from files in certificates.MemberCertificates.Values
               from name in KubeadmCertificates.MemberNames
               select CertificateDocument.ReadAll(files.GetValueOrDefault(name, "")),
        ];
        bool isShared = trusted.Any(ca => !ca.IsSelfSigned) || TrustedCas.NotSigning(trusted, leafFiles).Length > 0;
        return isShared
            ? $"{TrustedCas.Access(trusted)} If other systems have such certificates, see Get-Help about_EtcdHa_TrustedCas."
            : null;
    }

    /// <summary>Returns the changes of a refresh to the topology, as a diff, and to the staged certificates.</summary>
    public static string Changes(EtcdTopology before, ImportedCluster found, StagingFolder folder)
    {
        string diff = TextDiff.Unified(StagedTopology.Text(before), StagedTopology.Text(found.Topology));
        string unchanged = found.Declined.Count == 0 ? "The topology is up to date." : "The refresh leaves the topology unchanged.";
        string text = diff.Length == 0 ? unchanged : $"The refresh changes the topology:\n{TerminalText.SetOff(diff)}";
        List<string> renewed = [];
        if (Differs(folder.CaCertificatePath, found.Certificates.CaPem))
        {
            renewed.Add("the CA");
        }

        renewed.AddRange(found.Topology.Members.Where(HasOtherLeaves).Select(member => member.Name));
        if (renewed.Count > 0)
        {
            text += $"\nThe staging folder gets the current certificates of {string.Join(", ", renewed)}.";
        }

        return text;

        bool Differs(string path, string pem) => folder.Files.ReadText(path) != pem;

        bool HasOtherLeaves(EtcdMember member)
        {
            if (!found.Certificates.MemberCertificates.TryGetValue(member.Name, out IReadOnlyDictionary<string, string>? files))
            {
                return false;
            }

            return files
                .Where(file => file.Key != KubeadmCertificates.CaName)
                .Any(file => Differs(folder.CertificatePath(member, file.Key), file.Value));
        }
    }

    /// <summary>Lists changes by their source, for a prompt or a message.</summary>
    public static string Describe(IEnumerable<RefreshQuestion> questions) => string.Join('\n', questions.GroupBy(q => q.Source)
        .Select(same => $"Reported by {same.Key}:\n{Lines(same.Select(question => question.Change))}"));

    /// <param name="outcome">What the refresh has done instead, as a sentence without its period.</param>
    public static EtcdClusterException Unconfirmed(EtcdTopology topology, IEnumerable<RefreshQuestion> questions, string outcome)
        => new(EtcdError.RefreshUnconfirmed, topology, outcome, (Message)Describe(questions));

    /// <summary>Returns what a first import has found, with the <see cref="Grants"/>.</summary>
    public static string Summary(EtcdTopology topology, ImportedCluster found)
    {
        string? evidence = found.Hosts.FirstOrDefault(host => host.ManagedBy == topology.ManagedBy)?.Evidence;
        string manager = ManagerRule.ManagerOf(topology) is { } tool
            ? $" {tool} manages etcd ({TerminalText.Line(evidence ?? "")}), including its flags, certificates and version."
            : "";
        string members = string.Join(", ", topology.Members.Select(member => $"{member} ({member.Address})"));
        return $"Found {members}.{manager} Get-EtcdCluster shows the state.\n{Grants(topology, found.Certificates)}".TrimEnd();
    }

    // Returns the names in the hosts' certificates that the topology lacks. A renewal keeps them, but only if EtcdHa manages the cluster.
    private static IEnumerable<(string Member, string Name)> FindAddedNames(EtcdTopology topology, ImportedCertificates certificates)
    {
        foreach (EtcdMember member in topology.Members)
        {
            foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(topology, member))
            {
                string? pem = certificates.MemberCertificates.GetValueOrDefault(member.Name)?.GetValueOrDefault(profile.Name);
                CertificateDocument? found = pem is null ? null : CertificateDocument.TryRead(pem, out _);
                if (found is null || topology.ManagedBy != EtcdManager.EtcdHa)
                {
                    continue;
                }

                foreach (string name in profile.NamesAddedBy(found))
                {
                    yield return (member.Name, $"{name} in {profile.Name}");
                }
            }
        }
    }

    private static string Lines(IEnumerable<string> texts)
        => TerminalText.SetOff(string.Join('\n', texts.Select(text => TerminalText.Line(text, TerminalText.MaxSentence))));
}
