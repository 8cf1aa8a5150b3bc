using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using static EtcdHa.EtcdCaRotationPhase;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Replaces the CA of a running cluster without an outage, in three passes: trust both CAs, reissue the certificates, remove the old CA. A
/// rollback runs the same phases with the two CAs swapped. <see cref="CaRotator"/> implements the actions.
/// </summary>
internal sealed class CaRotationProcedure(ClusterContext context, RotationRequest request) : Procedure<RotationState>(context)
{
    private static readonly EtcdPhaseChange[] StagedCaFiles = Change.OnWorkstation("delete pki/etcd/old-ca.* and new-ca.*");

    private CaRotator Rotator => field ??= new(Context, request, QuorumGuard);

    private string Target => request.IsRollback ? "the old CA" : "the new CA";

    private string Outgoing => request.IsRollback ? "the new CA" : "the old CA";

    protected override ValueTask CloseAsync() => Rotator.DisposeAsync();

    /// <summary>Returns the phases for the observed state. Has no side effects.</summary>
    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>.</exception>
    public IReadOnlyList<Phase> PhasesOf(RotationState state) => state switch
    {
        { IsCleanupOnly: true } => [DeleteOldKey() with { Pending = StagedCaFiles, Apply = _ => Rotator.DeleteStagedFiles() }],
        { IsLockedOut: true } => [.. Start(state), .. ReplaceExpiredCa(state)],
        _ =>
        [
            .. Start(state),
            .. RotationOrder.Of(state.Begun, request.Pass, request.IsRollback).SelectMany(pass => pass switch
            {
                TrustBoth => TrustBothCas(state),
                Reissue => ReissueCertificates(state),
                _ => RemoveOutgoingCa(state),
            }),
        ],
    };

    protected override Task<RotationState> ObserveAsync(CancellationToken cancellationToken) => Rotator.ObserveAsync(cancellationToken);

    protected override ProcedurePlan Plan(RotationState state) => new(
        state.IsCleanupOnly ? $"Finish the CA rotation of {Topology}"
            : request.IsRollback ? $"Roll back the CA rotation of {Topology}"
            : $"Replace the certificate authority of {Topology}",
        PhasesOf(state))
    {
        Lock = state.IsCleanupOnly ? ProcedurePlan.NoHosts : null,
    };

    private Phase[] Start(RotationState state) =>
    [
        new Phase("fetch-ca", "Copy the CA's certificate from the hosts, because the staging folder has none")
        {
            Pending = Change.OnWorkstation($"write {Context.Staging.CaCertificatePath}"),
            Apply = Rotator.FetchCaAsync,
            Verify = token => Rotator.RequireReplaceableAsync(state, token),
        }.When(state is { Begun: null, HasStagedCa: false }),
        SafetySnapshot.Phase("snapshot", Context, token => SafetySnapshot.SaveOrRefuseAsync(Context, null, token))
            .When(state is { Begun: null, IsLockedOut: false } && !request.SkipSnapshot),
        new("record-rotation", "Record the rotation on the hosts, so that other commands detect it")
        {
            Preconditions =
            [
                .. state is { Begun: null, IsLockedOut: false } ? [Rotator.RequireHealthyAsync] : Array.Empty<PhaseStep>(),
                token => state is { Begun: null, HasStagedCa: true } ? Rotator.RequireReplaceableAsync(state, token) : Task.CompletedTask,
            ],
            Pending = OnMembers("record the unfinished rotation"),
            Apply = Rotator.RecordAsync,
        },
        new Phase("create-ca", "Create the new CA")
        {
            Pending = Change.OnWorkstation("write pki/etcd/new-ca.crt and new-ca.key"),
            Apply = Rotator.CreateCaAsync,
            OnFailure = Rotator.EndRecordUnlessBegunAsync,
        }.When(state.Begun is null),
    ];

    private Phase[] TrustBothCas(RotationState state) =>
    [
        new("trust-both-cas", "Restart one member at a time with both CAs, and verify that it accepts clients of both")
        {
            Pending = OnMembers($"write {Rotator.MemberCaPath}", "restart etcd, unless it trusts both CAs already"),
            Apply = token => Rotator.TrustAsync(TrustBoth, areCutOff: false, token),
        },
        CopyToControlPlane("copy-both-cas", "Copy both CAs to the control plane", state),
    ];

    private Phase[] ReissueCertificates(RotationState state) =>
    [
        new("check-trust", $"Verify that all members trust {Target}, and that no unknown client is connected")
        {
            // The first pass of a rollback restores access for clients, so this check must not block it.
            Preconditions = request.IsRollback ? [] : [_ => Rotator.RequireKnown(state.UnknownClients)],
            Verify = token => Rotator.RequireReadyToSignAsync(state, token),
        },

        // A host that was added to the topology after the first pass still has only one CA.
        CopyToControlPlane("copy-both-cas", "Copy both CAs to the control plane", state)
            .When(request.Pass == Reissue && state.IsBeforeSigning),

        // An API server must trust a CA before that CA signs member certificates. During a rollback, all API servers still trust the old
        // CA, unless it was already removed.
        RestartApiServers("restart-api-servers", state).When(state.IsBeforeSigning && (!request.IsRollback || state.WasOldCaRemoved)),
        new Phase("keep-old-key", "Keep the old CA's key on its host for a rollback")
        {
            Pending = OnMembers($"copy ca.key, if the host has it, to {Rotator.OldKeyPath}"),
            Apply = Rotator.KeepOldKeyAsync,
        }.When(state is { IsBeforeSigning: true, HasOldKey: false } && !request.IsRollback),
        new("switch-signer", $"Make {Target} the signing CA")
        {
            Pending = OnMembers($"write {Rotator.MemberCaPath}, and ca.key on the host that holds it"),
            Apply = token => Rotator.PlaceCaAsync(Reissue, token),
        },
        new("reissue-certificates", "Reissue the members' certificates without a restart, and verify that they are served")
        {
            Pending = OnMembers($"replace the certificates in {Topology.CertificatesDirectory} that {Outgoing} signed"),
            Apply = Rotator.ReissueAsync,
        },
        CopyToControlPlane("reissue-api-server-client", "Reissue the API servers' client certificate", state),
    ];

    private Phase[] RemoveOutgoingCa(RotationState state) =>
    [
        new("check-certificates", $"Verify that no member uses a certificate of {Outgoing}, and that no unknown client is connected")
        {
            Preconditions = request.IsRollback || state.Begun is null or TrustBoth ? [] : [_ => Rotator.RequireKnown(state.UnknownClients)],
            Verify = token => Rotator.RequireReadyToRemoveCaAsync(state, token),
        },
        CopyToControlPlane("reissue-api-server-client", "Reissue the API servers' client certificate", state)
            .When(request.Pass == RemoveOldCa || state.Begun == RemoveOldCa),
        new("remove-outgoing-ca", $"Restart one member at a time with only {Target}, and verify that it rejects {Outgoing}")
        {
            Pending = OnMembers($"write {Rotator.MemberCaPath}", $"restart etcd, unless it rejects {Outgoing} already"),
            Apply = token => Rotator.TrustAsync(RemoveOldCa, areCutOff: false, token),
        },
        CopyToControlPlane("copy-remaining-ca", $"Copy only {Target} to the control plane", state),

        // An interrupted replacement of an expired CA resumes here. Its API servers may still trust only the expired CA.
        RestartApiServers("restart-locked-out-api-servers", state).When(state.IsOutgoingExpired),
        CompareData(),
        DeleteOldKey(),
    ];

    // With an expired CA, the members reject all clients and there is no quorum to protect, so all members get the new CA at once.
    private Phase[] ReplaceExpiredCa(RotationState state) =>
    [
        new("replace-certificates", "Give every member the new CA and new certificates")
        {
            Pending = OnMembers($"replace the CA and all certificates in {Topology.CertificatesDirectory}"),
            Apply = Rotator.ReplaceAllAsync,
        },
        new("restart-all-members", "Restart all members together, and wait until they are healthy")
        {
            Pending = OnMembers("restart etcd"),
            Apply = token => Rotator.TrustAsync(RemoveOldCa, areCutOff: true, token),
            Verify = Rotator.RequireHealthyAsync,
        },
        CopyToControlPlane("copy-remaining-ca", "Copy the new CA to the control plane", state),
        RestartApiServers("restart-locked-out-api-servers", state),
        CompareData(),
        DeleteOldKey(),
    ];

    private Phase CopyToControlPlane(string id, string description, RotationState state) => new(id, description)
    {
        Pending = Change.OnHosts(
            state.ControlPlane.Select(host => host.Name),
            $"write etcd/ca.crt and apiserver-etcd-client.* in {Topology.ControlPlaneCertificatesDirectory}"),
        Apply = token => Rotator.CopyToControlPlaneAsync(state, token),
    };

    private Phase RestartApiServers(string id, RotationState state)
    {
        var servers = new RotationApiServers([.. state.ControlPlane.Select(host => host.ApiServer)], Context);
        return new(id, $"Restart one API server at a time, because it reads the CA only at start{servers.OutageNotice}")
        {
            Preconditions = [token => servers.WarnAsync(isEtcdHealthy: !state.IsLockedOut, token)],
            Pending =
                Change.OnHosts(state.ControlPlane.Select(host => host.Name), "restart the API server if it has not read the new file"),
            Apply = token => servers.RestartAsync(Rotator.ApiServerCaPath, token),
        };
    }

    private Phase CompareData() => new("compare-data", "Verify that all members have the same data") { Verify = Rotator.CompareDataAsync };

    private Phase DeleteOldKey() => new("delete-outgoing-key", $"Delete the key of {Outgoing}")
    {
        Pending = [.. StagedCaFiles, .. OnMembers("delete the rotation's record and key copy")],
        Apply = Rotator.FinishAsync,
        IsPointOfNoReturn = true,
    };

    private EtcdPhaseChange[] OnMembers(params string[] actions) => Change.On(Topology.Members, actions);
}
