using System.Globalization;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The result of a connection from the workstation to a member's client port, on the route that all cmdlets use.</summary>
/// <param name="Failure">Null if the connection succeeded.</param>
/// <param name="From">The SSH host of the tunnel; null for a direct connection.</param>
internal sealed record RouteCheck(EtcdConnectionException? Failure, string? From, bool IsBlocked)
{
    /// <summary>Connects without TLS, because the port may have only the temporary listener.</summary>
    public static async Task<RouteCheck> RunAsync(EtcdRoute route, CheckSubject subject, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(EtcdHealthClient.DefaultCommandTimeout);
        Uri url = new(subject.Member.ClientUrl(subject.Topology));
        await using EtcdPath path = route.To(subject.Topology, subject.Member, url);
        try
        {
            await using Stream stream = await path.Endpoint.OpenAsync((way, token) => way.ConnectAsync(token), limit.Token);
            return new(null, path.From, IsBlocked: false);
        }
        catch (EtcdConnectionException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new(e, path.From, path.IsBlocked);
        }
    }

    /// <param name="isListening">Whether etcd or the temporary listener listened on the port.</param>
    public CheckResult Evaluate(CheckSubject subject, bool isListening)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Route;
        string port = subject.Member.EffectiveClientPort(subject.Topology).ToString(CultureInfo.InvariantCulture);
        CheckResult result = this switch
        {
            { Failure: null, From: null } => CheckResult.Pass(Kind, $"this computer can connect to port {port}"),
            { Failure: null } => CheckResult.Pass(Kind, $"this computer can connect to port {port} through SSH"),
            { Failure.IsRefused: true } when !isListening => CheckResult.Inform(Kind, $"not tested: nothing listens on port {port}"),
            { IsBlocked: true } => CheckResult.Error(
                Kind, $"this computer cannot connect to port {port}, and sshd does not allow a tunnel to it",
                $"EtcdHa must be able to query etcd. On the host, {EtcdRoute.Remedies(port)}."),
            _ => CheckResult.Warn(
                Kind, $"could not find out whether this computer can connect to port {port}: "
                    + Failure.Describe(EtcdHealthClient.DefaultCommandTimeout),
                "Check the load on the host and the network path to it, and run Test-EtcdHost again."),
        };
        return result with { Target = port };
    }
}
