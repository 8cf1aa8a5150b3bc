using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>The install as one phase of another procedure, such as a restore. Its exact plan depends on the phases before it, so the outer
/// plan lists everything that it may change.</summary>
internal static class InstallPhase
{
    /// <summary>Everything that <see cref="InstallProcedure.OnHosts"/> may change on these members' hosts.</summary>
    /// <param name="effect">What the manifest does to etcd, such as <c>start etcd</c>.</param>
    public static EtcdPhaseChange[] Changes(EtcdTopology topology, IReadOnlyList<EtcdMember> members, string effect) =>
    [
        .. from member in members
           let kubelet = KubeletOptions.Of(topology, member)
           select new EtcdPhaseChange(
               member.Name, $"if they differ, write {kubelet.DropInPath} and {kubelet.ConfigPath}, and restart the kubelet"),
        .. Change.On(
            members, $"if they differ, write {MemberSteps.KubeadmConfigPath} and the certificates in {topology.CertificatesDirectory}"),
        .. Change.On(members.Where(topology.HoldsCaKey), "its host gets the CA's private key (caKeyHost)"),
        .. Change.On(topology.BackupSchedule is null ? [] : members, $"install {BackupUnits.TimerPath}"),
        .. Change.On(members, $"write {MemberSteps.ManifestPath} with {EtcdImage.For(topology)}, and {effect}"),
    ];

    /// <summary>The checks of Test-EtcdHost. They write temporary files and listen on etcd's ports. So they are not a precondition, which
    /// runs without a lock and with -WhatIf, but the first phase.</summary>
    /// <param name="anyData">True if it does not matter whose data the hosts have, because none of it stays.</param>
    public static Phase Preflight(ClusterContext context, PlanRequest request, bool anyData)
        => new("preflight", $"Run the checks of Test-EtcdHost on {string.Join(", ", request.Members)}")
        {
            Verify = request.Members.Count == 0 ? null : token => new ClusterInstaller(context).PassPreflightAsync(request, token, anyData),
        };

    /// <summary>Refuses a host that has another CA, which the install would refuse after earlier phases have changed the cluster.</summary>
    public static Task RequireSameCaAsync(ClusterContext context, PlanRequest request, CancellationToken cancellationToken)
    {
        StagingFolder folder = context.Staging;
        StagedFile ca = new(KubeadmCertificates.CaCertificateFile, folder.Files.Read(folder.CaCertificatePath));
        HostStep[] steps = [.. MemberSteps.RootFiles(request.Topology.CertificatesDirectory, [ca])];
        return context.OnHostsAsync(
            request.Members,
            async (member, session, token)
                => MemberFilesCopier.Decide(request.Target(member, session), steps, await session.ObserveAsync(steps, token)),
            cancellationToken);
    }

    /// <summary>Installs the members and waits until they are healthy. Hosts that fail are reported. The caller holds the locks.</summary>
    public static Task RunAsync(
        ClusterInstaller installer, ClusterContext context, PlanRequest request, CancellationToken cancellationToken)
        => installer.InstallAsync(request, _ => Task.FromResult(true), checkHosts: false, context.Events.Failed, cancellationToken);
}
