using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// Files from openssl: a company's root, a subordinate CA for etcd (etcd-ca.crt, etcd-ca.key), both in one file (chain.crt), and an
/// unrelated client certificate from the root.
/// </summary>
internal sealed class CompanyPki
{
    private readonly string _folder;

    /// <param name="folder">The operator's folder.</param>
    /// <param name="existing">A folder that already has the files; null to create them.</param>
    public CompanyPki(string folder, string? existing = null)
    {
        _folder = folder;
        Run(existing is null ? File.ReadAllText(BuiltModule.Root + "/tests/Lab/scripts/company-pki") : $"cp '{existing}'/*.* \"$1\"");
    }

    public string Text(string file) => File.ReadAllText(Path.Combine(_folder, file));

    /// <summary>Copies the chain into the staging folder, without the import that would leave the root out.</summary>
    public void StageChain() => Stage("chain.crt");

    public void StageCa() => Stage("etcd-ca.crt");

    /// <summary>Gives a cluster the chain, as if it had been built with it. etcd reads the file at its next start.</summary>
    public void TrustRoot(IEnumerable<LabHost> hosts)
    {
        foreach (string staged in Directory.GetFiles(Path.Combine(_folder, "etcd-staging"), "ca.crt", SearchOption.AllDirectories))
        {
            File.WriteAllText(staged, Text("chain.crt"));
        }

        foreach (LabHost host in hosts)
        {
            host.Root($"cat > /etc/kubernetes/pki/etcd/ca.crt <<'END'\n{Text("chain.crt").TrimEnd()}\nEND");
        }
    }

    private void Stage(string certificates)
    {
        string pki = Directory.CreateDirectory(Path.Combine(_folder, "etcd-staging/pki/etcd")).FullName;
        File.WriteAllText(Path.Combine(pki, "ca.crt"), Text(certificates));
        File.WriteAllText(Path.Combine(pki, "ca.key"), Text("etcd-ca.key"));
    }

    /// <summary>Signs each staged request with the CA for etcd. Like Windows, it returns a .p7b with the chain.</summary>
    public void SignRequests() => Run("""
        set -eu
        cd "$1"
        rm -rf signed
        mkdir signed
        for request in $(find etcd-staging -name '*.csr'); do
            openssl x509 -req -in "$request" -CA etcd-ca.crt -CAkey etcd-ca.key -days 365 -copy_extensions copy -out leaf.crt
            openssl crl2pkcs7 -nocrl -certfile chain.crt -certfile leaf.crt -out "signed/$(echo "$request" | tr / -).p7b"
        done
        """);

    /// <summary>Creates the requests as a refusal advises, signs them, and imports the certificates as it advises.</summary>
    public void SignAsAdvised(ErrorRecord refusal, Func<string, ScriptResult> succeed)
    {
        string[] advised = CommandsOf(refusal);
        succeed(advised.Single(command => command.StartsWith("New-EtcdCertificateRequest ", StringComparison.Ordinal)));
        SignRequests();
        succeed(advised.Single(command => command.StartsWith("Import-EtcdCertificate ", StringComparison.Ordinal)));
    }

    public static string[] CommandsOf(ErrorRecord error)
        => [.. error.ErrorDetails.RecommendedAction.Split('\n').Where(line => line.StartsWith(' ')).Select(line => line.Trim())];

    /// <summary>Renews the CA for etcd under its name, as a .crt and as a .pfx with the root and the passphrase <c>secret</c>.</summary>
    public void IssueCa(string name, bool hasNewKey) => Run($"""
        set -eu
        cd "$1"
        {(hasNewKey ? "openssl genrsa 2048" : "cat etcd-ca.key")} > {name}.key
        openssl req -x509 -key {name}.key -days 4000 -subj '/CN=Corp etcd CA' -CA root.crt -CAkey root.key -out {name}.crt
        openssl pkcs12 -export -inkey {name}.key -in {name}.crt -certfile root.crt -passout pass:secret -out {name}.pfx
        """);

    /// <summary>Checks whether the client certificate from the root can write to the member on a host.</summary>
    public bool CanLaptopWrite(LabHost host) => host.TryRoot($$"""
        cat > /run/laptop.pem <<'END'
        {{Text("laptop.crt")}}{{Text("root.crt")}}{{Text("laptop.key")}}
        END
        trap 'rm /run/laptop.pem' EXIT
        curl -kfsS --cert /run/laptop.pem -d '{"key":"L3JlZ2lzdHJ5L3g="}' https://{{host.Address}}:2379/v3/kv/put
        """).ExitCode == 0;

    private void Run(string script) => LocalProgram.Run("sh", ["-s", _folder], script, TimeSpan.FromMinutes(1)).RequireSuccess();
}
