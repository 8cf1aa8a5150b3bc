using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

// The commands that update the topology from the hosts.
internal sealed partial class Proposals
{
    private const string ConfirmsMemberList = "ConfirmMemberList";

    private bool HasCa => facts.Staged.Ca is not null;

    public Proposal Refresh()
    {
        const string Description =
            "Update the topology and the staging folder from the hosts. This overwrites edits that were never applied.";
        Proposal refresh = new Proposal(Description, ImportCmdlet).As(EtcdActionKind.Refresh).With("Refresh", true);

        // The refresh reads from the hosts of the running cluster. If no cluster is running, any host with its files will do.
        return refresh.When(facts.AreHostsSkipped || facts.Hosts.Any(CanRefreshFrom));
    }

    public Proposal DownloadCaKey()
    {
        CmdletCall download = new(ImportCmdlet) { Arguments = [("Refresh", true), ("IncludeCaKey", true)] };

        // A refresh of the operator's topology would put the old addresses back in place of the new hosts.
        if (Topology.Path is not null && facts.Staged.Topology is { } staged)
        {
            bool hasNewHosts = staged.Members.Any(member => !Topology.HasMemberAt(member.Address));
            if (hasNewHosts)
            {
                download = download with { Topology = staged with { Path = facts.Staged.TopologyPath } };
            }
        }

        const string Description = "Download the CA key, to issue certificates. Then run Get-EtcdCluster again.";
        return Refresh() with { Description = Description, Cmdlet = download };
    }

    /// <summary>Returns the command that replaces a guessed topology.</summary>
    public Proposal ImportFromOtherNode()
    {
        Proposal import = new Proposal("Import the cluster from one of them, preferably a healthy one.", ImportCmdlet)
            .As(EtcdActionKind.Refresh).With("SshTarget", new Placeholder("other node"));
        return IfOtherMember(import);
    }

    /// <summary>Returns the refresh that ends a guess, and drops members that the cluster has never removed.</summary>
    public Proposal ConfirmMemberList()
    {
        Proposal confirm =
            Refresh().With(ConfirmsMemberList, true) with { Description = "Confirm the member list, and go on with the present data." };
        IEnumerable<EtcdMember> unlisted = Topology.Members.Where(member => facts.View.Find(member) is null);
        EtcdMember[] dropped = [.. unlisted.Except(facts.ListVerdict.InDoubtWith(HostContent.OwnData))];
        if (dropped.Length > 0)
        {
            confirm = confirm.Noting($"This removes {Names(dropped)} from the topology, which then matches the running cluster.");
        }

        if (facts.ListVerdict.InDoubtWith(HostContent.NoData).Length > 0)
        {
            // An unfinished restore may have stopped the API servers of the nodes that this drops.
            confirm = IfHostsAreGone(IfPresentDataIsWanted(confirm))
                .Noting("To use those nodes again, reset and join them with kubeadm.")
                .When(facts.Hosts.All(host => host.Restore is null));
        }

        return Topology.MemberListGuessed ? IfNoOtherMember(confirm) : confirm;
    }

    /// <summary>Returns the refresh after which the topology lists only the members of the running cluster.</summary>
    public Proposal AcceptRunningMembers() => facts.ListVerdict.InDoubtWith(HostContent.NoData).Length > 0
        ? ConfirmMemberList()
        : Refresh();

    public Proposal SupplySettings(EtcdMember member)
    {
        const string ByHand = "set the etcd version, dataDir and extraArgs in the topology file, and delete unknownSettings there.";
        if (facts.HostOf(member)?.Etcd.NextStart is null)
        {
            return Manual(Effect.Reads, $"Because the manifest is missing, {ByHand}");
        }

        return Refresh() with
        {
            Description = "When the manifest is correct, read it again.",
            Sequel = $"If the settings stay unknown, {ByHand}",
        };
    }

    private bool CanRefreshFrom(ExaminedHost host)
    {
        if (facts.RespondingClusterId is { } responding && responding != host.ClusterId)
        {
            return false;
        }

        bool isClusterUnknown = !HasCa && Topology.ClusterId is null;
        return facts.Roles.OwnerOf(host) == Ownership.Ours || facts.Roles.Of(host) == HostRole.Member || isClusterUnknown;
    }
}
