using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Chooses the certificates that a refresh puts into the staging folder. A renewal takes its names from there, so a host must not bring
/// in a name by itself. A valid signature is not enough, because any host can copy another's certificate.
/// </summary>
/// <param name="hosts">The inspected hosts, by member name.</param>
internal sealed class RefreshedCertificates(
    StagingFolder folder, IReadOnlyDictionary<string, SurveyedHost> hosts, RefreshDecisions decisions, DateTimeOffset now)
{
    private PlacedCertificate? StagedCa => field ??= StagedMember.ReadCa(folder);

    /// <summary>Returns the text of the CA file; null if no host has one.</summary>
    public string? ChooseCa()
    {
        string? staged = folder.Files.ReadText(folder.CaCertificatePath);
        if (IsRotating())
        {
            decisions.Warnings.Add("The staged certificates were kept, because a CA rotation is unfinished. Run Get-EtcdCluster.");
            return staged;
        }

        Dictionary<string, string> found = hosts.Where(host => host.Value.Ca is not null).ToDictionary(h => h.Key, h => h.Value.Ca!);
        if (decisions.MostCommon(found.ToDictionary(ca => ca.Key, ca => Describe(ca.Value))) is not { } common)
        {
            return null;
        }

        if (common.Others.Count > 0)
        {
            decisions.Warnings.Add(
                $"The CA file of {string.Join(", ", common.Others)} differs from that of {string.Join(", ", common.Hosts)}.");
        }

        if (staged is not null && !common.IsUndisputed)
        {
            return staged;
        }

        if (common.Value != Describe(staged ?? ""))
        {
            decisions.Require(common.Hosts, $"trust the CA {common.Value}");
        }

        return found[common.Hosts[0]];
    }

    /// <summary>Returns the hosts without the certificates that the CA has not signed, if it has signed those of most hosts.</summary>
    public Dictionary<string, SurveyedHost> WithoutForged(string ca)
    {
        if (IsRotating())
        {
            return hosts.ToDictionary(host => host.Key, host => host.Value with { Certificates = StagedLeaves(host.Key) });
        }

        IReadOnlyList<CertificateDocument?> trusted = CertificateDocument.ReadAll(ca);
        Dictionary<string, SurveyedHost> signed = [];
        foreach ((string member, SurveyedHost host) in hosts)
        {
            string[] forged = [.. KubeadmCertificates.LeafNames.Where(name => IsSigned(host, name) == false && IsSignedOnMostHosts(name))];
            if (forged.Length > 0)
            {
                decisions.Warnings.Add($"The CA has not signed {string.Join(", ", forged)} of {member}, so these files were ignored.");
            }

            signed[member] = host with { Certificates = host.Certificates.Where(file => !forged.Contains(file.Key)).ToDictionary() };
        }

        return signed;

        bool IsSignedOnMostHosts(string name)
            => decisions.MostCommon(hosts.ToDictionary(host => host.Key, host => IsSigned(host.Value, name)))?.Value == true;

        // Null if the host has no such certificate.
        bool? IsSigned(SurveyedHost host, string name)
        {
            if (host.Certificate(name) is null)
            {
                return null;
            }

            return CertificateChain.Verify(CertificateDocument.ReadAll(host.Certificates[name]), trusted, now).Ca is not null;
        }
    }

    /// <summary>Returns each member's certificates whose names the topology, the staged certificate or the operator confirms.</summary>
    public Dictionary<string, IReadOnlyDictionary<string, string>> ChooseLeaves(
        EtcdTopology topology, Dictionary<string, SurveyedHost> signed)
    {
        List<NewName> declined = [];
        foreach (IGrouping<string, NewName> same in FindNewNames(topology, signed).GroupBy(name => name.Change))
        {
            if (!decisions.Accepts([.. same.Select(name => name.Member)], same.Key))
            {
                declined.AddRange(same);
            }
        }

        Dictionary<string, IReadOnlyDictionary<string, string>> leaves = [];
        foreach ((string member, SurveyedHost host) in signed)
        {
            HashSet<string> declinedLeaves = [.. declined.Where(name => name.Member == member).Select(name => name.Leaf)];
            leaves[member] = host.Certificates.Where(file => !declinedLeaves.Contains(file.Key)).ToDictionary();
        }

        return leaves;
    }

    private List<NewName> FindNewNames(EtcdTopology topology, Dictionary<string, SurveyedHost> signed)
    {
        List<NewName> newNames = [];
        foreach (EtcdMember member in topology.Members.Where(member => signed.ContainsKey(member.Name)))
        {
            foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(topology, member))
            {
                if (signed[member.Name].Certificate(profile.Name) is not { } found)
                {
                    continue;
                }

                CertificateDocument? staged = StagedMember.ReadCertificate(folder, folder.CertificatePath(member, profile.Name))?.Document;
                IEnumerable<string> known = staged is null ? [] : profile.NamesAddedBy(staged);
                foreach (string name in profile.NamesAddedBy(found).Except(known))
                {
                    newNames.Add(new(member.Name, profile.Name, $"renew {profile.Name} with {name}"));
                }
            }
        }

        return newNames;
    }

    // During a rotation, the hosts have the old CA, the new CA or both, and only the rotation may decide between them.
    private bool IsRotating()
    {
        bool isRecorded = hosts.Values.SelectMany(host => host.Operations).Any(record => record.Kind == OperationKind.CaRotation);
        if (!isRecorded)
        {
            return false;
        }

        bool hasSeveralCas = hosts.Values.Any(host => Pem.Certificates(host.Ca ?? "").Count > 1);
        if (!hasSeveralCas)
        {
            return false;
        }

        Dictionary<string, bool> trustsStagedCa = hosts.ToDictionary(host => host.Key, host => host.Value.Trusts(StagedCa?.Pem));
        return decisions.MostCommon(trustsStagedCa)?.Value == true;
    }

    private static string Describe(string ca)
        => string.Join(" and ", CertificateDocument.ReadAll(ca).Select(one => $"{one?.Subject} (SHA-256 {one?.Sha256})"));

    private Dictionary<string, string> StagedLeaves(string memberName)
    {
        EtcdMember member = hosts[memberName].Via with { Name = memberName };
        Dictionary<string, string> leaves = [];
        foreach (string name in KubeadmCertificates.LeafNames)
        {
            if (folder.Files.ReadText(folder.CertificatePath(member, name)) is { } pem)
            {
                leaves[name] = pem;
            }
        }

        return leaves;
    }

    /// <summary>A name in a host's certificate that neither the topology nor the staged certificate has.</summary>
    /// <param name="Change">The text for the question to the operator.</param>
    private sealed record NewName(string Member, string Leaf, string Change);
}
