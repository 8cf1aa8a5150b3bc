using static EtcdHa.Core.Features.Status.Html.Elements;

namespace EtcdHa.Core.Features.Status.Html;

internal static class FilesSection
{
    private static readonly string[] Heads = ["Path or unit", "Owner", "Mode", "SHA-256", "State"];

    public static Markup Write(ClusterReport report) => report.Files.Count == 0
        ? Section("files", "Files", Note("No files were inspected."))
        : Section("files", "Files", [.. report.Files.GroupBy(f => f.Member).Select(Member)]);

    private static Markup Member(IGrouping<string, ReportFile> files) => NamedTable("files", files.Key, Heads, Body(files.Select(File)));

    private static Markup File(ReportFile file) => Row(
        Code(file.Path),
        Text(file.Owner),
        Text(file.Mode),
        Hash(file.Sha256),
        file.Right ? State(Tone.Good, "valid") : Lines(State(Tone.Bad, "invalid"), Small(string.Join("; ", file.Findings))));
}
