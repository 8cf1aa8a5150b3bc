using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Detects drift by comparing the hosts and the cluster with the topology.</summary>
/// <remarks>
/// <para>The cmdlet returns one row for each difference. If there are no differences, it returns nothing. The cmdlet changes
/// nothing.</para>
/// <para>On each host, the cmdlet checks the files that an installation creates, including their owners and modes. For each certificate, it
/// checks the names, the issuing CA, the expiration date and the private key. For the kubelet, it checks the systemd unit, the drop-in and
/// the configuration file. For etcd, it checks the image and flags in the manifest, and the flags of the running process. It also looks for
/// unexpected files in the static pod manifest folder.</para>
/// <para>If crictl, ctr, podman or docker can report the digest of the etcd image, the cmdlet checks that all hosts have the same
/// digest.</para>
/// <para>The cmdlet also checks the files in the staging folder. If there is no staging folder, the cmdlet verifies the hosts' certificates
/// against the CA certificate on the hosts.</para>
/// <para>The cmdlet compares the member names, peer URLs and cluster ID of the running cluster with the topology. To query etcd, it uses
/// the healthcheck-client certificate in the staging folder. With -SkipMembership, the cmdlet does not query etcd.</para>
/// <para>During a CA rotation (Update-EtcdCertificateAuthority), the cmdlet writes a warning that says how far the rotation has progressed.
/// Files that are correct for that point in the rotation are not reported as differences.</para>
/// <para>If a host cannot be inspected, the cmdlet reports an error. With -Quiet, the cmdlet then returns $false.</para>
/// <para>To fail a CI job on drift, run: exit ([int](-not ($topology | Compare-EtcdCluster -Quiet))). To see the steps that would correct
/// the differing files, run Get-EtcdPlan.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts are compared with the topology.</parameter>
/// <example>
/// <summary>Find configuration drift</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Compare-EtcdCluster</code>
/// <para>Returns one row for each difference.</para>
/// </example>
/// <example>
/// <summary>Fail a job on drift</summary>
/// <code>if (-not (Import-EtcdTopology ./etcd.yaml | Compare-EtcdCluster -Quiet)) { exit 1 }</code>
/// <para>With -Quiet, the cmdlet returns a single Boolean, even if you pass several clusters. The value is $true only if nothing differs. A
/// difference with the severity Warning also makes the value $false.</para>
/// </example>
[Cmdlet(VerbsData.Compare, "EtcdCluster", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdDifference), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class CompareEtcdClusterCommand : ClusterCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";

    /// <summary>
    /// Makes the cmdlet return a single Boolean instead of a list of differences. The value is $true if every host was inspected and no
    /// difference from the topology was found.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Does not compare the topology's members with the member list of the running cluster.</summary>
    [Parameter]
    public SwitchParameter SkipMembership { get; set; }

    private protected override string Activity => "Comparing the hosts with the topology";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology)
    {
        if (ManagerRule.Refusal(topology, new(ClusterOperation.Install, topology.Members)) is { } refusal)
        {
            throw refusal;
        }

        PendingToken.Refuse(topology);
    }

    private protected override void Begin() => Verdict = new(Quiet);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        bool hasFailed = false;
        RunEvents events = cluster.Events with
        {
            HostFailed = (member, error) =>
            {
                hasFailed = true;
                cluster.Events.HostFailed(member, error);
            },
        };
        if (new StagedRotation(new(cluster.StagingPath)).CurrentPhase is { } phase)
        {
            cluster.Pipeline.WriteWarning($"A CA rotation is in progress in {cluster.Topology}, in phase {phase}. "
                + "Get-EtcdCluster shows how to finish it.");
        }

        var comparer = new ClusterComparer(cluster.Context.With(events)) { SkipsMembers = SkipMembership };
        IReadOnlyList<EtcdDifference> differences = await comparer.CompareAsync(cluster.Request(new()), cancellationToken);
        Verdict!.Add(differences.Count == 0 && !hasFailed);
        if (!Quiet)
        {
            cluster.Pipeline.WriteObjects(differences);
        }
    }
}
