using System.Globalization;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Steps;
using static EtcdHa.Core.Cluster.Managers.ShellSteps;
using static EtcdHa.Core.Transport.Shell.PosixShell;

namespace EtcdHa.Core.Cluster.Managers;

/// <summary>How to do with kubeadm what EtcdHa does not do on stacked etcd. kubeadm names each member after its node.</summary>
internal sealed class KubeadmInstructions(ClusterFacts facts)
{
    private const string Kubectl = "kubectl --kubeconfig /etc/kubernetes/admin.conf";

    private static readonly string[] Certificates = ["etcd-server", "etcd-peer", "etcd-healthcheck-client", "apiserver-etcd-client"];

    /// <summary>How to add a control plane node, and with it a member.</summary>
    public static string Join { get; } = Step(
        "On a healthy control plane node, print the join command, and then run it on the new node:",
        "sh -c 'kubeadm token create --print-join-command "
            + "--certificate-key $(kubeadm init phase upload-certs --upload-certs | tail -n 1)'");

    /// <summary>What remains to do in Kubernetes for nodes whose members have been removed.</summary>
    public static string ForgetNodes(IReadOnlyList<EtcdMember> members) => Steps(
        Step("On a healthy control plane node, delete the old node from Kubernetes:", $"{Kubectl} delete node {Words(members)}"),
        "An old node that still exists needs 'kubeadm reset' before it joins again. That deletes its data, so run it only on "
            + $"{Names(members)}.",
        Join);

    public string For(ChangeRequest request) => request switch
    {
        UninstallRequest => Steps(
            Step(
                "This deletes the member's data and the node's certificates, including its copy of the CA. Take a backup, and check with "
                    + $"Test-EtcdQuorum that the other members keep the quorum. Then, only on {Names(request.Targets)}:",
                "kubeadm reset"),
            Step("Then, on a remaining control plane node:", $"{Kubectl} delete node {Words(request.Targets)}")),
        AddMemberRequest => Join,
        ChangeMemberRequest change when facts.Topology.Members.Count == 1 => ChangeOnlyAddress(change.Member, change.Changed.Address),
        RepairMemberRequest repair when facts.Topology.Members.Count == 1 => ChangeOnlyAddress(repair.Member, repair.Repaired.Address),
        MembershipRequest => Steps(
            $"Replace the node. If {Names(request.Targets)} is down, Remove-EtcdMember removes its member; otherwise kubeadm reset does.",
            ForgetNodes(request.Targets)),
        { Operation: ClusterOperation.Restore } => "A stacked member cannot move to another host. Restore without -Address, name the "
            + "lost nodes in -LostMember, and join new nodes afterwards. To restore on new hosts instead, give every member an address.",
        { Operation: ClusterOperation.RenewCertificates or ClusterOperation.CopyFiles or ClusterOperation.ReplaceFiles } => Steps(
            Step(
                $"On {Names(request.Targets)}, renew the certificates. etcd and the API server use them for each new connection:",
                Certificates.Select(name => $"kubeadm certs renew {name}")),
            "kubeadm's other certificates usually expire on the same day; 'kubeadm certs check-expiration' lists them. To renew them too, "
                + "run 'kubeadm certs renew all', and restart the API server, the controller manager and the scheduler."),
        { Operation: ClusterOperation.RotateCa } => "kubeadm cannot rotate a CA. Follow \"Manual Rotation of CA Certificates\" in the "
            + "Kubernetes documentation, or migrate the cluster to hosts that EtcdHa manages.",
        { Operation: ClusterOperation.Upgrade } => Steps(
            "kubeadm upgrades etcd together with Kubernetes. To choose the version, set etcd.local.imageTag in its ClusterConfiguration.",
            Step("On a control plane node, list the upgrades and their commands:", "kubeadm upgrade plan")),
        { Operation: ClusterOperation.ConfigureKubelet }
            => Step($"kubeadm configures the kubelet. To start it, run on {Names(request.Targets)}:", "systemctl enable --now kubelet"),
        { Operation: ClusterOperation.ConfigureClients }
            => "Each API server uses the member on its own node, so there are no endpoints to update.",
        _ when request.Targets.All(member => facts.HostOf(member) is { IsInstalled: false, ClusterId: not null })
            => CreateManifest(request.Targets),
        _ => Steps(
            Step(
                "kubeadm generates the manifests. Set etcd's flags in etcd.local.extraArgs of its ClusterConfiguration:",
                $"{Kubectl} -n kube-system edit configmap kubeadm-config"),
            Step($"Then, on {Names(facts.Topology.Members)}, one node at a time:", "kubeadm upgrade node phase control-plane"),
            $"If etcd is down or rejects writes, first make the same change in {MemberSteps.ManifestPath}, one node at a time."),
    };

    private static string Names(IEnumerable<EtcdMember> members) => string.Join(", ", members);

    private static string Words(IEnumerable<EtcdMember> members) => string.Join(' ', members.Select(member => Word(member.Name)));

    // Without a configuration file, kubeadm uses its default data directory, and etcd would start an empty cluster there.
    private string CreateManifest(IReadOnlyList<EtcdMember> members)
    {
        if (members.All(member => facts.HostOf(member)!.Restore is not null))
        {
            return Step(
                $"On {Names(members)}, put back the manifest that the interrupted restore has moved away:",
                $"sh -c 'for last in {MemberSteps.MovedManifests}; do :; done; mv $last {MemberSteps.ManifestPath}'");
        }

        string directory = facts.Topology.DataDirectory;
        string config = directory == EtcdTopology.DefaultDataDirectory ? "" : $" --config <file with etcd.local.dataDir {Word(directory)}>";
        return Step(
            $"On {Names(members)}, create the manifest again. If the node was set up with a kubeadm configuration file, pass that file "
                + "with --config. The member keeps its data:",
            $"kubeadm init phase etcd local{config}");
    }

    // A single member needs no peers, so it starts although etcd's member list still has the old peer URL.
    private string ChangeOnlyAddress(EtcdMember member, string address)
    {
        EtcdTopology topology = facts.Topology;
        string target = address == member.Address ? "<new address>" : address;
        string pki = Word(UnixPath.Join(topology.CertificatesDirectory, "etcd"));
        EtcdMember moved = member.At(target);

        // The host has no etcdctl, and root must not run the container's. etcd's JSON API takes the ID as a decimal number.
        string id = facts.HostOf(member)?.Etcd.DataIds?.MemberId.ToString(CultureInfo.InvariantCulture) ?? "<decimal member ID>";
        string url = $"{moved.ListenClientUrl(topology)}/{(IsEtcdBefore(topology, new(3, 4)) ? "v3beta" : "v3")}/cluster/member/update";
        string update = $$"""{"ID":"{{id}}","peerURLs":["{{moved.PeerUrl(topology)}}"]}""";
        return Steps(
            Step(
                $"On {member}, put the new address in etcd's certificates and manifest. kubeadm needs the CA key, and uses the address "
                    + "of the default route:",
                Shell($"cd {pki} && for file in server.crt server.key peer.crt peer.key; do mv -n $file $file.old; done"),
                $"kubeadm init phase certs etcd-server --cert-dir {Word(topology.CertificatesDirectory)}",
                $"kubeadm init phase certs etcd-peer --cert-dir {Word(topology.CertificatesDirectory)}",
                Shell($"sed \"s/\\b{member.Address}\\b/{target}/g\" {MemberSteps.ManifestPath} > /etc/kubernetes/etcd.new"),
                $"mv /etc/kubernetes/etcd.new {MemberSteps.ManifestPath}", "systemctl restart kubelet"),
            Step(
                "When etcd runs, update its member list:",
                $"curl -gfsS --noproxy '*' {TlsOptions(topology, member)} -d {Word(update)} {Word(url)}"),
            "The API server's manifest and certificate, and the kubeconfig files, need the new address too. "
                + "Then import the cluster again.");
    }
}
