using EtcdHa.Async;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Copies every member's kubeadm configuration and certificates from the staging folder to its host.</summary>
/// <remarks>
/// <para>kubeadmcfg.yaml goes to the SSH user's home, the pki tree to the certificates directory, owned by root: keys 0600, certificates
/// 0644, directories 0755. Over one connection a host; every file is staged in a private directory, verified, and renamed in. Files that
/// are already right are left alone. Certificates that have ended, or are of another CA or key, are refused before a host is connected
/// to: an etcd that runs would serve them at once.</para>
/// <para>The CA key goes only to the member that caKeyHost of the topology names. If the topology has no caKeyHost, a first build copies
/// the key to the first member and records that; the hosts of an existing cluster get no copy. A host that holds another CA
/// is refused without -Force. While etcd runs with that CA it is refused with -Force, too: the members would no longer trust each
/// other.</para>
/// </remarks>
/// <example>
/// <summary>Copy to all hosts</summary>
/// <code>$topology | Copy-EtcdMemberFiles -StagingPath ./etcd-staging</code>
/// <para>All hosts at once.</para>
/// </example>
/// <example>
/// <summary>Keep the key of the CA on the workstation</summary>
/// <code>New-EtcdTopology $members -ExcludeCaKey | New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet |
/// Copy-EtcdMemberFiles</code>
/// <para>The CA's key stays on the workstation.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdMemberFiles", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdMemberFiles))]
public sealed class CopyEtcdMemberFilesCommand : GuardedCommand
{
    /// <summary>Replaces a CA certificate on a host that is another one.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    private protected override string Activity => "Copying member files";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(Force ? ClusterOperation.ReplaceFiles : ClusterOperation.CopyFiles, members);
    private protected override string Effect => "Copy kubeadmcfg.yaml and certificates";
    private protected override StagingUse Staging => StagingUse.Needed;

    // A running etcd serves what is copied at its next handshake: certificates that have ended, or of another CA or key, would cut all
    // members off at once. Read again when connected: keys are not kept in memory while other hosts are worked on.
    private protected override void Prepare(MemberWork work)
    {
        StagedMember.Read(work.StagingPath, work.Member, work.Topology.HoldsCaKey(work.Member));
        new StagingFolder(work.StagingPath).Certificates(work.Topology, work.Member, DateTimeOffset.UtcNow).Find([]);
    }

    private protected override async Task RunAsync(
        MemberWork work, HostSession session, HostOutput output, IChangeHook watch, CancellationToken cancellationToken)
    {
        (IReadOnlyList<StagedFile> pki, string config) =
            StagedMember.Read(work.StagingPath, work.Member, work.Topology.HoldsCaKey(work.Member));
        output.Write(await MemberFilesCopier.CopyAsync(
            session, work.Target(session), MemberSteps.MemberFiles(work.Topology, pki, config), Force, new StepTools(output.Log, watch),
            cancellationToken));
    }

    private protected override async Task<IReadOnlyList<MemberWork>> CompleteAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (MemberWork first in members.Where(w => w.Member == w.Topology.Members[0] && CaKeyPlacement.MayChoose(w.Topology)))
        {
            if (IsStaged(first))
            {
                await using var hosts = new ClusterHosts(Connector(pipeline), member => Targets.Resolve(member, first.Topology));
                EtcdTopology chosen = await CaKeyPlacement.ChooseAndRecordAsync(
                    first.Topology, first.StagingPath, hosts, pipeline.WriteWarning, cancellationToken);
                members = [.. members.Select(w => ReferenceEquals(w.Topology, first.Topology) ? w with { Topology = chosen } : w)];
            }
        }

        return members;
    }

    // If files are missing or invalid, no host is contacted here. The member's own work reports the error.
    private bool IsStaged(MemberWork work)
    {
        try
        {
            Prepare(work);
            return true;
        }
        catch (EtcdHaException)
        {
            return false;
        }
    }
}
