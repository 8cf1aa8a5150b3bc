using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Features.ControlPlane;
using static EtcdHa.EtcdCaRotationPhase;

namespace EtcdHa.Core.Features.CaRotation;

/// <summary>
/// Replaces the CA of a running cluster without an outage. The members first trust both CAs, then get certificates from the new CA, and
/// finally stop trusting the old CA. A rollback does the same with the CAs swapped, so this folder calls the CA that remains the target CA,
/// and the other the outgoing CA. This class orders the phases, and <see cref="CaRotator"/> has their actions.
/// </summary>
internal sealed class CaRotationProcedure(ClusterContext context, RotationRequest request) : Procedure<RotationState>(context)
{
    private static readonly EtcdPhaseChange[] StagedCaFiles = Change.OnWorkstation("delete pki/etcd/old-ca.* and new-ca.*");

    private CaRotator Rotator => field ??= new(Context, request, QuorumGuard);

    private string Target => request.IsRollback ? "the old CA" : "the new CA";

    private string Outgoing => request.OutgoingCaText;

    protected override ValueTask CloseAsync() => Rotator.DisposeAsync();

    /// <exception cref="EtcdClusterException"><c>CaRotationOutOfOrder</c>.</exception>
    public IReadOnlyList<Phase> PhasesOf(RotationState state) => state switch
    {
        { IsCleanupOnly: true } => [DeleteOldKey() with { Pending = StagedCaFiles, Apply = _ => Rotator.DeleteStagedFiles() }],
        { IsLockedOut: true } => [.. Start(state), .. ReplaceAtOnce(state)],
        _ =>
        [
            .. Start(state),
            .. RotationOrder.Of(state.Begun, request.Phase, request.IsRollback).SelectMany(phase => phase switch
            {
                TrustBoth => TrustBothCas(state),
                Reissue => ReissueCertificates(state),
                _ => RemoveOutgoingCa(state),
            }),
        ],
    };

    protected override Task<RotationState> ObserveAsync(CancellationToken cancellationToken) => Rotator.ObserveAsync(cancellationToken);

    protected override ProcedurePlan Plan(RotationState state)
    {
        string summary = state switch
        {
            { IsCleanupOnly: true } => $"Finish the CA rotation of {Topology}",
            _ when request.IsRollback => $"Roll back the CA rotation of {Topology}",
            _ => $"Replace the certificate authority of {Topology}",
        };
        return new(summary, PhasesOf(state))
        {
            Lock = state.IsCleanupOnly ? ProcedurePlan.NoHosts : null,
            Notes = state.IsCleanupOnly || request.IsRollback ? [] : [.. Notes(state)],
        };
    }

    private IEnumerable<string> Notes(RotationState state)
    {
        string newCa = state.TargetCa is { } ca ? TrustedCas.List([ca]) : "self-signed";
        string key = Topology.Members.FirstOrDefault(Topology.HasCaKey) is { } holder
            ? $"Its private key is copied to {holder} ({Context.Hosts.NameOf(holder)}). To prevent that, set caKeyHost: none."
            : "Its private key is kept in the staging folder, and is copied to no host.";
        yield return $"The new CA is {newCa}. {key}";
        if (state is { HasOldKey: false, IsBeforeSigning: true, IsLockedOut: false })
        {
            yield return "Without the old CA's key, -Undo works only until the new CA signs (switch-signer).";
        }
    }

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
        new("record-rotation", "Record the CA rotation on the hosts, so that other commands detect it")
        {
            Preconditions =
            [
                .. state is { Begun: null, IsLockedOut: false } ? [Rotator.RequireHealthyAsync] : Array.Empty<PhaseAction>(),
                async token =>
                {
                    if (state is { Begun: null, HasStagedCa: true })
                    {
                        await Rotator.RequireReplaceableAsync(state, token);
                    }
                },
            ],
            Pending = OnMembers("record the unfinished rotation"),
            Apply = Rotator.RecordAsync,
        },
        new Phase("create-ca", request.NewCa is null ? "Create the new CA" : "Import the new CA")
        {
            Pending = Change.OnWorkstation("write pki/etcd/new-ca.crt and new-ca.key"),
            Apply = Rotator.CreateCaAsync,
            OnFailure = Rotator.EndRecordUnlessBegunAsync,
        }.When(state.Begun is null),
    ];

    private Phase[] TrustBothCas(RotationState state) =>
    [
        new("trust-both-cas", "Make the members trust the old and the new CA. Restart and verify one member at a time")
        {
            Pending = OnMembers($"write {Rotator.MemberCaPath}", "restart etcd, unless it already trusts the old and the new CA"),
            Apply = token => Rotator.TrustAsync(TrustBoth, areCutOff: false, token),
        },
        CopyToControlPlane("copy-both-cas", "Copy the old and the new CA certificate to the control plane", state),
    ];

    private Phase[] ReissueCertificates(RotationState state) =>
    [
        new("check-trust", $"Verify that all members trust {Target}, and that no unknown client is connected to etcd")
        {
            // Unknown clients could lose access. In a rollback they keep it, because the members first trust both CAs.
            Preconditions =
            [
                .. request.IsRollback ? Array.Empty<PhaseAction>() : [RequireNoUnknownClients(state)],
                .. state.Begun == TrustBoth ? [Rotator.RequireKeyAsync] : Array.Empty<PhaseAction>(),
            ],
            Verify = token => Rotator.RequireReadyToSignAsync(state, token),
        },

        // The first copy did not reach control plane hosts that were added to the topology later.
        CopyToControlPlane("copy-both-cas", "Copy the old and the new CA certificate to the control plane", state)
            .When(request.Phase == Reissue && state.IsBeforeSigning),

        // The API servers must trust the CA that is about to sign. In a rollback they still do, unless the old CA was removed.
        RestartApiServers("restart-api-servers", state).When(state.IsBeforeSigning && (!request.IsRollback || state.WasOldCaRemoved)),
        new Phase("keep-old-key", "Save a copy of the old CA's private key on the host that has the key, to allow a rollback")
        {
            Pending = OnMembers($"if the host has ca.key, copy that file to {Rotator.OldKeyPath}"),
            Apply = Rotator.KeepOldKeyAsync,
        }.When(state is { IsBeforeSigning: true, HasOldKey: false } && !request.IsRollback),
        new("switch-signer", $"Make {Target} the signing CA")
        {
            Pending = OnMembers($"write the CA certificate file {Rotator.MemberCaPath}"
                + (Topology.Members.Any(Topology.HasCaKey) ? "; on the host that keeps the CA key, also ca.key" : "")),
            Apply = token => Rotator.PlaceCaAsync(Reissue, token),
        },
        new("reissue-certificates", "Reissue the members' certificates without a restart, and verify that etcd presents them")
        {
            Pending = OnMembers($"replace the certificates signed by {Outgoing} in {Topology.CertificatesDir}"),
            Apply = Rotator.ReissueAsync,
        },
        CopyToControlPlane("reissue-api-server-client", "Reissue the API servers' client certificate", state),
    ];

    private Phase[] RemoveOutgoingCa(RotationState state) =>
    [
        new(
            "check-certificates",
            $"Verify that no member uses a certificate signed by {Outgoing}, and that no unknown client is connected to etcd")
        {
            Preconditions = request.IsRollback || state.Begun is null or TrustBoth ? [] : [RequireNoUnknownClients(state)],
            Verify = token => Rotator.RequireReadyToRemoveCaAsync(state, token),
        },
        CopyToControlPlane("reissue-api-server-client", "Reissue the API servers' client certificate", state)
            .When(request.Phase == RemoveOldCa || state.Begun == RemoveOldCa),
        new(
            "remove-outgoing-ca",
            $"Make the members trust only {Target}. Restart one member at a time, "
            + $"and verify that the member rejects certificates signed by {Outgoing}")
        {
            Pending = OnMembers($"write {Rotator.MemberCaPath}", $"restart etcd, unless it already rejects certificates from {Outgoing}"),
            Apply = token => Rotator.TrustAsync(RemoveOldCa, areCutOff: false, token),
        },
        CopyToControlPlane("copy-remaining-ca", $"Copy a CA file that contains only {Target} to the control plane", state),

        // After an interrupted rotation, the running API servers may still trust only the old CA.
        RestartApiServers("restart-locked-out-api-servers", state).When(state.WasLockedOut),
        CompareData(),
        DeleteOldKey(),
    ];

    // All members get the new CA at once. This causes no additional outage, because they already reject all clients.
    private Phase[] ReplaceAtOnce(RotationState state) =>
    [
        new("replace-certificates", "Give every member the new CA and new certificates")
        {
            Pending = OnMembers($"replace the CA and all certificates in {Topology.CertificatesDir}"),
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
            $"write etcd/ca.crt and apiserver-etcd-client.* in {Topology.ControlPlaneCertificatesDir}"),
        Apply = token => Rotator.CopyToControlPlaneAsync(state, token),
    };

    private Phase RestartApiServers(string id, RotationState state)
    {
        var servers = new RotationApiServers([.. state.ControlPlane.Select(host => host.ApiServer)], Context);
        return new(id, $"Restart one API server at a time, because an API server reads the CA only at startup{servers.OutageNotice}")
        {
            Preconditions =
            [
                token => servers.WarnAsync(isEtcdHealthy: !state.IsLockedOut, token),
                token => EncryptionKeyGuard.RequireRestartableAsync(Context, state.ControlPlane.Select(host => host.ApiServer), token),
            ],
            Pending =
                Change.OnHosts(state.ControlPlane.Select(host => host.Name), "restart the API server if it has not read the new CA file"),
            Apply = token => servers.RestartAsync(Rotator.ApiServerCaPath, token),
        };
    }

    private PhaseAction RequireNoUnknownClients(RotationState state) => _ =>
    {
        Rotator.RequireKnown(state.UnknownClients);
        return Task.CompletedTask;
    };

    private Phase CompareData() => new("compare-data", "Verify that all members have the same data") { Verify = Rotator.CompareDataAsync };

    private Phase DeleteOldKey() => new("delete-outgoing-key", $"Delete the key of {Outgoing}")
    {
        Pending = [.. StagedCaFiles, .. OnMembers("delete the record of the CA rotation and the saved copy of the CA key")],
        Apply = Rotator.FinishAsync,
        IsPointOfNoReturn = true,
    };

    private EtcdPhaseChange[] OnMembers(params string[] actions) => Change.On(Topology.Members, actions);
}
