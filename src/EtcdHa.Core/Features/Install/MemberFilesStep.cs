using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Copies the members' certificates and kubeadm configurations to their hosts. Implements Copy-EtcdMemberFiles.</summary>
internal sealed class MemberFilesStep(ClusterContext context, IReadOnlyList<EtcdMember> members)
    : StepProcedure(context, members, "copy-files", "Copy the certificates and kubeadm configurations")
{
    /// <summary>Whether to replace a host's CA certificate if it differs from the CA certificate in the staging folder.</summary>
    public bool ReplacesCa { get; init; }

    protected override string? Disruption
        => ReplacesCa ? "replace the host's CA certificate, unless a running etcd member uses that CA" : null;

    protected override IEnumerable<EtcdPhaseChange> ChangesOn(EtcdMember member) => InstallPhase.FileChanges(Topology, [member]);

    // Validates the member's certificates in the staging folder before they are copied to the host. A running etcd loads new certificates
    // at its next TLS handshake. Copying certificates that have expired or come from another CA would therefore disconnect the members from
    // each other.
    protected override void Check(EtcdMember member)
    {
        if (Context.Settings.IsDryRun)
        {
            return;
        }

        StagedMember.Read(Context.StagingPath, member, Topology.HoldsCaKey(member));
        Context.Staging.Certificates(Topology, member, Context.Clock.GetUtcNow()).Find([]);
    }

    protected override IEnumerable<Phase> PhasesBefore(IReadOnlyList<EtcdMember> ready) =>
    [
        new Phase("choose-ca-key-host", "Choose the host that gets the CA's private key")
        {
            Pending = Change.OnWorkstation($"if the cluster is new, set caKeyHost to {Topology.Members[0]} in the topology"),
            Apply = async token => Topology =
                await CaKeyPlacement.ChooseAndRecordAsync(Topology, Context.StagingPath, Context.Hosts, Context.Events.Warning, token),
        }.When(CaKeyPlacement.MayChoose(Topology) && ready.Contains(Topology.Members[0])),
    ];

    protected override async Task<object> ApplyAsync(
        HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
    {
        // Read the member's private keys from the staging folder again just before copying them. They were not kept after validation, so
        // that they stay in memory only briefly.
        (IReadOnlyList<StagedFile> pki, string config) =
            StagedMember.Read(target.StagingPath, target.Member, Topology.HoldsCaKey(target.Member));
        return await MemberFilesCopier.CopyAsync(
            session, target, MemberSteps.MemberFiles(Topology, target.Member, PlannedFile.Of(pki), config, target.Access), ReplacesCa,
            tools, cancellationToken);
    }
}
