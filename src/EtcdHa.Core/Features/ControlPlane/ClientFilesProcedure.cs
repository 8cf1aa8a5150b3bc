using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Copies the etcd CA certificate and the API server's client certificate to control plane hosts, and reports one detail per host.
/// </summary>
/// <param name="member">The member whose apiserver-etcd-client certificate is copied. Each member has its own.</param>
/// <param name="given">The control plane hosts, or null to use the topology's hosts.</param>
/// <param name="directory">The absolute path of the certificates directory on the hosts.</param>
internal sealed class ClientFilesProcedure(ClusterContext context, EtcdMember member, IReadOnlyList<EtcdSshTarget>? given, string directory)
    : Procedure(context)
{
    private readonly object _recording = new();

    /// <summary>Whether to overwrite a host's etcd CA certificate that differs from the staged one.</summary>
    public bool ReplacesCa { get; init; }

    private IReadOnlyList<EtcdSshTarget> Hosts => given ?? Topology.ControlPlaneHosts();

    private bool IsKeyStaged => Context.Staging.Files.Exists(Context.Staging.KeyPath(member, KubeadmCertificates.ApiServerClientName));

    public override Task<ProcedurePlan> PlanAsync(CancellationToken cancellationToken)
    {
        (EtcdSshTarget Host, ResolvedSshTarget Target)[] hosts =
            [.. Hosts.Select(host => (host, Target: Context.Ssh.Targets.Resolve(host, Topology))).DistinctBy(h => h.Target.ToString())];
        return Task.FromResult(new ProcedurePlan($"Copy ca.crt and {member}'s apiserver-etcd-client certificate",
        [
            new("copy-client-files", "Copy the missing or changed etcd client certificate files to the control plane hosts")
            {
                Preconditions = Context.Settings.IsDryRun ? [] : [RequireValidFilesAsync],
                Pending =
                [
                    .. Change.OnHosts(
                        hosts.Select(h => h.Target.ToString()),
                        $"write etcd/ca.crt, apiserver-etcd-client.crt and apiserver-etcd-client.key in {directory}"),
                    .. Change.OnWorkstation("add the control plane hosts to the topology"),
                ],
                Apply = token => CopyAsync(hosts, token),
            },
        ])
        {
            LocksOnDemand = true,
        });
    }

    // After Import-EtcdCluster or Remove-EtcdStaging, the key is not staged, and only the hosts show which certificate they need.
    private Task RequireValidFilesAsync(CancellationToken cancellationToken)
    {
        if (IsKeyStaged || Topology.ClusterId is null)
        {
            _ = StagedMember.ReadClient(Context.StagingPath, Topology, member, Context.Clock.GetUtcNow());
        }

        return Task.CompletedTask;
    }

    private async Task CopyAsync((EtcdSshTarget Host, ResolvedSshTarget Target)[] hosts, CancellationToken cancellationToken)
    {
        var results = new EtcdClientFiles?[hosts.Length];
        ParallelOptions options = new() { MaxDegreeOfParallelism = Context.Settings.ThrottleLimit, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, hosts.Length, options, async (i, token) =>
        {
            (EtcdSshTarget host, ResolvedSshTarget target) = hosts[i];
            await HostWork.TryAsync(
                new(target.ToString(), target.HostName), Context.Events.HostFailed,
                async (_, _) => results[i] = await CopyAsync(host, target, token), token);
        });

        // All results get the same topology, so that the next cmdlet in the pipeline treats them as one cluster.
        EtcdTopology before = Topology;
        Topology = With(Topology, Hosts);
        if (Topology.BackupSchedule?.Copy is not null && Topology != before)
        {
            Context.Events.Warn(
                "The etcd hosts save the topology with each backup that they copy, and their topology lacks this change to the control "
                    + "plane.",
                new FollowUp.ApplyBackupSchedule());
        }

        foreach (EtcdClientFiles files in results.OfType<EtcdClientFiles>())
        {
            Context.Events.Detail(files with { Topology = Topology });
        }
    }

    private async Task<EtcdClientFiles> CopyAsync(EtcdSshTarget host, ResolvedSshTarget target, CancellationToken cancellationToken)
    {
        Context.Events.Verbose($"connecting to {target.ToPath()}");

        // The journal on this host records only the result of this copy, because the connection closes before the cmdlet ends. The result
        // starts as failed, and changes to completed after the last step.
        var run = new HostRun(Context.Run.Identity, Context.Log) { HasFailed = true, Stopping = Context.Run.Stopping };
        await using HostSession session = await HostSession.OpenAsync(Context.Ssh.Connector, target, run, cancellationToken);
        StagedClient client = await new ClientCertificateChoice(Context, session, new() { ReplacesOwn = IsKeyStaged })
            .ChooseAsync(member, CertificateFile.ListForApiServer(directory, manifest: null)[1], cancellationToken);
        EtcdClientFiles files = await ClientFilesCopier.CopyAsync(
            session, Topology, client, directory, ReplacesCa, new ChangeTools(Context.Log), cancellationToken);

        // Record the host at once, so that it is listed even if the command is interrupted later.
        lock (_recording)
        {
            TopologyRecorder.Update(Topology, Context.StagingPath, copy => With(copy, [host]), Context.Events.Warning);
        }

        await session.CleanUpInterruptedRunAsync(cancellationToken);
        run.HasFailed = false;
        return files;
    }

    private EtcdTopology With(EtcdTopology copy, IReadOnlyList<EtcdSshTarget> hosts)
    {
        copy = copy with { ControlPlane = copy.ControlPlane ?? Topology.ControlPlane, ControlPlaneCertificatesDir = directory };

        // Hosts from the cmdlet's parameter replace their entries. Otherwise the entries are kept, because rewriting one would lose the
        // relative paths in its SSH settings.
        return copy.WithControlPlaneHosts(hosts.Where(h => given is not null || copy.FindControlPlaneHost(h) is null));
    }
}
