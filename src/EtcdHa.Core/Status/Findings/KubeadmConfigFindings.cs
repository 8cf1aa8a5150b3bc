using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>
/// Compares the cluster with kubeadm's configuration. That is often outdated, and a restore brings back an old ConfigMap.
/// </summary>
internal static class KubeadmConfigFindings
{
    private const string InitialCluster = "initial-cluster";
    private const string DataDir = "data-dir";
    private const int MaxFlags = 4;

    public static IEnumerable<Finding> FindOutdatedEndpoints(StatusFacts facts)
    {
        if (facts.ControlPlane.FirstOrDefault(host => host.Answers?.OutdatedEndpoints is not null) is not { } witness)
        {
            yield break;
        }

        IReadOnlyList<string> endpoints = witness.Answers!.OutdatedEndpoints!;
        string found = endpoints.Count == 0 ? "stacked etcd" : $"the etcd endpoints {string.Join(", ", endpoints)}";
        yield return new Finding(
            KubeadmConfigOutdated, Warning, null,
            $"the kubeadm-config ConfigMap has {found}, so 'kubeadm upgrade' and 'kubeadm join' would not use the current members",
            facts.Commands.OnControlPlane(witness, facts.Commands.UpdateApiServers()));
    }

    public static IEnumerable<Finding> FindDifferingFlags(StatusFacts facts)
    {
        KubeadmFile? shared = facts.SharedKubeadmFile();
        foreach (ExaminedHost host in facts.OwnHosts)
        {
            KubeadmFile? file = shared ?? FileOnHost(facts, host);
            if (file is null || host.Etcd.Settings is not { } settings)
            {
                continue;
            }

            EtcdNameValue[] differing = [.. DifferingFlags(facts, file, settings)];
            if (differing.Length == 0)
            {
                continue;
            }

            // The cause of a split is all that the operator needs to see.
            string intro = $"etcd's settings differ from {file.Source}: ";
            if (facts.Membership.IsSplit && differing.FirstOrDefault(flag => flag.Name == InitialCluster) is { } initialCluster)
            {
                string cause = intro + DescribeFlag(facts, initialCluster, settings);
                yield return new Finding(KubeadmConfigDiffers, Warning, host.Member.Name, cause) { IsCause = true };
                continue;
            }

            string evidence = intro + DescribeFlags(facts, differing, settings);
            if (shared is not null && differing.Any(flag => flag.Name == DataDir))
            {
                evidence += ". Correct etcd.local.dataDir there, or kubeadm upgrade starts etcd on other data";
            }

            yield return new Finding(KubeadmConfigDiffers, ExitsWithoutCause(facts, host) ? Warning : Info, host.Member.Name, evidence);
        }
    }

    public static IEnumerable<Finding> FindOverriddenKubelets(StatusFacts facts)
    {
        foreach (ExaminedHost host in facts.OwnHosts)
        {
            if (host.OverridingDropIn is not { } dropIn)
            {
                continue;
            }

            EtcdMember member = host.Member;
            string evidence = $"the kubelet ignores kubeadm's kubeconfig because of {dropIn}, so the node cannot register";
            bool runsControlPlane = host.HasApiServer && facts.Kubernetes.OrNull is { HasData: true };
            if (!runsControlPlane)
            {
                yield return new Finding(KubeadmConfigDiffers, Info, member.Name, evidence);
                continue;
            }

            string undo = $"Do not run kubeadm reset on {member}, because that removes its etcd too. "
                + Runbooks.See(KubeadmConfigDiffers, "Keep only etcd on that host");
            yield return new Finding(
                KubeadmConfigDiffers, Warning, member.Name, evidence,
                HandKubeletToKubeadm(member, dropIn).If(Questions.ShouldBeControlPlane.About(member)),
                Proposals.Manual(Effect.ChangesHost, undo, member).If(Questions.IsUnwanted.About($"a control plane on {member}")))
            {
                IsCause = true,
            };
        }
    }

    private static Proposal HandKubeletToKubeadm(EtcdMember member, string dropIn)
    {
        Proposal move = Proposals.Shell(
            Effect.MayStartPod, "Give the kubelet kubeadm's configuration. It keeps running etcd.", [member],
            $"mv -- {PosixShell.Word(dropIn)} {KubeadmNode.Folder}/", "systemctl daemon-reload", "systemctl restart kubelet");
        return move with
        {
            Sequel = "Then run the phases of kubeadm init that did not finish, from upload-config on. Import the cluster again into a "
                + "new folder, because kubeadm then manages this kubelet.",
        };
    }

    private static KubeadmFile? FileOnHost(StatusFacts facts, ExaminedHost host)
    {
        if (host.KubeadmFile is not null)
        {
            return host.KubeadmFile;
        }

        // EtcdHa's own file repeats the topology. DriftFindings compares the manifest with that, except during a split.
        return facts.Membership.IsSplit ? KubeadmFile.TryRead(host.KubeadmConfig, MemberItems.KubeadmConfigPath) : null;
    }

    private static bool ExitsWithoutCause(StatusFacts facts, ExaminedHost host)
        => DownMembers.IsCrashLooping(facts, host)
            && !DownMembers.IsExplained(facts, host.Member)
            && StartVerdict.HasUsableData(facts, host.Member);

    // Returns the flags with the values that the file has, and that etcd does not have.
    private static IEnumerable<EtcdNameValue> DifferingFlags(StatusFacts facts, KubeadmFile file, EtcdCommandLine settings)
    {
        // etcd reads the bootstrap flags only at its first start, so they matter only if the cluster lacks a member.
        if (file[InitialCluster] is { } cluster && MissingPeers(facts, cluster, settings).Any())
        {
            yield return new(InitialCluster, cluster);
        }

        // The last value of a flag wins, so extraArgs can override the data directory.
        EtcdNameValue directory = new(DataDir, PodVolumes.Normalize(file.Config.DataDirectory ?? EtcdTopology.DefaultDataDirectory));
        IEnumerable<EtcdNameValue> flags = file.Config.ExtraArgs.Prepend(directory).GroupBy(flag => flag.Name).Select(same => same.Last());
        foreach (EtcdNameValue flag in flags)
        {
            if (!BootstrapFlags.Names.Contains(flag.Name) && settings[flag.Name] != flag.Value)
            {
                yield return flag;
            }
        }
    }

    // Returns the names in an initial-cluster value whose hosts neither etcd's own flag nor the member list has.
    private static IEnumerable<string> MissingPeers(StatusFacts facts, string initialCluster, EtcdCommandLine settings)
    {
        IEnumerable<string?> peers =
            InitialClusterFlag.MembersOf(settings).Concat(facts.MemberList ?? []).Select(entry => entry.Host);
        return InitialClusterFlag.Parse(initialCluster).Where(entry => !peers.Contains(entry.Host)).Select(entry => entry.NameOrHost);
    }

    private static string DescribeFlags(StatusFacts facts, EtcdNameValue[] flags, EtcdCommandLine settings)
    {
        string shown = string.Join("; ", flags.Take(MaxFlags).Select(flag => DescribeFlag(facts, flag, settings)));
        return flags.Length > MaxFlags ? $"{shown}; and {flags.Length - MaxFlags} more" : shown;
    }

    private static string DescribeFlag(StatusFacts facts, EtcdNameValue flag, EtcdCommandLine settings)
    {
        if (flag.Name == InitialCluster)
        {
            return $"--{InitialCluster} lacks {string.Join(", ", MissingPeers(facts, flag.Value, settings))}";
        }

        string inFile = Redaction.Value(flag.Name, flag.Value);
        string inEtcd = Redaction.Value(flag.Name, settings[flag.Name] ?? "not set");
        return $"--{flag.Name} is {inFile} there, but {inEtcd} in etcd";
    }
}
