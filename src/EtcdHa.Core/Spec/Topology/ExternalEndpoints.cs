namespace EtcdHa.Core.Spec.Topology;

/// <summary>Compares a control plane's configured etcd endpoints with a topology's members.</summary>
internal static class ExternalEndpoints
{
    /// <summary>Finds the topology member behind each etcd endpoint that a control plane host is configured to use.</summary>
    /// <param name="row">An object with the values that all results share. Each result starts as a copy of this object.</param>
    /// <param name="addresses">Maps the host part of each endpoint URL to its IP addresses, as seen from the control plane host. This lets
    /// a DNS name or 127.0.0.1 match a member's address.</param>
    /// <returns>One object per endpoint, followed by one object for each member that no endpoint refers to.</returns>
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
            [.. row.Topology.Members.Where(m => m.DnsName == host || m.Address == host || addresses[host].Contains(m.Address))];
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
