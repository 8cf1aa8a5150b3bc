using System.Globalization;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Cluster.Diagnosis;

/// <summary>Diagnoses the certificates of the members and of the API servers.</summary>
internal static class CertificateFindings
{
    private const string RenewCmdlet = "Update-EtcdCertificate";

    /// <summary>Returns the earliest expiry time of all certificates that were checked; null if none was.</summary>
    public static DateTimeOffset? FirstExpiry(ClusterFacts facts) => OnHosts(facts).Select(c => (DateTimeOffset?)c.NotAfter)
        .Concat(facts.ControlPlane.SelectMany(host => host.Certificates).Select(c => c.NotAfter)).Append(OnPorts(facts)).Min();

    /// <param name="id">Selects the expired certificates or those that expire soon.</param>
    public static IEnumerable<EtcdFinding> Of(Advice advice, EtcdFindingId id)
    {
        ClusterFacts facts = advice.Facts;
        EtcdFindingSeverity severity = id == CertificateExpired ? Critical : Warning;
        Placed[] due = [.. OnHosts(facts).Where(c => IdOf(facts, c.NotAfter) == id)];
        if (due.FirstOrDefault(c => c.Name == KubeadmCertificates.CaName) is { } ca)
        {
            Proposal rotate = advice.Commands.OnCluster("Replace the CA.", "Update-EtcdCertificateAuthority", ClusterOperation.RotateCa);
            yield return advice.Finding(id, severity, null, $"the CA certificate {Expiry(facts, ca.NotAfter)}", rotate);
            yield break;
        }

        Proposal renew = Proposals.OnMembers(
            "Renew the certificates.", RenewCmdlet, new(ClusterOperation.RenewCertificates, [.. due.Select(c => c.Member).Distinct()]));
        foreach (IGrouping<EtcdMember, Placed> host in due.GroupBy(c => c.Member))
        {
            string what = $"the {(host.Count() == 1 ? "certificate" : "first of the certificates")} "
                + string.Join(", ", host.Select(c => c.Name));
            yield return advice.Finding(id, severity, host.Key.Name, $"{what} {Expiry(facts, host.Min(c => c.NotAfter))}", renew);
        }

        if (due.Length == 0 && OnPorts(facts) is { } end && IdOf(facts, end) == id)
        {
            yield return advice.Finding(
                id, severity, null, $"a certificate {Expiry(facts, end)}",
                new Proposal("List the certificates and their expiry dates.", "Get-EtcdCertificate"));
        }
    }

    /// <summary>Finds the certificate and key files with which etcd cannot start. A running etcd may keep working without them.</summary>
    public static IEnumerable<EtcdFinding> OfFiles(Advice advice)
    {
        foreach (InspectedHost host in advice.Facts.Members)
        {
            (string Name, string Text)[] problems =
            [
                .. from file in host.CertificateFiles
                   from problem in file.Findings
                   where problem.State
                       is EtcdCertificateState.Missing or EtcdCertificateState.Unreadable or EtcdCertificateState.KeyMismatch
                   select (file.Name, $"{file.Path}: {problem.Text}"),
            ];
            if (problems.Length == 0)
            {
                continue;
            }

            // A renewal does not replace the CA, and does not correct a wrong path in the manifest.
            bool canRenew = advice.Facts.Staged.HasCaKey && problems.All(p => p.Name != KubeadmCertificates.CaName)
                && !MemberFindings.CanResetManifest(advice, host);
            Proposal renew = Proposals.OnMembers(
                $"Issue new certificates for {host.Member}.", RenewCmdlet, new(ClusterOperation.RenewCertificates, [host.Member]));
            Proposal install = advice.Commands.InstallManifest(host.Member) with
            {
                Description = $"Install the files of {host.Member} again. etcd keeps its data.",
            };
            yield return advice.Finding(
                CertificateInvalid, Warning, host.Member.Name,
                $"etcd cannot start with its certificate files ({string.Join("; ", problems.Select(p => p.Text))})",
                advice.FirstAllowed(
                    renew.When(canRenew), install,
                    Proposals.Manual($"Restore the certificate files of {host.Member} from a backup.", host.Member)));
        }
    }

    public static IEnumerable<EtcdFinding> OfControlPlane(Advice advice) =>
        from host in advice.Facts.ControlPlane
        from certificate in host.Certificates
        from problem in certificate.Findings
        select OfApiServer(advice, host.Host, certificate, problem.State, problem.Text);

    private static EtcdFinding OfApiServer(
        Advice advice, string host, EtcdCertificateStatus certificate, EtcdCertificateState state, string problem)
    {
        EtcdFindingId id = state switch
        {
            EtcdCertificateState.Expiring => CertificateExpiring,
            EtcdCertificateState.Expired => CertificateExpired,
            _ => CertificateInvalid,
        };
        EtcdFindingSeverity severity =
            state is EtcdCertificateState.Expiring or EtcdCertificateState.InsecurePermissions ? Warning : Critical;
        string evidence = $"the API server's {certificate.Path} is {state}: {problem}";
        if (id == CertificateInvalid)
        {
            var copy = new Proposal("Copy the CA and the client certificate to the control plane hosts.", "Copy-EtcdClientFiles")
            {
                Request = new(ClusterOperation.ConfigureClients, []),
            };
            return advice.Finding(id, severity, host, evidence, copy);
        }

        Proposal renew = advice.Commands
            .OnCluster("Renew the API servers' client certificate.", RenewCmdlet, ClusterOperation.RenewCertificates)
            .With("Name", KubeadmCertificates.ApiServerClientName);
        return advice.Finding(id, severity, host, evidence, certificate.Name == KubeadmCertificates.CaName ? [] : [renew]);
    }

    private static EtcdFindingId? IdOf(ClusterFacts facts, DateTimeOffset notAfter)
    {
        if (notAfter < facts.Now)
        {
            return CertificateExpired;
        }

        return notAfter < facts.Now + CertificateReview.ExpiryWarningPeriod ? CertificateExpiring : null;
    }

    private static string Expiry(ClusterFacts facts, DateTimeOffset notAfter) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(notAfter < facts.Now ? "expired" : "expires")} on {notAfter.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");

    // The certificates that the members presented on their ports. They are known even if the hosts were not inspected.
    private static DateTimeOffset? OnPorts(ClusterFacts facts)
        => facts.Health.Select(h => h.CertificateNotAfter).Append(facts.CertificateNotAfter).Min();

    // During a CA rotation, the CA file holds the old and the new CA. The one that expires last counts.
    private static IEnumerable<Placed> OnHosts(ClusterFacts facts) =>
        from host in facts.Hosts
        where facts.RoleOf(host) is HostRole.Member or HostRole.Unknown
        from file in host.Certificates
        let notAfter = file.Key == KubeadmCertificates.CaName ? file.Value.Documents.Max(d => d?.NotAfter) : file.Value.Document?.NotAfter
        where notAfter is not null
        select new Placed(host.Member, file.Key, notAfter.Value);

    private sealed record Placed(EtcdMember Member, string Name, DateTimeOffset NotAfter);
}
