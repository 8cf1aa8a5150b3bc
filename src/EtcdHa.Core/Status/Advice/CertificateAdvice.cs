using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Status.Advice;

/// <summary>Decides when a certificate must be replaced, and finds the step that replaces it.</summary>
internal static class CertificateAdvice
{
    private const string RenewCmdlet = "Update-EtcdCertificate";

    // Returns null for a certificate that is valid for long enough.
    public static EtcdFindingId? ExpiryFindingOf(StatusFacts facts, DateTimeOffset notAfter)
    {
        if (notAfter < facts.Now)
        {
            return CertificateExpired;
        }

        return notAfter < facts.Now + CertificateReview.ExpiryWarningPeriod ? CertificateExpiring : null;
    }

    /// <summary>Checks whether a problem with an API server's certificate keeps it from connecting to etcd.</summary>
    public static bool PreventsConnection(EtcdCertificateState state) => state is not (EtcdCertificateState.Expiring
        or EtcdCertificateState.InsecurePermissions or EtcdCertificateState.Unsupported or EtcdCertificateState.CaExpiresFirst
        or EtcdCertificateState.MultipleCas);

    public static Proposal Renew(string description, params EtcdMember[] members)
        => Proposals.OnMembers(description, RenewCmdlet, new(ClusterOperation.RenewCertificates, members));

    public static Proposal RotateCa(StatusFacts facts)
    {
        Proposal rotate = facts.Commands.OnCluster("Replace the CA.", "Update-EtcdCertificateAuthority", ClusterOperation.RotateCa);
        CertificateDocument? ca = facts.Staged.Ca?.Document ?? facts.Members.Select(host => host.Ca?.Document).FirstOrDefault();

        // An unfinished rotation already has its new CA.
        if (ca is null || KubeadmCertificates.IsGeneratedCa(ca) || facts.Staged.IsRotatingCa)
        {
            return rotate;
        }

        return rotate.With("CertificatePath", new Placeholder("new CA certificate")).With("KeyPath", new Placeholder("new CA key"))
            .Noting("Get a new CA for this cluster from your PKI. Without -CertificatePath and -KeyPath, the new CA is self-signed.");
    }

    /// <summary>Returns the step that gives an API server valid etcd certificates.</summary>
    public static Proposal FixApiServer(StatusFacts facts, ControlPlaneCheck host, EtcdCertificateState state)
    {
        const string Name = KubeadmCertificates.ApiServerClientName;
        if (facts.Topology.ManagedBy == EtcdManager.Kubeadm && host.Member is { } node)
        {
            string task = $"Have the etcd CA issue {Name} again, and put it on {node}. Then restart the API server.";
            return facts.Commands.Reissue(node, [Name]).OrElse(Proposals.Manual(Effect.ReplacesKeys, task));
        }

        if (facts.Topology.ManagedBy != EtcdManager.EtcdHa)
        {
            return Proposals.Manual(
                Effect.ReplacesKeys, $"Replace that file on {host.Host}, with the tool that issued it. Then restart the API server.");
        }

        if (!ShouldRenewApiServerCertificate(facts, host, state))
        {
            return Proposals.CopyClientFiles(host);
        }

        Proposal renew = facts.Commands
            .OnCluster("Renew the API servers' client certificate.", RenewCmdlet, ClusterOperation.RenewCertificates).With("Name", Name);
        return host.IsListed ? renew : renew with { Sequel = $"Then run Get-EtcdCluster again, to copy it to {host.Host}." };
    }

    // The alternative is to copy the certificate from the staging folder, which needs no CA key.
    private static bool ShouldRenewApiServerCertificate(StatusFacts facts, ControlPlaneCheck host, EtcdCertificateState state)
    {
        // The staging folder probably has the same unsupported certificate.
        if (state == EtcdCertificateState.Unsupported)
        {
            return true;
        }

        if (state is not (EtcdCertificateState.Expiring or EtcdCertificateState.Expired))
        {
            return false;
        }

        if (host.IsListed && facts.Staged.HasCaKey)
        {
            return true;
        }

        string owner = facts.Topology.Members[0].Name;
        CertificateDocument? staged = facts.Staged.Leaves.GetValueOrDefault((owner, KubeadmCertificates.ApiServerClientName))?.Document;
        return staged is null || ExpiryFindingOf(facts, staged.NotAfter) is not null;
    }
}
