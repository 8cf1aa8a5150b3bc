using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.CaRotation;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Engine;

namespace EtcdHa.Core.Tests.Features.CaRotation;

public sealed class CaRotatorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(null, EtcdAuthorityPass.All, "snapshot record-rotation create-ca trust-both-cas check-trust switch-signer reissue-certificates check-certificates remove-outgoing-ca compare-data delete-outgoing-key")]
    [InlineData(null, EtcdAuthorityPass.Trust, "snapshot record-rotation create-ca trust-both-cas")]
    [InlineData(EtcdAuthorityPass.Trust, EtcdAuthorityPass.Leaves, "record-rotation check-trust switch-signer reissue-certificates")]
    [InlineData(EtcdAuthorityPass.Drop, EtcdAuthorityPass.All, "record-rotation check-certificates remove-outgoing-ca compare-data delete-outgoing-key")]
    public void A_run_lists_the_phases_from_the_pass_that_was_begun_last(EtcdAuthorityPass? begun, EtcdAuthorityPass asked, string expected)
        => Assert.Equal(expected, string.Join(' ', Phases(new() { Begun = begun }, new() { Pass = asked }).Select(phase => phase.Id)));

    // A host's ca.key is the new key by then, and a copy of it would replace the only copy of the old key.
    [Theory]
    [InlineData(null, false, true)]
    [InlineData(EtcdAuthorityPass.Leaves, false, false)]
    [InlineData(EtcdAuthorityPass.Trust, true, false)]
    public void The_key_on_a_host_is_kept_as_the_old_key_only_before_the_new_CA_has_signed(EtcdAuthorityPass? begun, bool isRollback, bool isKept)
        => Assert.Equal(isKept, Phases(new() { Begun = begun, HasOldKey = false }, new() { IsRollback = isRollback }).Any(p => p.Id == "keep-old-key"));

    // The passes of a rollback count from the new CA to the old one, so Trust is the rollback of an interrupted Drop.
    [Theory]
    [Integration]
    [InlineData(null, false, false, true)]
    [InlineData(EtcdAuthorityPass.Trust, false, false, true)]
    [InlineData(EtcdAuthorityPass.Leaves, false, false, false)]
    [InlineData(EtcdAuthorityPass.Drop, false, false, false)]
    [InlineData(EtcdAuthorityPass.Drop, true, false, true)]
    [InlineData(EtcdAuthorityPass.Leaves, false, true, false)]
    [InlineData(EtcdAuthorityPass.Trust, false, true, true)]
    public async Task A_run_restarts_the_API_servers_if_they_may_not_trust_the_CA_that_will_sign(
        EtcdAuthorityPass? begun, bool isOldCaExpired, bool isRollback, bool isRestarted)
    {
        await using TestCluster cluster = await TestCluster.CreateAsync();
        var server = new ApiServerHost(await cluster.Hosts.OpenAsync(cluster.Member, Token), null!, TimeSpan.Zero, cluster.Context().Log, TimeProvider.System);
        await server.InspectAsync(Token);
        var state = new RotationState
        {
            Begun = begun,
            IsOutgoingExpired = isOldCaExpired,
            WasOldDropped = isRollback && begun == EtcdAuthorityPass.Trust,
            ControlPlane = [new(null!, server, cluster.Member)],
        };

        Phase[] phases = Phases(state, new() { IsRollback = isRollback });

        Assert.Equal(isRestarted, phases.Any(phase => phase.Id.EndsWith("-api-servers", StringComparison.Ordinal)));
        Assert.Distinct(phases.Select(phase => phase.Id));
    }

    [Fact]
    [Integration]
    public async Task A_refused_rotation_does_not_replace_the_record_of_an_earlier_operation()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(size: 1);
        await cluster.EndAuthorityAsync();

        // The host's CA has expired, and the staging folder has the CA of another cluster.
        Directory.Delete(cluster.StagingPath, recursive: true);
        await cluster.Folder.Ca.EnsureAsync(cluster.Topology, DateTimeOffset.UtcNow, Token);
        EtcdOperation rotation = await cluster.RunAsync(context => new CaRotationProcedure(context, new()));

        Assert.Equal((EtcdRunOutcome.Refused, "HostAuthorityDiffers"), (rotation.Outcome, Assert.Single(rotation.ErrorIds())));
        Assert.False(Directory.Exists(cluster[0]["/var/lib/etcdha/unfinished"]));
    }

    private static Phase[] Phases(RotationState state, RotationRequest request)
        => [.. new CaRotationProcedure(new(Make.Topology(), "/staging", null!, null!), request).PhasesOf(state).Where(phase => phase.IsNeeded)];
}
