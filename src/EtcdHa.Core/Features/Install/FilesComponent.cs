using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Copies kubeadmcfg.yaml and the pki directory to the host.</summary>
internal sealed class FilesComponent : HostComponent
{
    /// <summary>Whether to replace a host's CA certificate if it differs from the one in the staging folder.</summary>
    public bool ReplacesCa { get; init; }

    public override EtcdComponent Kind => EtcdComponent.Files;
    public override string ProgressText => "Copying files";
    public override string Summary => "Copy the certificates and kubeadm configurations";
    public override bool MayDisrupt => ReplacesCa;

    /// <summary>Checks a member's files in the staging folder. A running etcd would load an invalid certificate at once.</summary>
    /// <exception cref="EtcdHaException">A file is missing or invalid.</exception>
    public static void RequireStaged(EtcdTopology topology, EtcdMember member, string stagingPath, DateTimeOffset now)
    {
        StagedMember.Read(stagingPath, member, topology.HasCaKey(member));
        new StagingFolder(stagingPath).Certificates(topology, member, now).Find([]);
    }

    public override IEnumerable<string> Describe(MemberTarget target, IEnumerable<EtcdPlanStep>? steps)
    {
        if (target.IsUpgrade)
        {
            yield return $"write {MemberItems.KubeadmConfigPath}, if necessary";
            yield break;
        }

        yield return $"write {MemberItems.KubeadmConfigPath} and the certificates in {target.Topology.CertificatesDir}, if necessary";
        if (ReplacesCa)
        {
            yield return "replace the host's CA certificate, unless a running etcd member uses that CA";
        }

        const string CopyKey = "copy the CA's private key to this host, the topology's caKeyHost";
        string keyPath = target.Member.PathOf(target.Topology, KubeadmCertificates.CaKeyFile);
        if (steps is null && target.Topology.HasCaKey(target.Member))
        {
            yield return $"{CopyKey}, if the staging folder has the key and the host does not";
        }
        else if (steps?.Any(step => step.Target == keyPath) == true)
        {
            yield return CopyKey;
        }
    }

    public override IEnumerable<HostQuery> Queries(MemberTarget target) => [MemberFilesChecker.Query(target, target.Expected(), default)];

    public override IReadOnlyList<ItemChange> Decide(InstallFacts facts, StagedMemberPlan? staged, PlanNotes notes)
    {
        RequireKeptKeys(facts, staged!);
        IReadOnlyList<ItemChange> changes =
            MemberFilesCopier.Decide(facts.Target, Items(facts.Target, staged!.Pki, staged.KubeadmConfig), facts.State, ReplacesCa);
        ItemChange[] copied = [.. changes.Where(change => IsCopied(facts.Target, change.Item))];
        foreach (string name in KubeadmCertificates.LeafNames)
        {
            string path = facts.Member.PathOf(facts.Target.Topology, name + ".crt");
            if (Array.Find(copied, change => change.Path == path) is { Change: EtcdChange.Updated } update)
            {
                notes.Diffs[path] = CertificateDiff.Of(facts, name, update.Item);
            }
        }

        return copied;
    }

    public override async Task<object?> ApplyAsync(
        HostSession session, MemberTarget target, ChangeTools tools, CancellationToken cancellationToken)
    {
        // Read the private keys as late as possible, to keep them out of memory during the work on other members.
        (IReadOnlyList<StagedFile> pki, string config) = StagedMember.Read(
            target.StagingPath, target.Member, target.IncludesCaKey(), isPlanned: true);
        HostItem[] items = [.. Items(target, PlannedFile.Of(pki), config).Where(item => IsCopied(target, item))];
        return await MemberFilesCopier.CopyAsync(session, target, items, ReplacesCa, tools, cancellationToken);
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.CompareFiles();

    private static IReadOnlyList<HostItem> Items(MemberTarget target, IReadOnlyList<PlannedFile> pki, string config)
        => MemberItems.MemberFiles(target.Topology, target.Member, pki, config, target.Access);

    private static bool IsCopied(MemberTarget target, HostItem item) => !target.IsUpgrade || item.Target == MemberItems.KubeadmConfigPath;

    // A key that is not staged must exist on the host and match its certificate. The CA key is not checked, because etcd does not need it
    // and the operator may store it elsewhere.
    private static void RequireKeptKeys(InstallFacts facts, StagedMemberPlan staged)
    {
        MemberTarget target = facts.Target;
        string[] missing = [.. HostKeys.Missing(target, staged.Pki, facts.Answer)];
        if (missing.Length > 0)
        {
            throw new EtcdHostException(
                EtcdError.HostPrivateKeysMissing, target.HostName, target.Topology.CertificatesDir, string.Join(", ", missing))
            {
                Subject = facts.Member,
            };
        }
    }
}
