namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Compares a control plane's configured etcd endpoints with a topology's members.</summary>
internal static class ExternalEndpoints
{
    /// <param name="row">The template for the results.</param>
    /// <param name="addresses">The IP addresses of each host name in the endpoints, as seen from the control plane host. They match a DNS
    /// name or 127.0.0.1 to a member.</param>
    /// <returns>One result per endpoint, followed by one result for each member that is missing from the endpoints.</returns>
    public static IReadOnlyList<EtcdExternalEndpoint> Compare(
        EtcdExternalEndpoint row, IEnumerable<string> endpoints, ILookup<string, string> addresses)
    {
        EtcdExternalEndpoint[] found = [.. endpoints.Select(e => Evaluate(row with { Endpoint = e }, addresses))];
        return
        [
            .. found,
            .. row.Topology.Members.Except(found.Select(f => f.EndpointMember)).OfType<EtcdMember>().Select(member => row with
            {
                Endpoint = member.ClientUrl(row.Topology), EndpointMember = member, State = EtcdExternalState.Missing,
            }),
        ];
    }

    /// <summary>Evaluates an entry of kubeadm's <c>httpEndpoints</c>, which can use the port in <c>--listen-client-http-urls</c>.</summary>
    public static EtcdExternalEndpoint EvaluateHttp(EtcdExternalEndpoint row, ILookup<string, string> addresses)
    {
        EtcdExternalEndpoint found = Evaluate(row, addresses);
        bool isHttpPort = found.State == EtcdExternalState.WrongPort
            && MemberListener.Of(found.EndpointMember!, row.Topology).Any(l => l.Use == "HTTP" && l.Port == UrlOf(row.Endpoint)!.Port);
        return found with { State = isHttpPort ? EtcdExternalState.Ok : found.State, Reason = "in etcd.external.httpEndpoints" };
    }

    /// <summary>Returns the host in an endpoint URL, or null if the endpoint cannot be parsed.</summary>
    public static string? HostOf(string endpoint) => UrlOf(endpoint)?.IdnHost.Trim('[', ']');

    private static EtcdExternalEndpoint Evaluate(EtcdExternalEndpoint row, ILookup<string, string> addresses)
    {
        if (UrlOf(row.Endpoint) is not { } url)
        {
            return row with { State = EtcdExternalState.NotMember };
        }

        string host = url.IdnHost.Trim('[', ']');
        EtcdMember[] onHost = [.. row.Topology.Members.Where(IsOnHost)];
        EtcdMember? member = onHost.FirstOrDefault(m => m.EffectiveClientPort(row.Topology) == url.Port) ?? onHost.FirstOrDefault();
        EtcdExternalState state = StateOf(url, member, row.Topology);
        bool hasWrongUrl = state is EtcdExternalState.WrongPort or EtcdExternalState.NotHttps;
        return row with { EndpointMember = member, State = state, Reason = hasWrongUrl ? $"use {member!.ClientUrl(row.Topology)}" : null };

        bool IsOnHost(EtcdMember candidate)
        {
            string clientHost = candidate.ClientHost(row.Topology);
            bool isNamed = candidate.IsAt(host) || clientHost == host;
            return isNamed || addresses[host].Contains(candidate.Address) || addresses[host].Contains(clientHost);
        }
    }

    private static EtcdExternalState StateOf(Uri url, EtcdMember? member, EtcdTopology topology)
    {
        if (member is null)
        {
            return EtcdExternalState.NotMember;
        }

        if (url.Scheme != Uri.UriSchemeHttps)
        {
            return EtcdExternalState.NotHttps;
        }

        return url.Port == member.EffectiveClientPort(topology) ? EtcdExternalState.Ok : EtcdExternalState.WrongPort;
    }

    private static Uri? UrlOf(string endpoint)
        => Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url) && MemberUrl.IsValidHost(url.Host.Trim('[', ']')) ? url : null;
}
