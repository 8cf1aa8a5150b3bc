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

    /// <summary>Returns the host in an endpoint URL, or null if the endpoint cannot be parsed.</summary>
    public static string? HostOf(string endpoint) => UrlOf(endpoint)?.IdnHost.Trim('[', ']');

    private static EtcdExternalEndpoint Evaluate(EtcdExternalEndpoint row, ILookup<string, string> addresses)
    {
        if (UrlOf(row.Endpoint) is not { } url)
        {
            return row with { State = EtcdExternalState.NotMember };
        }

        string host = url.IdnHost.Trim('[', ']');
        EtcdMember[] there =
        [
            .. row.Topology.Members.Where(m => m.DnsName == host || m.Address == host || m.ClientHost(row.Topology) == host
                || addresses[host].Contains(m.Address) || addresses[host].Contains(m.ClientHost(row.Topology))),
        ];
        EtcdMember? member = there.FirstOrDefault(m => m.EffectiveClientPort(row.Topology) == url.Port) ?? there.FirstOrDefault();
        return row with
        {
            EndpointMember = member,
            State = member is null ? EtcdExternalState.NotMember
                : url.Scheme != Uri.UriSchemeHttps ? EtcdExternalState.NotHttps
                : url.Port != member.EffectiveClientPort(row.Topology) ? EtcdExternalState.WrongPort
                : EtcdExternalState.Ok,
        };
    }

    private static Uri? UrlOf(string endpoint)
        => Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url) && url.Host.Length > 0 ? url : null;
}
