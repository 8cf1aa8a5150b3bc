using System.Text.Json;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Host.PrintedCommands.ShellSteps;
using static EtcdHa.Core.Transport.Shell.PosixShell;

namespace EtcdHa.Core.Cluster.Rules.OtherTools;

/// <summary>How to do with kubeadm what EtcdHa does not do on stacked etcd. kubeadm names each member after its node.</summary>
/// <param name="shared">The configuration in kubeadm's ConfigMap, which only the status reads; null if it is unknown.</param>
internal sealed class KubeadmInstructions(ClusterFacts facts, KubeadmFile? shared = null)
{
    private const string CertificateConfig = KubeadmNode.Folder + "/kubeadm-certificates.yaml";
    private const string NewFiles = KubeadmNode.Folder + "/renewal";

    /// <summary>
    /// The components keep no state, and the kubelet starts them again. The kernel shortens process names. Processes outside the host's
    /// network belong to ordinary Pods.
    /// </summary>
    public static CommandLine[] RestartControlPlane { get; } =
    [
        .. Sudo(
            Effect.StopsApiServer | Effect.StartsControlPlane,
            Shell("pkill -KILL --ns 1 --nslist net -x \"kube-(apiserver|controller|scheduler)\" || :")),
        RestartKubelet,
    ];

    public static CommandLine[] RenewAll { get; } = [.. Sudo(Effect.ReplacesKeys, "kubeadm certs renew all"), .. RestartControlPlane];

    private static string AwaitApiServer => $"timeout 300 {Shell($"until {Kubectl} get --raw /readyz; do sleep 2; done")}";

    /// <summary>How to add a control plane node, and with it a member.</summary>
    public static Message Join { get; } = Step(
        Effect.ChangesObjects, "On a healthy control plane node, print the join command, and then run it on the new node:",
        "sh -c 'kubeadm token create --print-join-command "
            + "--certificate-key $(kubeadm init phase upload-certs --upload-certs | tail -n 1)'");

    // After a restore by hand, only the manifest has the new directory, and the old data is still in the default one.
    private bool MayConfigureOtherData
    {
        get
        {
            string configured = shared?.Config.DataDirectory ?? EtcdTopology.DefaultDataDirectory;
            return PodVolumes.Normalize(configured) != facts.Topology.DataDir;
        }
    }

    private string DataDirectoryWarning => MayConfigureOtherData
        ? $"Also set etcd.local.dataDir to {facts.Topology.DataDir} there, or kubeadm starts etcd on other data. "
        : "";

    private string RegenerateManifests
    {
        get
        {
            const string Upgrade = "kubeadm upgrade node phase control-plane";
            string check = $"{Kubectl} -n kube-system get configmap kubeadm-config -o jsonpath={Quote("{.data.ClusterConfiguration}")} "
                + $"| grep -x {Quote($" *dataDir: {facts.Topology.DataDir}")}";
            return MayConfigureOtherData ? $"{check} && sudo {Upgrade}" : Upgrade;
        }
    }

    /// <summary>What remains to do in Kubernetes for nodes whose members have been removed.</summary>
    public static Message ForgetNodes(IReadOnlyList<EtcdMember> members) => Message.Join(
        Step(
            Effect.ChangesObjects, "On a healthy control plane node, delete the old node from Kubernetes:",
            $"{Kubectl} delete node {Words(members)}"),
        "An old node that still exists needs 'kubeadm reset' before it joins again. That deletes its data, so first copy its data "
            + $"directory, and run it only on {Names(members)}.",
        Join);

    public Message For(ChangeRequest request) => request switch
    {
        UninstallRequest => Message.Join(
            Step(
                Effect.DeletesData,
                "This deletes the member's data and the node's certificates, including its copy of the CA. Take a backup, and check with "
                    + $"Test-EtcdQuorum that the other members keep the quorum. Then, only on {Names(request.Targets)}:",
                "kubeadm reset"),
            Step(Effect.ChangesObjects, "Then, on a remaining control plane node:", $"{Kubectl} delete node {Words(request.Targets)}")),
        AddMemberRequest => Join,
        ChangeMemberRequest change when facts.Topology.Members.Count == 1 => ChangeOnlyAddress(change.Member, change.Changed.Address),
        RepairMemberRequest repair when facts.Topology.Members.Count == 1 => ChangeOnlyAddress(repair.Member, repair.Repaired.Address),
        MembershipRequest => Message.Join(
            $"Replace the node. If {Names(request.Targets)} is down, Remove-EtcdMember removes its member; otherwise kubeadm reset does.",
            ForgetNodes(request.Targets)),
        { Operation: ClusterOperation.Restore } => "A stacked member cannot move to another host. Restore without -Address, name the "
            + "lost nodes in -LostMember, and join new nodes afterwards. To restore on new hosts instead, give every member an address.",
        { Operation: ClusterOperation.RenewCertificates or ClusterOperation.CopyFiles or ClusterOperation.ReplaceFiles }
            => Renew(request.Targets),
        { Operation: ClusterOperation.RotateCa } => "kubeadm cannot rotate a CA. Follow \"Manual Rotation of CA Certificates\" in the "
            + "Kubernetes documentation, or migrate the cluster to hosts that EtcdHa manages.",
        { Operation: ClusterOperation.Upgrade } => Message.Join(
            "kubeadm upgrades etcd together with Kubernetes. To choose the version, set etcd.local.imageTag in its ClusterConfiguration.",
            Step(
                Effect.Reads, $"{DataDirectoryWarning}On a control plane node, list the upgrades and their commands:",
                "kubeadm upgrade plan")),
        { Operation: ClusterOperation.ConfigureKubelet }
            => Step(Effect.MayStartPod, $"On {Names(request.Targets)}, run:", "systemctl enable --now kubelet"),
        { Operation: ClusterOperation.ConfigureClients }
            => "Each API server uses the member on its own node, so there are no endpoints to update.",
        _ when request.Targets.All(member => facts.HostOf(member) is { IsInstalled: false, ClusterId: not null })
            => CreateManifest(request.Targets),
        _ => Message.Join(
            Step(
                Effect.ChangesObjects,
                "kubeadm generates the manifests. Set etcd's flags in etcd.local.extraArgs of its ClusterConfiguration. All nodes share "
                    + "it, so it must have no node's own address:",
                $"{Kubectl} -n kube-system edit configmap kubeadm-config"),
            Step(
                Effect.CorrectsSettings, $"{DataDirectoryWarning}Then, on {Names(facts.Topology.Members)}, one node at a time:",
                RegenerateManifests),
            $"If etcd is down or rejects writes, first make the same change in {MemberItems.ManifestPath}, one node at a time."),
    };

    private static string Names(IEnumerable<EtcdMember> members) => string.Join(", ", members);

    private static string Words(IEnumerable<EtcdMember> members) => string.Join(' ', members.Select(member => Word(member.Name)));

    // Without a configuration file, kubeadm uses its default data directory, and etcd would start an empty cluster there.
    private Message CreateManifest(IReadOnlyList<EtcdMember> members)
    {
        if (members.All(member => facts.HostOf(member)!.Restore is not null))
        {
            return Step(
                Effect.CorrectsSettings, $"On {Names(members)}, put back the manifest that the interrupted restore has moved away:",
                $"sh -c 'for last in {MemberItems.MovedManifests}; do :; done; "
                    + $"[ -e {MemberItems.ManifestPath} ] || mv $last {MemberItems.ManifestPath}'");
        }

        string directory = facts.Topology.DataDir;
        string config = directory == EtcdTopology.DefaultDataDirectory ? "" : $" --config <file with etcd.local.dataDir {Word(directory)}>";
        return Step(
            Effect.CorrectsSettings,
            $"On {Names(members)}, create the manifest again. If the node was set up with a kubeadm configuration file, pass that file "
                + "with --config. The member keeps its data:",
            $"kubeadm init phase etcd local{config}");
    }

    /// <summary>Returns how to replace certificates with new keys. A renewal needs the old files, and keeps their SANs.</summary>
    public Message Reissue(EtcdMember member, IReadOnlyList<string> names) => Step(
        $"On {member}, run:",
        [.. Sudo(Effect.ReplacesKeys, [.. Issue(member, member.Address, names), Shell(Replace(names))]), RestartKubelet]);

    // kubeadm issues only missing files, so it gets a folder that has only the CAs.
    private string[] Issue(EtcdMember member, string address, IReadOnlyList<string> names)
    {
        string pki = Word(facts.Topology.CertificatesDir);
        return
        [
            WriteConfig(member, address),
            Shell($"rm -rf {NewFiles} && mkdir -p {NewFiles}/etcd && ln -s {pki}/ca.* {NewFiles} && ln -s {pki}/etcd/ca.* {NewFiles}/etcd"),
            .. names.Select(name => $"kubeadm init phase certs {name.Replace('/', '-')} --config {CertificateConfig}"),
        ];
    }

    private string Replace(IReadOnlyList<string> names)
    {
        string files = string.Join(' ', names.Select(name => $"{name}.crt {name}.key"));
        return $"cd {NewFiles} && ls {files} && for file in {files}; "
            + $"do mv -b -S .old $file {Word(facts.Topology.CertificatesDir)}/$file; done && rm -r {NewFiles}";
    }

    private Message Renew(IReadOnlyList<EtcdMember> members) => Message.Join(
    [
        Step(
            $"On {Names(members)}, {(members.Count > 1 ? "one node at a time, " : "")}renew all of kubeadm's certificates, "
                + "and restart the control plane:",
            RenewAll),
        .. from member in members
           let node = facts.HostOf(member)?.Node
           where node?.HasExpired(KubeadmNode.KubeletName, facts.Now) == true
           let endpoint = Uri.TryCreate(node!.KubeletServer, UriKind.Absolute, out Uri? url) ? Word(url.Authority) : "<API server>"
           select Step(
               Effect.ReplacesKeys | Effect.MayStartPod,
               $"On {member}, the kubelet's own certificate has expired too, and kubeadm does not renew it:",
               $"kubeadm init phase kubeconfig kubelet --node-name {Word(member.Name)} --control-plane-endpoint {endpoint} "
                   + $"--kubernetes-version {Word(facts.Topology.KubernetesVersion)} --kubeconfig-dir {NewFiles}",
               Shell($"mv -b -S .expired {NewFiles}/kubelet.conf {KubeadmNode.Folder}/ "
                   + $"&& rm -f {KubeadmNode.KubeletPki}/kubelet-client-current.pem"),
               "systemctl restart kubelet",
               $"timeout 300 {Shell($"until [ -e {KubeadmNode.KubeletPki}/kubelet-client-current.pem ]; do sleep 2; done")}",
               "kubeadm init phase kubelet-finalize all"),
        $"Then copy {KubeadmNode.Folder}/admin.conf to ~/.kube/config wherever you use it.",
    ]);

    /// <summary>Returns how to move the only node to another address. It starts although the member list has the old peer URL.</summary>
    /// <param name="address">The member's own address stands for one that the operator must supply.</param>
    public Message ChangeOnlyAddress(EtcdMember member, string address)
    {
        EtcdTopology topology = facts.Topology;
        string target = address == member.Address ? "<new address>" : address;
        EtcdMember moved = member.At(target);
        string replace = $"\"s/\\b{member.Address}\\b/{target}/g\"";
        string[] certificates = ["etcd/server", "etcd/peer", KubeadmNode.ApiServerName];
        string files = $"{KubeadmNode.Folder}/*.conf {EtcdTopology.DefaultManifestDirectory}/*.yaml /var/lib/kubelet/kubeadm-flags.env "
            + "/etc/default/kubelet /etc/sysconfig/kubelet";
        return Message.Join(
            Step(
                $"On {member}, save a copy of the configuration, and put the new address in the certificates and all other files:",
                [
                    .. Sudo(
                        Effect.ReplacesKeys | Effect.CorrectsSettings,
                        [
                            "systemctl stop kubelet",
                            Shell($"cp -a {KubeadmNode.Folder} {KubeadmNode.Folder}.$(date +%s)"),
                            .. Issue(member, target, certificates),
                            Shell($"{Replace(certificates)} && for file in {files}; do [ ! -f $file ] || sed -i {replace} $file; done"),
                        ]),
                    .. RestartControlPlane,
                ]),
            Step(
                Effect.ChangesCluster | Effect.ChangesObjects,
                $"Then, on {member}, update etcd's member list and the ConfigMaps. These commands wait for etcd and the API server:",
                UpdateMember(topology, moved, facts.HostOf(member)?.MemberId, moved.PeerUrl(topology)),
                AwaitApiServer,
                Shell("for map in kube-system/kubeadm-config kube-system/kube-proxy kube-public/cluster-info; do "
                    + $"text=$({Kubectl} -n ${{map%/*}} get configmap ${{map#*/}} -o yaml) || continue; "
                    + $"printf \"%s\\n\" \"$text\" | sed {replace} | {Kubectl} replace -f -; done"),
                $"{Kubectl} -n kube-system delete pod -l k8s-app=kube-proxy"),
            $"Replace {member.Address} with {target} in ~/.kube/config, and in {KubeadmNode.Folder}/kubelet.conf on each worker node. "
                + "Then refresh the topology with Import-EtcdCluster <topology file> -Refresh.");
    }

    private string WriteConfig(EtcdMember member, string address)
        => $"{Shell($"printf \"%s\\n\" \"$@\" > {CertificateConfig}")} sh {PosixShell.Join(KubeadmConfig(member, address))}";

    // Without a configuration, kubeadm would drop the SANs, and take the address of the default route.
    private string[] KubeadmConfig(EtcdMember member, string address)
    {
        EtcdTopology topology = facts.Topology;
        string api = $"kubeadm.k8s.io/{KubeadmApiVersions.Of(topology)}";
        IEnumerable<string> apiServer = facts.HostOf(member)?.Node?.Certificates.GetValueOrDefault(KubeadmNode.ApiServerName)?
            .Extensions.AlternativeNames.Where(san => san.Kind is AlternativeName.Dns or AlternativeName.IP).Select(san => san.Value) ?? [];
        string Sans(IEnumerable<string> names) => JsonSerializer.Serialize(names.Except([member.Address]).Take(100));
        return
        [
            $"apiVersion: {api}", "kind: InitConfiguration", $"localAPIEndpoint: {{advertiseAddress: \"{address}\"}}",
            $"nodeRegistration: {{name: \"{member.Name}\", criSocket: \"unix:///unused\"}}", "---",
            $"apiVersion: {api}", "kind: ClusterConfiguration", $"kubernetesVersion: {topology.KubernetesVersion}",
            $"certificatesDir: {NewFiles}", $"apiServer: {{certSANs: {Sans(apiServer)}}}",
            $"etcd: {{local: {{serverCertSANs: {Sans(member.ServerCertSans.Union(topology.ServerCertSans))}, "
                + $"peerCertSANs: {Sans(member.PeerCertSans.Union(topology.PeerCertSans))}}}}}",
        ];
    }
}
