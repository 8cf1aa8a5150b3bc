using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>
/// Checks that the certificates on a host match the kubeadm guide and are signed by the staged CA. Reports each one that an installation
/// would replace.
/// </summary>
internal sealed class CertificatesCheck : IHostCheck
{
    public bool AppliesTo(HostKind kind) => kind == HostKind.Dedicated;

    public HostQuery Query(CheckSubject subject) => MemberFilesChecker.Query(subject, subject.Expected, subject.Now);

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        string directory = subject.Topology.CertificatesDir;
        IReadOnlyList<CheckedFile> files = answer.Of(MemberFilesChecker.Query(subject, subject.Expected, subject.Now));
        return CheckFiles(files, directory + "/").Select(r => r with { Target = directory });
    }

    private static IEnumerable<CheckResult> CheckFiles(IReadOnlyList<CheckedFile> files, string directory)
    {
        EtcdFileCheck[] rows = [.. files.Select(f => f.Row)];
        if (!rows.Any(r => r.Sha256 is not null) && rows.All(r => r.IsExpected))
        {
            return [Pass(EtcdHostCheckKind.Certificates, "no certificates are installed yet")];
        }

        if (rows.All(r => r.Passed))
        {
            DateTimeOffset firstExpiry = rows.Min(r => r.NotAfter ?? DateTimeOffset.MaxValue);
            string text =
                FormattableString.Invariant($"all certificates are valid; the first expires on {firstExpiry.UtcDateTime:yyyy-MM-dd}");
            return [Pass(EtcdHostCheckKind.Certificates, text, firstExpiry)];
        }

        return files.SelectMany(f => f.Findings, (file, finding) => (file.Row.Path, Finding: finding))
            .GroupBy(f => f.Finding, f => f.Path.StartsWith(directory, StringComparison.Ordinal) ? f.Path[directory.Length..] : f.Path)
            .Select(group => ToResult(group.Key, $"{group.Key}: {string.Join(", ", group)}"));
    }

    private static CheckResult ToResult(FileFinding finding, string text)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Certificates;
        return finding.Kind switch
        {
            FileFindingKind.Ca => Error(
                Kind, text, "Use the staging folder that this host's cluster was built with. "
                    + "If you no longer need that cluster, move its certificates aside on the host."),
            FileFindingKind.Unexpected => Warn(Kind, text, "If the file is not needed, remove it manually."),
            FileFindingKind.Absent => Warn(Kind, text, "Run Copy-EtcdMemberFiles to copy the file.") with { IsFixedByInstall = true },
            _ => Warn(Kind, text, "Run Copy-EtcdMemberFiles to replace the file.") with { IsFixedByInstall = true },
        };
    }
}
