using System.Globalization;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the certificates of the members and of the API servers.</summary>
internal static class CertificateFindings
{
    /// <summary>Returns the earliest expiry time of all certificates that were checked; null unless one of them is a member's.</summary>
    public static DateTimeOffset? FirstExpiry(StatusFacts facts)
    {
        // A member that has lost its data, or has never started, still has its certificates.
        IEnumerable<ExaminedHost> withoutData = facts.Hosts.Where(host => facts.Roles.Of(host) == HostRole.Empty && host.IsInstalled);
        HostCertificate[] onHosts = [.. CertificatesOnHosts(facts), .. withoutData.SelectMany(EtcdCertificatesOf)];
        DateTimeOffset? onPorts = FirstExpiryOnPorts(facts);
        if (onPorts is null && onHosts.All(certificate => certificate.IsCa))
        {
            return null;
        }

        IEnumerable<EtcdCertificateStatus> ofApiServers = facts.ControlPlane.SelectMany(host => host.Certificates);
        DateTimeOffset?[] times = [onPorts, .. onHosts.Select(file => file.NotAfter), .. ofApiServers.Select(file => file.NotAfter)];
        return times.Min();
    }

    public static IEnumerable<Finding> FindExpiredCertificates(StatusFacts facts) => FindByExpiry(facts, CertificateExpired, Critical);

    public static IEnumerable<Finding> FindExpiringCertificates(StatusFacts facts) => FindByExpiry(facts, CertificateExpiring, Warning);

    /// <summary>Finds the certificate and key files with which etcd cannot start. A running etcd may keep working without them.</summary>
    public static IEnumerable<Finding> FindUnusableFiles(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.Members)
        {
            List<FileProblem> problems = [.. UnloadableFiles(host)];
            if (!facts.IsHealthy(host.Member))
            {
                problems.AddRange(RejectedFiles(facts.Topology, host));
            }

            if (problems.Count > 0)
            {
                yield return new Finding(
                    CertificateInvalid, Warning, host.Member.Name,
                    $"etcd cannot work with its certificate files ({string.Join("; ", problems.Select(problem => problem.Text))})",
                    ReplaceFiles(facts, host, problems));
            }
        }
    }

    /// <summary>Finds the certificates on the members' hosts that only an old etcd accepts.</summary>
    public static IEnumerable<Finding> FindUnsupportedCertificates(StatusFacts facts)
    {
        FileProblem[] problems = [.. facts.Members.SelectMany(UnsupportedFiles)];

        // A CA rotation replaces the other certificates too.
        string[] ofCa = [.. problems.Where(problem => problem.IsOfCa).Select(problem => problem.Text).Distinct()];
        if (ofCa.Length > 0)
        {
            yield return new Finding(
                CertificateInvalid, Warning, null, $"the CA must be replaced before an upgrade: {string.Join("; ", ofCa)}",
                CertificateAdvice.RotateCa(facts));
            yield break;
        }

        EtcdMember[] members = [.. problems.Select(problem => problem.Member).Distinct()];
        Proposal replace = CertificateAdvice.Renew("Renew the certificates.", members).When(facts.IsCaKeyAvailable)
            .OrElse(Proposals.Manual(Effect.ReplacesKeys, "Have your CA issue new certificates.", members));
        foreach (IGrouping<EtcdMember, FileProblem> ofMember in problems.GroupBy(problem => problem.Member))
        {
            IEnumerable<string> causes = ofMember.GroupBy(problem => problem.Text, problem => problem.Name)
                .Select(names => $"{string.Join(", ", names)}: {names.Key}");
            yield return new Finding(
                CertificateInvalid, Warning, ofMember.Key.Name, $"certificates must be replaced ({string.Join("; ", causes)})", replace);
        }
    }

    public static IEnumerable<Finding> FindRefusedClientCertificate(StatusFacts facts)
    {
        const string Name = KubeadmCertificates.HealthcheckClientName;
        if (!QuorumVerdict.IsClientRefused(facts) || !QuorumVerdict.CanJudgeMembers(facts))
        {
            yield break;
        }

        EtcdMember owner = facts.Topology.Members[0];
        string cause = facts.Health.First(row => row.IsClientRefused).Error;
        if (facts.Staged.Leaves.GetValueOrDefault((owner.Name, Name)) is { } staged)
        {
            cause = GoCertificateRules.Problems(staged.Documents, isCaFile: false).FirstOrDefault(defaultValue: cause);
        }

        Proposal renew = CertificateAdvice.Renew("Renew the client certificate.", owner).With("Name", Name);
        Proposal replace = Proposals.Manual(
            Effect.Reads,
            $"Put a client certificate that etcd accepts, and its key, in {owner}/pki/{Name}.crt and .key in the staging folder. "
            + $"The certificates directory on the host of {owner} may still have one.");
        yield return new Finding(
            QuorumUnknown, Critical, null, $"the members refuse this computer's client certificate, {Name} of {owner}: {cause}",
            renew.When(facts.IsCaKeyAvailable).OrElse(replace))
        {
            Runbook = Runbooks.For(CertificateInvalid, facts.Topology),
        };
    }

    public static IEnumerable<Finding> FindApiServerCertificateProblems(StatusFacts facts) =>
        from host in facts.ControlPlane
        from certificate in host.Certificates
        from problem in certificate.Findings
        where !IsReportedElsewhere(facts, certificate, problem.State)
        select ReportApiServerCertificate(facts, host, certificate, problem.State, problem.Text);

    private static IEnumerable<Finding> FindByExpiry(StatusFacts facts, EtcdFindingId id, EtcdFindingSeverity severity)
    {
        HostCertificate[] due =
            [.. CertificatesOnHosts(facts).Where(certificate => CertificateAdvice.ExpiryFindingOf(facts, certificate.NotAfter) == id)];

        // A CA rotation replaces the other certificates too.
        if (due.FirstOrDefault(certificate => certificate.IsCa) is { } ca)
        {
            yield return new Finding(
                id, severity, null, $"the CA certificate {DescribeExpiry(facts, ca.NotAfter)}", CertificateAdvice.RotateCa(facts));
            yield break;
        }

        Proposal renew = CertificateAdvice.Renew("Renew the certificates.", [.. due.Select(certificate => certificate.Member).Distinct()]);
        bool lacksKey = facts.Topology.ManagedBy == EtcdManager.EtcdHa && !facts.IsCaKeyAvailable;
        if (lacksKey)
        {
            renew = renew.Noting("This needs an external CA, or the CA key, which was not found.");
        }

        Proposal rotate = CertificateAdvice.RotateCa(facts).If(Questions.CaKeyIsLost).When(lacksKey);
        foreach (IGrouping<EtcdMember, HostCertificate> ofMember in due.GroupBy(certificate => certificate.Member))
        {
            string subject = ofMember.Count() == 1 ? "the certificate" : "the first of the certificates";
            string names = string.Join(", ", ofMember.Select(certificate => certificate.Name));
            string expiry = DescribeExpiry(facts, ofMember.Min(certificate => certificate.NotAfter));
            yield return new Finding(id, severity, ofMember.Key.Name, $"{subject} {names} {expiry}", renew, rotate);
        }

        if (due.Length == 0 && FirstExpiryOnPorts(facts) is { } notAfter && CertificateAdvice.ExpiryFindingOf(facts, notAfter) == id)
        {
            yield return new Finding(
                id, severity, null, $"a certificate {DescribeExpiry(facts, notAfter)}",
                Proposals.Inspect("List the certificates and their expiry dates.", "Get-EtcdCertificate"));
        }
    }

    private static bool IsReportedElsewhere(StatusFacts facts, EtcdCertificateStatus certificate, EtcdCertificateState state)
    {
        // TrustFindings reports further CAs.
        if (state == EtcdCertificateState.MultipleCas)
        {
            return true;
        }

        // FindByExpiry reports all certificates on the node of a stacked member.
        bool isOnMemberNode = facts.OwnHosts.Any(host => host.Node is not null && host.HostName == certificate.HostName);
        return isOnMemberNode && state is EtcdCertificateState.Expired or EtcdCertificateState.Expiring;
    }

    private static Finding ReportApiServerCertificate(
        StatusFacts facts, ControlPlaneCheck host, EtcdCertificateStatus certificate, EtcdCertificateState state, string problem)
    {
        EtcdFindingId id = state switch
        {
            EtcdCertificateState.Expiring => CertificateExpiring,
            EtcdCertificateState.Expired => CertificateExpired,
            _ => CertificateInvalid,
        };
        EtcdFindingSeverity severity = CertificateAdvice.PreventsConnection(state) ? Critical : Warning;
        string evidence = $"the API server's {certificate.Path} is {state}: {problem}";

        // A new certificate would outlive the CA too, and the CA's expiry gets its own finding in time.
        if (state == EtcdCertificateState.CaExpiresFirst)
        {
            return new Finding(id, Info, host.Host, evidence);
        }

        // Only a CA rotation helps then, which the finding about the members' CA advises.
        bool needsNewCertificate =
            state is EtcdCertificateState.Expiring or EtcdCertificateState.Expired or EtcdCertificateState.Unsupported;
        if (certificate.Name == KubeadmCertificates.CaName && needsNewCertificate)
        {
            return new Finding(id, severity, host.Host, evidence);
        }

        return new Finding(id, severity, host.Host, evidence, CertificateAdvice.FixApiServer(facts, host, state));
    }

    private static IEnumerable<FileProblem> UnloadableFiles(ExaminedHost host) =>
        from file in host.CertificateFiles
        from problem in file.Findings
        where problem.State is EtcdCertificateState.Missing or EtcdCertificateState.Unreadable or EtcdCertificateState.KeyMismatch
        select new FileProblem(host.Member, file.Name, $"{file.Path}: {problem.Text}");

    // etcd starts with these certificates, but its clients and peers reject them.
    private static IEnumerable<FileProblem> RejectedFiles(EtcdTopology topology, ExaminedHost host)
    {
        foreach (EtcdCertificateStatus file in host.CertificateFiles)
        {
            bool isReadableLeaf = file.Sha256 is not null && file.Name != KubeadmCertificates.CaName;
            if (isReadableLeaf && WhyRejected(topology, host.Member, file) is { } reason)
            {
                yield return new FileProblem(host.Member, file.Name, $"{file.Path}: {reason}");
            }
        }
    }

    private static string? WhyRejected(EtcdTopology topology, EtcdMember member, EtcdCertificateStatus file)
    {
        string peerHost = member.DnsName ?? member.Address;
        string address = file.Name == KubeadmCertificates.ServerName ? member.ClientHost(topology) : peerHost;

        // A DNS name may match a wildcard, so only IP addresses count.
        if (IpLiteral.TryParse(address, out _) && !file.SubjectAlternativeName.Contains(address))
        {
            return $"SAN missing: {address}";
        }

        return file.Findings.FirstOrDefault(finding => finding.State == EtcdCertificateState.WrongCa)?.Text;
    }

    private static IEnumerable<FileProblem> UnsupportedFiles(ExaminedHost host)
    {
        foreach ((string name, PlacedCertificate file) in host.Certificates.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (file.Document is null)
            {
                continue;
            }

            foreach (string text in GoCertificateRules.Problems(file.Documents, isCaFile: name == KubeadmCertificates.CaName))
            {
                yield return new FileProblem(host.Member, name, text);
            }
        }
    }

    private static Proposal ReplaceFiles(StatusFacts facts, ExaminedHost host, List<FileProblem> problems)
    {
        string[] leaves = [.. problems.Select(problem => problem.Name).Intersect(KubeadmCertificates.LeafNames)];
        bool areAllLeaves = problems.All(problem => leaves.Contains(problem.Name));
        Proposal reissue = facts.Commands.Reissue(host.Member, leaves).When(areAllLeaves);

        // A renewal does not replace the CA, and does not correct a wrong path in the manifest.
        bool needsMoreThanRenewal = problems.Any(problem => problem.IsOfCa) || MemberAdvice.CanResetManifest(facts, host);
        Proposal renew = CertificateAdvice.Renew($"Issue new certificates for {ShellSteps.Hosts}.", host.Member)
            .When(facts.IsCaKeyAvailable && !needsMoreThanRenewal);

        Proposal install = facts.Commands.InstallManifest(host.Member).When(HostKind.Of(facts.Topology) == HostKind.Dedicated) with
        {
            Description = $"Install the files of {ShellSteps.Hosts} again. etcd keeps its data.",
        };
        Proposal restore = Proposals.Manual(
            Effect.ReplacesKeys, $"Restore the certificate files of {ShellSteps.Hosts} from a backup.", host.Member);
        return reissue.OrElse(renew).OrElse(install).OrElse(restore);
    }

    private static string DescribeExpiry(StatusFacts facts, DateTimeOffset notAfter)
    {
        string verb = notAfter < facts.Now ? "expired" : "expires";
        return string.Create(CultureInfo.InvariantCulture, $"{verb} on {notAfter.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
    }

    // The certificates that the members present on their ports are known even if the hosts were not inspected.
    private static DateTimeOffset? FirstExpiryOnPorts(StatusFacts facts)
        => facts.Health.Select(row => row.CertificateNotAfter).Append(facts.CertificateNotAfter).Min();

    private static IEnumerable<HostCertificate> CertificatesOnHosts(StatusFacts facts)
        => facts.Hosts.Where(host => facts.Roles.Of(host) is HostRole.Member or HostRole.Unknown)
            .SelectMany(host => EtcdCertificatesOf(host).Concat(KubernetesCertificatesOf(facts, host)));

    private static IEnumerable<HostCertificate> EtcdCertificatesOf(ExaminedHost host)
    {
        foreach ((string name, PlacedCertificate file) in host.Certificates)
        {
            // During a CA rotation, the CA file has the old and the new CA. The one that expires last counts.
            DateTimeOffset? notAfter = name == KubeadmCertificates.CaName
                ? file.Documents.Max(document => document?.NotAfter)
                : file.Document?.NotAfter;
            if (notAfter is not null)
            {
                yield return new HostCertificate(host.Member, name, notAfter.Value);
            }
        }
    }

    private static IEnumerable<HostCertificate> KubernetesCertificatesOf(StatusFacts facts, ExaminedHost host)
    {
        if (host.Node is null)
        {
            yield break;
        }

        foreach ((string name, CertificateDocument certificate) in host.Node.Certificates)
        {
            // NodeFindings reports the CAs. The kubelet renews its own certificate shortly before it expires.
            bool renewsItself = name == KubeadmNode.KubeletName && certificate.NotAfter >= facts.Now;
            if (!KubeadmNode.CaNames.Contains(name) && !renewsItself)
            {
                yield return new HostCertificate(host.Member, name, certificate.NotAfter);
            }
        }
    }

    private sealed record HostCertificate(EtcdMember Member, string Name, DateTimeOffset NotAfter)
    {
        public bool IsCa => Name == KubeadmCertificates.CaName;
    }

    private sealed record FileProblem(EtcdMember Member, string Name, string Text)
    {
        public bool IsOfCa => Name == KubeadmCertificates.CaName;
    }
}
