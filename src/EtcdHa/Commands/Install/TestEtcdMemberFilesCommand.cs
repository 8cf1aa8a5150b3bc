using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Verifies the kubeadm configuration, certificates and keys on each host.</summary>
/// <remarks>
/// <para>The cmdlet returns one row for each file. Each file must exist, be owned by root, and have the correct permissions. Each
/// certificate must chain to the etcd CA certificate on the host, and must be currently valid. It must also have the correct names and key
/// usages. Each private key must match its certificate.</para>
/// <para>The certificates directory must contain only the expected files. In particular, it must not contain the CA's private key unless
/// the host is meant to have that key. The cmdlet also compares the files on the hosts with their copies in the staging folder. It does not
/// download any private key.</para>
/// <para>Each result has the property Passed. Failed checks also cause one non-terminating error, after the results. With -Quiet, the
/// cmdlet returns one Boolean instead of both.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members whose files on their hosts are checked.</parameter>
/// <example>
/// <summary>Find files that have a problem</summary>
/// <code>Test-EtcdMemberFiles ./etcd.yaml -ErrorAction Continue | Where-Object { -not $_.Passed }</code>
/// <para>Returns only the files that failed a check.</para>
/// </example>
/// <example>
/// <summary>Continue only if all files are valid</summary>
/// <code>if (Test-EtcdMemberFiles ./etcd.yaml -Quiet) { Install-EtcdStaticPod ./etcd.yaml }</code>
/// <para>With -Quiet, Test-EtcdMemberFiles returns $true if every file on every host passes. Only then is the static pod installed.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdMemberFiles", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdFileCheck), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class TestEtcdMemberFilesCommand : ClusterCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";

    /// <summary>
    /// Returns one Boolean instead of a result for each file. The Boolean is $true if every host was inspected and every file passed its
    /// checks.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    private protected override string Activity => "Checking member files";
    private protected override StagingUse Staging => StagingUse.IfPresent;
    private protected override bool IsGuideStep => true;
    private protected override bool RefusesEdits => true;

    private protected override void Begin()
    {
        Verdict = new(Quiet);

        // Without this check, a mistyped path would silently skip the comparison with the staging folder.
        this.Require(StagingPath, () => FilePaths.RequireExisting(this, StagingPath));
    }

    private protected override Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken) => ForEachHostAsync(
        cluster,
        async (member, session, output, token) =>
        {
            var target = new MemberTarget(cluster.Topology, member, session.HostName, cluster.StagingPath);
            ExpectedFiles expected = StagedMember.Expect(cluster.StagingPath, cluster.Topology, member);
            IReadOnlyList<CheckedFile> files =
                await session.QueryAsync(MemberFilesChecker.Query(target, expected, DateTimeOffset.UtcNow, isStrict: true), token);
            output.WriteAll(files.Select(file => file.Row));
        },
        cancellationToken);
}
