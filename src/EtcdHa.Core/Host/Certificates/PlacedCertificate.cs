using System.Globalization;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Certificates;

/// <summary>A certificate file on a host or in the staging folder.</summary>
/// <param name="Pem">The PEM certificates in the file. Any other content of the file, such as a private key, is left out.</param>
/// <param name="WrittenAt">The file's modification time.</param>
internal sealed record PlacedCertificate(string Pem, DateTimeOffset WrittenAt)
{
    // The safety rules and the diagnosis read each certificate many times, so each text is parsed only once.
    private static readonly ConditionalWeakTable<string, IReadOnlyList<CertificateDocument?>> Parsed = [];

    /// <summary>All certificates in the PEM file, with null in place of a damaged one.</summary>
    public IReadOnlyList<CertificateDocument?> Documents => Parsed.GetValue(Pem, CertificateDocument.ReadAll);

    /// <summary>The first certificate in the file; null if it cannot be parsed.</summary>
    public CertificateDocument? Document => Documents is [var first, ..] ? first : null;

    public IEnumerable<string> Fingerprints => Documents.OfType<CertificateDocument>().Select(c => c.Sha256);

    /// <summary>
    /// Returns the query that reads a certificate file on a host, also behind a symbolic link. The result is null if there is no such file.
    /// The owner and the mode of the path are in <see cref="HostAnswer.State"/>.
    /// </summary>
    public static HostQuery<PlacedCertificate?> Query(string path)
    {
        var file = new FileRead(FileReadKind.Certificates, path);
        string script = $"""
            path={PosixShell.Quote(path)}
            if [ -L "$path" ] && [ -f "$path" ]; then stat -L -c 'link-target|%Y|%n' -- "$path"; fi
            """.ReplaceLineEndings("\n");
        return new(script, Read) { Files = [file], Items = [new PendingFileItem(path, "", 0)] };

        PlacedCertificate? Read(HostAnswer answer)
        {
            string? target = answer.Rows("link-target", 2).FirstOrDefault(row => row[1] == path)?[0];
            long seconds = long.TryParse(target, CultureInfo.InvariantCulture, out long time) ? time : answer.State.Paths[path].ModifiedAt;
            return answer.Files[file] is { } pem ? new(pem, DateTimeOffset.FromUnixTimeSeconds(seconds)) : null;
        }
    }

    /// <summary>
    /// Maps each name to its certificate, and leaves out missing files. A name is a relative path without .crt, such as <c>etcd/peer</c>.
    /// </summary>
    public static HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> Query(string directory, IEnumerable<string> names)
        => Query(names, file => UnixPath.Join(directory, file));

    /// <inheritdoc cref="Query(string, IEnumerable{string})"/>
    /// <param name="pathOf">Returns the path on the host for a name with the .crt extension.</param>
    public static HostQuery<IReadOnlyDictionary<string, PlacedCertificate>> Query(IEnumerable<string> names, Func<string, string> pathOf)
    {
        Dictionary<string, HostQuery<PlacedCertificate?>> files = names.ToDictionary(name => name, name => Query(pathOf(name + ".crt")));
        return new("", Read) { Needs = [.. files.Values] };

        Dictionary<string, PlacedCertificate> Read(HostAnswer answer) => files
            .Select(file => (Name: file.Key, Found: answer.Of(file.Value)))
            .Where(file => file.Found is not null)
            .ToDictionary(file => file.Name, file => file.Found!);
    }

    public bool Overlaps(PlacedCertificate other) => Fingerprints.Intersect(other.Fingerprints).Any();

    /// <summary>Whether this certificate from a host is valid and newer than the staged one.</summary>
    /// <param name="ca">The host's CA file.</param>
    public bool Supersedes(PlacedCertificate staged, PlacedCertificate ca, EtcdTopology topology, DateTimeOffset now)
    {
        if (Document is not { } own || staged.Document is not { } other)
        {
            return false;
        }

        bool isReissue = own.Sha256 != other.Sha256 && own.CommonName == other.CommonName;
        if (!isReissue || own.NotAfter < now || CertificateChain.Verify(Documents, ca.Documents, now).Ca is null)
        {
            return false;
        }

        // Otherwise, a renewal could not replace a certificate that current etcd rejects.
        if (IsRejected(this) && !IsRejected(staged))
        {
            return false;
        }

        bool hasStartOfCa = KubeadmCertificateRules.Of(topology).LeafBackdating is null
            && ca.Documents.Any(issuer => issuer?.NotBefore == other.NotBefore);
        if (own.NotBefore != other.NotBefore && !hasStartOfCa)
        {
            return own.NotBefore > other.NotBefore;
        }

        // notBefore does not say when the staged certificate was issued, because kubeadm before 1.31 copies it from the CA. Use the earlier
        // of two estimates: the file's time is too late if the folder was copied, and notAfter minus the validity is too late if the
        // validity was shortened since.
        DateTimeOffset issued = new[] { staged.WrittenAt, other.NotAfter - topology.CertificateValidityPeriod }.Min();
        return own.NotBefore >= other.NotBefore && WrittenAt > issued;

        static bool IsRejected(PlacedCertificate file) => GoCertificateRules.Problems(file.Documents, isCaFile: false).Count > 0;
    }
}
