namespace EtcdHa.Core.Features.Status;

internal sealed record ReportedHost(ReportHost Host, IReadOnlyList<ReportFile> Files, IReadOnlyList<ReportCertificate> Certificates)
{
    public static ReportedHost NotSeen(string? sshTarget, string problem)
        => new(new ReportHost { SshTarget = sshTarget, Problem = problem }, [], []);
}
