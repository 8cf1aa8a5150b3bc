using System.Net;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Checks the <c>etcd.external</c> section of a kubeadm configuration file. Needs no API server.</summary>
internal sealed class KubeadmFileCheck(EtcdTopology topology, StagingFolder folder, KubeadmConfigText file, DateTimeOffset now)
{
    private const string CaField = "caFile";
    private const string ClientFields = "certFile, keyFile";
    private const string ClientName = KubeadmCertificates.ApiServerClientName;

    private readonly ObservedExternalEtcd _external = ObservedExternalEtcd.Read(file.Text, file.Source);

    /// <summary>Returns a row if kubeadm would reject the structure of the file's etcd section.</summary>
    public EtcdExternalEndpoint[] CheckStructure()
        => _external.Mistake is { } mistake ? [Row(host: null, "etcd", mistake) with { Source = EtcdExternalSource.KubeadmConfig }] : [];

    /// <summary>Checks the client files that the configuration names on a control plane host.</summary>
    public async Task<IReadOnlyList<EtcdExternalEndpoint>> CheckClientFilesAsync(HostSession session, CancellationToken cancellationToken)
    {
        if (UnsetFields(session.HostName) is { Length: > 0 } unset)
        {
            return unset;
        }

        CertificateFile[] files =
        [
            new(KubeadmCertificates.CaName, _external.CaFile!, null, null),
            new(ClientName, _external.CertFile!, _external.KeyFile, _external.CaFile),
        ];
        ObservedCertificates seen =
            await new HostCertificates(new(now, TimeSpan.Zero), HostCertificates.TemplateFor(session, topology, null))
            .ReadFilesAsync(session, files, cancellationToken);
        string? caProblem = ProblemOf(seen.Rows[0]);
        if (caProblem is null && StagedMember.ReadCa(folder) is { } staged && !staged.Overlaps(new(seen.CaPem, default)))
        {
            caProblem = $"{_external.CaFile} on {session.HostName}: not the CA in the staging folder";
        }

        return [Row(session.HostName, CaField, caProblem), Row(session.HostName, ClientFields, ProblemOf(seen.Rows[1]))];
    }

    /// <summary>Checks the endpoints, and the staged client files that Copy-EtcdClientFiles would copy.</summary>
    public async Task<IReadOnlyList<EtcdExternalEndpoint>> CheckOnWorkstationAsync(CancellationToken cancellationToken)
    {
        EtcdExternalEndpoint template = new() { Topology = topology, Source = EtcdExternalSource.KubeadmConfig, Endpoint = "" };
        List<EtcdExternalEndpoint> rows = [.. _external.Compare(template, await ResolveAsync(cancellationToken))];
        if (UnsetFields(host: null) is { Length: > 0 } unset)
        {
            rows.AddRange(unset);
        }
        else if (folder.Files.Exists(folder.KeyPath(topology.Members[0], ClientName)))
        {
            rows.Add(Row(host: null, ClientFields, StagedProblem()));
        }

        return rows;
    }

    private static string? ProblemOf(EtcdCertificateStatus found)
    {
        // A certificate in a lesser state still works, and Get-EtcdCertificate reports it.
        string[] problems = [.. found.Findings.Where(f => f.State >= EtcdCertificateState.SanMissing).Select(f => f.Text)];
        return problems.Length == 0 ? null : $"{found.Path} on {found.HostName}: {string.Join("; ", problems)}";
    }

    private string? StagedProblem()
    {
        try
        {
            _ = StagedMember.ReadClient(folder.Path, topology, topology.Members[0], now);
            return null;
        }
        catch (EtcdHaException e)
        {
            return e.Message;
        }
    }

    // kubeadm accepts a configuration without client files, but the members require a client certificate.
    private EtcdExternalEndpoint[] UnsetFields(string? host)
    {
        (string Name, string? Path)[] fields =
            [(CaField, _external.CaFile), ("certFile", _external.CertFile), ("keyFile", _external.KeyFile)];
        return
        [
            .. fields.Where(field => field.Path?.StartsWith('/') != true)
                .Select(field => Row(host, field.Name, $"set etcd.external.{field.Name} to an absolute path")),
        ];
    }

    private async Task<ILookup<string, string>> ResolveAsync(CancellationToken cancellationToken)
    {
        List<(string Host, string Address)> found = [];
        foreach (string host in _external.AllEndpoints.Select(ExternalEndpoints.HostOf).OfType<string>().Distinct())
        {
            try
            {
                IPAddress[] addresses = await EtcdEndpoint.ResolveAsync(host, cancellationToken);
                found.AddRange(addresses.Select(address => (host, address.ToString())));
            }
            catch (EtcdConnectionException)
            {
                // The name can still be a member's DNS name. Otherwise, the endpoint is reported as NotMember.
                cancellationToken.ThrowIfCancellationRequested();
            }
        }

        return found.ToLookup(entry => entry.Host, entry => entry.Address);
    }

    private EtcdExternalEndpoint Row(string? host, string fields, string? problem) => new()
    {
        Topology = topology,
        HostName = host,
        Source = EtcdExternalSource.ClientFile,
        Endpoint = fields,
        State = problem is null ? EtcdExternalState.Ok : EtcdExternalState.Invalid,
        Reason = problem,
    };
}
