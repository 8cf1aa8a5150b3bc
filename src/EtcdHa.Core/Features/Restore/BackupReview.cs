using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Features.Restore;

/// <summary>What the operator must see before a restore uses a <see cref="BackupTopology"/> or the CA file of a backup.</summary>
internal static class BackupReview
{
    /// <summary>Returns the hosts that only the backup names. A restore also visits the old hosts of the members that it moves.</summary>
    /// <param name="restored">The topology of the restored cluster.</param>
    /// <param name="named">The host names and addresses on the command line.</param>
    public static string[] UnnamedHosts(RestoreRequest request, EtcdTopology restored, IEnumerable<string> named)
    {
        if (!request.IsNewFileFromBackup)
        {
            return [];
        }

        // A lost host is not a trusted one, so it is excused only if the restored cluster does not use it.
        IEnumerable<string> lost =
            request.NewFile!.Members.Select(m => Canonical(m.Address)).Intersect(request.LostMembers.Select(Canonical));
        IEnumerable<string> old = RestoreTopology.HostsOf(request.NewFile).Select(Canonical).Except(lost);
        return [.. old.Concat(RestoreTopology.HostsOf(restored).Select(Canonical)).Except(named.Select(Canonical))];
    }

    /// <summary>Returns one line for each member and each control plane host, with its SSH user and port.</summary>
    public static string Hosts(EtcdTopology saved)
    {
        IEnumerable<string> members =
            saved.Members.Select(m => $"  {m} at {m.Address}: {Login(m.Ssh ?? new(m.Address, port: null, userName: null))}");
        return string.Join('\n', members.Concat(saved.ControlPlaneHosts().Select(host => $"  control plane: {Login(host)}")));

        // The host comes first, because a user name can look like user@host.
        string Login(EtcdSshTarget own)
        {
            EtcdSshTarget host = new(own.Host, own.Port ?? saved.Ssh.Port, userName: null);
            return (own.User ?? saved.Ssh.User) is { } user ? $"SSH to {host} as {user}" : $"SSH to {host}";
        }
    }

    /// <summary>Returns the notes of a plan about everything that the restore takes from the files beside the snapshot.</summary>
    public static IEnumerable<string> Notes(RestoreRequest request, RestoreCa ca)
    {
        if (request.IsNewFileFromBackup)
        {
            yield return Settings(request.NewFile!);
        }

        foreach (string further in ca.FurtherCas)
        {
            yield return $"From the backup: etcd will also trust the CA {further}. Every client certificate of that CA has full access.";
        }
    }

    /// <summary>Returns the lines of the topology file, which has every value that differs from its default.</summary>
    /// <remarks>No line is cut, and only a whole value is redacted, because the rest of a line could hide a command.</remarks>
    public static string Settings(EtcdTopology saved)
    {
        HashSet<string> hidden = UnusedSecrets(saved);
        EtcdTopology shown = saved with
        {
            ExtraArgs = Redacted(saved.ExtraArgs),
            ExtraEnvs = Redacted(saved.ExtraEnvs, hidden),
            Members =
                [.. saved.Members.Select(m => m with { ExtraArgs = Redacted(m.ExtraArgs), ExtraEnvs = Redacted(m.ExtraEnvs, hidden) })],
        };
        if (saved.BackupSchedule is { Copy: { EncryptionCertificate: { } pem } copy } schedule)
        {
            string recipient = Describe(CertificateDocument.TryRead(pem, out _));
            shown = shown with { BackupSchedule = schedule with { Copy = copy with { EncryptionCertificate = recipient } } };
        }

        IEnumerable<string> lines = TopologyFile.Write(shown).TrimEnd('\n').Split('\n').SkipWhile(IsHeader);
        return "From the backup: these settings differ from a default topology. Whoever can write the backup storage can change them.\n"
            + string.Join('\n', lines.Select(line => "  | " + TerminalText.Sanitize(line)));

        static bool IsHeader(string line)
            => line.StartsWith('#') || line is $"apiVersion: {TopologyFile.ApiVersion}" or $"kind: {TopologyFile.Kind}";
    }

    public static string Describe(CertificateDocument? certificate)
        => certificate is null ? "(unreadable)" : $"{TerminalText.Line($"{certificate.Subject}")} (SHA-256 {certificate.Sha256})";

    private static string Canonical(string host) => IpLiteral.Canonical(host.ToLowerInvariant());

    // The backup chooses the names, so a word such as "token" must not hide a value. This is etcd's only flag with a secret.
    private static EtcdNameValue[] Redacted(IEnumerable<EtcdNameValue> arguments)
        => [.. arguments.Select(a => a.Name == "discovery-password" ? new EtcdNameValue(a.Name, Redaction.Mark) : a)];

    private static EtcdEnvironmentVariable[] Redacted(IEnumerable<EtcdEnvironmentVariable> variables, HashSet<string> hidden)
        => [.. variables.Select(v => hidden.Contains(v.Name) ? v with { Value = Redaction.Mark } : v)];

    // Returns the names of the secret variables that cannot change what etcd does.
    private static HashSet<string> UnusedSecrets(EtcdTopology saved)
    {
        // A patch can copy a value by its position, or spell a reference with escapes.
        IEnumerable<EtcdPatch> patches = saved.Patches.Concat(saved.Members.SelectMany(m => m.Patches));
        if (patches.Any(patch => patch.Type == EtcdPatchType.Json || patch.Patch.AsSpan().ContainsAny('$', '\\')))
        {
            return [];
        }

        string settings = TopologyFile.Write(saved);
        return [.. saved.ExtraEnvs.Concat(saved.Members.SelectMany(m => m.ExtraEnvs)).Select(v => v.Name).Where(IsUnusedSecret)];

        bool IsUnusedSecret(string name)
        {
            bool isPlain = name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_');
            bool isReadByEtcd = name.StartsWith("ETCD", StringComparison.Ordinal) && name != "ETCD_DISCOVERY_PASSWORD";
            bool isReferredTo = settings.Contains($"$({name})", StringComparison.Ordinal);
            return Redaction.IsSecretName(name) && isPlain && !isReadByEtcd && !isReferredTo;
        }
    }
}
