using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Engine;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class CaRotatorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(
        null,
        EtcdCaRotationPhase.All,
        "snapshot record-rotation create-ca trust-both-cas check-trust switch-signer reissue-certificates check-certificates "
            + "remove-outgoing-ca compare-data delete-outgoing-key")]
    [InlineData(null, EtcdCaRotationPhase.TrustBoth, "snapshot record-rotation create-ca trust-both-cas")]
    [InlineData(
        EtcdCaRotationPhase.TrustBoth, EtcdCaRotationPhase.Reissue, "record-rotation check-trust switch-signer reissue-certificates")]
    [InlineData(
        EtcdCaRotationPhase.RemoveOldCa,
        EtcdCaRotationPhase.All,
        "record-rotation check-certificates remove-outgoing-ca compare-data delete-outgoing-key")]
    public void A_run_lists_the_phases_from_the_last_started_pass_onward(
        EtcdCaRotationPhase? begun, EtcdCaRotationPhase requested, string expected)
        => Assert.Equal(expected, string.Join(' ', Phases(new() { Begun = begun }, new() { Phase = requested }).Select(phase => phase.Id)));

    // A host's ca.key is the new key by then, and a copy of it would replace the only copy of the old key.
    [Theory]
    [InlineData(null, false, true)]
    [InlineData(EtcdCaRotationPhase.Reissue, false, false)]
    [InlineData(EtcdCaRotationPhase.TrustBoth, true, false)]
    public void The_key_on_a_host_is_kept_as_the_old_key_only_before_the_new_CA_has_signed(
        EtcdCaRotationPhase? begun, bool isRollback, bool isKept)
        => Assert.Equal(
            isKept, Phases(new() { Begun = begun, HasOldKey = false }, new() { IsRollback = isRollback }).Any(p => p.Id == "keep-old-key"));

    // A rollback runs the passes from the new CA to the old one, so its TrustBoth undoes an interrupted RemoveOldCa.
    [Theory]
    [Integration]
    [InlineData(null, false, false, true)]
    [InlineData(EtcdCaRotationPhase.TrustBoth, false, false, true)]
    [InlineData(EtcdCaRotationPhase.Reissue, false, false, false)]
    [InlineData(EtcdCaRotationPhase.RemoveOldCa, false, false, false)]
    [InlineData(EtcdCaRotationPhase.RemoveOldCa, true, false, true)]
    [InlineData(EtcdCaRotationPhase.Reissue, false, true, false)]
    [InlineData(EtcdCaRotationPhase.TrustBoth, false, true, true)]
    public async Task A_run_restarts_the_API_servers_if_they_may_not_trust_the_CA_that_will_sign(
        EtcdCaRotationPhase? begun, bool wasLockedOut, bool isRollback, bool isRestarted)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        var server = new ApiServerHost(
            await cluster.Hosts.OpenAsync(cluster.Member, Token), null!, TimeSpan.Zero, cluster.Context().Log, TimeProvider.System);
        await server.InspectAsync(Token);
        var state = new RotationState
        {
            Begun = begun,
            WasLockedOut = wasLockedOut,
            WasOldCaRemoved = isRollback && begun == EtcdCaRotationPhase.TrustBoth,
            ControlPlane = [new(new("cp0"), cluster.Member, server, null!, null!)],
        };

        Phase[] phases = Phases(state, new() { IsRollback = isRollback });

        Assert.Equal(isRestarted, phases.Any(phase => phase.Id.EndsWith("-api-servers", StringComparison.Ordinal)));
        Assert.Distinct(phases.Select(phase => phase.Id));
    }

    [Theory]
    [InlineData(false, "signed by the old CA")]
    [InlineData(true, "signed by the new CA")]
    public void The_reason_for_a_reissued_certificate_names_the_CA_that_is_removed(bool isRollback, string expected)
    {
        EtcdTopology topology = Make.Topology();
        var renewal = new EtcdCertificateRenewal
        {
            Topology = topology,
            Member = topology.Members[0],
            HostName = "infra0",
            Name = "etcd/server",
            Path = "/etc/kubernetes/pki/etcd/server.crt",
            SerialNumber = "2",
            NotAfter = default,
        };

        Assert.Equal(expected, CaRotator.StepOf(renewal, new() { IsRollback = isRollback }).Reason);
    }

    [Fact]
    [Integration]
    public async Task A_refused_rotation_does_not_replace_the_record_of_an_earlier_operation()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(size: 1);
        await cluster.ExpireCaAsync();

        // The host's CA has expired, and the staging folder has the CA of another cluster.
        Directory.Delete(cluster.StagingPath, recursive: true);
        await cluster.Folder.Ca.EnsureAsync(cluster.Topology, DateTimeOffset.UtcNow, Token);
        EtcdOperation rotation = await cluster.RunAsync(context => new CaRotationProcedure(context, new()));

        Assert.Equal((EtcdRunOutcome.Refused, "HostCaMismatch"), (rotation.Outcome, Assert.Single(rotation.ErrorIds())));
        Assert.False(Directory.Exists(cluster[0]["/var/lib/etcdha/unfinished"]));
    }

    [Fact]
    public async Task Peers_with_a_separate_CA_file_are_refused_before_any_host_is_changed()
    {
        EtcdTopology topology = Make.Topology() with { ExtraArgs = [new("peer-trusted-ca-file", "/etc/peer-ca.crt")] };
        var procedure = new CaRotationProcedure(new(topology, Path.GetFullPath("/staging"), null!, null!), new());

        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(() => procedure.PlanAsync(Token));

        Assert.Equal("CertificateLayoutUnsupported", error.ErrorId);
    }

    [Fact]
    public async Task A_rollback_that_needs_the_lost_old_key_is_refused_by_a_precondition()
    {
        using var folder = new TemporaryFolder();
        EtcdTopology topology = Make.Topology();
        var staging = new StagingFolder(folder.Path);
        await staging.Ca.EnsureAsync(topology, Make.Now, Token);
        File.Delete(staging.CaKeyPath);
        var rotation = new StagedRotation(staging);
        await rotation.BeginAsync(topology, Make.Now, Token);
        rotation.Enter(EtcdCaRotationPhase.RemoveOldCa, topology);
        var undo = new CaRotationProcedure(new(topology with { Members = [] }, folder.Path, null!, null!), new() { IsRollback = true });
        IReadOnlyList<Phase> phases = undo.PhasesOf(new() { Begun = new StagedRotation(staging, isRollback: true).CurrentPhase });

        EtcdCertificateException error = await Assert.ThrowsAsync<EtcdCertificateException>(
            () => Task.WhenAll(phases.SelectMany(phase => phase.Preconditions).Select(check => check(Token))));

        Assert.Equal("CaKeyMissing", error.ErrorId);
    }

    private static Phase[] Phases(RotationState state, RotationRequest request)
        => [.. new CaRotationProcedure(new(Make.Topology(), Path.GetFullPath("/staging"), null!, null!), request).PhasesOf(state)
            .Where(phase => phase.IsNeeded)];
}
