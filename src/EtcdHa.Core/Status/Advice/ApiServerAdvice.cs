using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;

namespace EtcdHa.Core.Status.Advice;

/// <summary>The steps on one API server's host.</summary>
internal sealed class ApiServerAdvice(StatusFacts facts, ControlPlaneCheck host, ApiServerFacts server)
{
    private ApiServerAnswers Answers => host.Answers!;

    public static Proposal CorrectName(CheckResult name)
        => Proposals.Manual(Effect.ChangesHost, name.Remedy + " An API server sees a change of /etc/hosts only after its next start.");

    public Proposal Start()
    {
        if (server.Processes.Count > 0)
        {
            return Restart();
        }

        return OnHost("End the kubelet's delay between restarts.", ShellSteps.RestartKubelet) with { Effects = Effect.StartsControlPlane };
    }

    public Proposal Restart() => OnHost("Restart the control plane.", KubeadmInstructions.RestartControlPlane);

    public Proposal Redirect()
    {
        string byHand = $"First correct the endpoints. {Runbooks.See(ApiServerEndpointsWrong, "Correct --etcd-servers by hand")}";
        Proposal step = facts.Topology.ManagedBy == EtcdManager.EtcdHa
            ? facts.Commands.OnControlPlane(host, facts.Commands.UpdateApiServers().With("AllowOtherCluster", true))
            : OnHost(byHand, ShellSteps.RestartKubelet);
        bool hasOtherEtcd = Answers.Works == true || Answers.Endpoints.Any(endpoint => endpoint.IsOfCluster == false);
        if (hasOtherEtcd)
        {
            step = step.Discarding(
                $"access to all objects that only the etcd at {ApiServerVerdict.EndpointsOf(host)} has",
                Questions.KubernetesNeedsThisData.About(facts.PresentData));
        }

        return Proposals.IfControlPlane(host, step with { Effects = Effect.StartsControlPlane });
    }

    public Proposal RenewCertificates()
        => OnHost("Renew all of kubeadm's certificates, and restart the control plane.", KubeadmInstructions.RenewAll);

    public Proposal ReadLog()
    {
        CommandLine[] commands = ShellSteps.Sudo(
            Effect.Reads, ShellSteps.Shell("tail -n 20 /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log || :"),
            "journalctl -u kubelet -n 20 --no-pager");
        return OnHost("Read the logs of the API server and the kubelet.", commands).As(EtcdActionKind.Inspect)
            .If(Questions.ApiServerStaysDown);
    }

    public Proposal OnHost(Message description, params IEnumerable<CommandLine> commands)
        => Proposals.Shell(description, [host], commands);
}
