using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses what keeps EtcdHa's commands from working on a cluster: etcd's authentication, and the locks of the hosts.</summary>
internal static class AccessFindings
{
    public static IEnumerable<Finding> FindDeniedPermission(StatusFacts facts)
    {
        const string User = KubeadmCertificates.HealthcheckClientUser;

        // The reason of an unhealthy member can quote its log, where "permission denied" refers to a file.
        IEnumerable<string> comparisonErrors = facts.Data.Compared.Where(row => row.Member is not null && facts.IsHealthy(row.Member))
            .Select(row => row.Reason);
        string? error = facts.Health.Select(row => row.StatusError).Concat(comparisonErrors).FirstOrDefault(EtcdAuth.IsDenial);
        if (error is null)
        {
            yield break;
        }

        // With authentication, etcd's gateway refuses every client certificate that has a common name, so curl cannot replace etcdctl.
        string etcdctl = ShellSteps.Etcdctl(facts.Topology);
        string noPassword = ShellSteps.IsEtcdBefore(facts.Topology, new(3, 4)) ? "" : " --no-password";
        Message instructions = ShellSteps.Step(
            "On a computer that has etcdctl, run as etcd's root user:",
            new CommandLine($"{etcdctl} user add {User}{noPassword}", Effect.ChangesCluster),
            new CommandLine($"{etcdctl} user grant-role {User} root", Effect.ChangesCluster));
        yield return new Finding(
            PermissionDenied, Warning, null,
            $"etcd authentication is enabled, and etcd refuses maintenance requests from the user {User}: {error}",
            Proposals.Shell("Create the user if it does not exist, and give it the root role.", members: [], instructions));
    }

    public static IEnumerable<Finding> FindTunneledMembers(StatusFacts facts)
    {
        if (facts.Tunneled.Count > 0)
        {
            yield return new Finding(QueriedThroughSsh, Info, null, $"{EtcdRoute.Note} ({Proposals.Names(facts.Tunneled)})");
        }
    }

    public static IEnumerable<Finding> FindLockedHosts(StatusFacts facts)
    {
        EtcdRunJournal? run = facts.Hosts.Select(host => host.LockHolder).OfType<EtcdRunJournal>().FirstOrDefault();
        if (run is null)
        {
            yield break;
        }

        Proposal wait = Proposals.Manual(
            Effect.Reads, "Wait until that command has finished. The locks of a command that was killed expire within a minute.");
        yield return new Finding(
            HostLocked, Info, null, $"the hosts are locked by {RunText.Describe(run)}", wait, Unlock(facts).If(Questions.LocksRemain));
    }

    private static Proposal Unlock(StatusFacts facts)
    {
        ChangeRequest request = new(ClusterOperation.Auxiliary, [.. facts.Topology.Members.Where(facts.CanChange)]);
        Proposal unlock = new("Remove the locks.", "Unlock-EtcdHost", request);
        return facts.Claims.Migration is { } migration ? unlock.With("NewMember", migration.NewMembers.ToArray()) : unlock;
    }
}
