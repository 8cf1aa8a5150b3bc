namespace EtcdHa.Core.Spec.Topology;

/// <summary>Compares the endpoints that a control plane was told of with a topology's members. Pure.</summary>
internal static class ExternalEndpoints
{
    /// <param name="row">What all rows have in common.</param>
    /// <param name="addresses">What names and addresses stand for where they are used, such as a name or 127.0.0.1 on a member's
    /// host.</param>
    /// <returns>A row an endpoint, then one a member that none of them reaches.</returns>
    public static IReadOnlyList<EtcdExternalEndpoint> Compare(
        EtcdExternalEndpoint row, IEnumerable<string> endpoints, ILookup<string, string> addresses)
    {
        EtcdExternalEndpoint[] found = [.. endpoints.Select(e => Evaluate(row with { Endpoint = e }, addresses))];
        return
        [
            .. found,
            .. row.Topology.Members.Except(found.Select(f => f.EndpointOf)).OfType<EtcdMember>().Select(member => row with
            {
                Endpoint = member.ClientUrl(row.Topology), EndpointOf = member, State = EtcdExternalState.Missing,
            }),
        ];
    }

    /// <summary>The host of an endpoint; null where that cannot be told.</summary>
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
            EndpointOf = member,
            State = member is null ? EtcdExternalState.NotMember
                : url.Scheme != Uri.UriSchemeHttps ? EtcdExternalState.NotHttps
                : url.Port != member.EffectiveClientPort(row.Topology) ? EtcdExternalState.WrongPort
                : EtcdExternalState.Ok,
        };
    }

    private static Uri? UrlOf(string endpoint)
        => Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? url) && url.Host.Length > 0 ? url : null;
}
