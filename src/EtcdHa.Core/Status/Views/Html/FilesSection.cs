using EtcdHa.Core.Status.Facts;
using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

internal static class FilesSection
{
    private static readonly string[] Heads = ["Path or unit", "Owner", "Mode", "SHA-256", "State"];

    public static Markup Write(StatusFacts facts) => facts.Hosts.All(host => host.FileChecks.Count == 0)
        ? Section("files", "Files", Note("No files were inspected."))
        : Section("files", "Files", [.. facts.Hosts.Select(Host)]);

    private static Markup Host(ExaminedHost host) => NamedTable("files", host.Member.Name, Heads, Body(host.FileChecks.Select(File)));

    private static Markup File(EtcdFileCheck file) => Row(
        Code(file.Path),
        Text(file.Owner),
        Text(file.Mode),
        Hash(file.Sha256),
        file.Passed ? State(Tone.Good, "valid") : Lines(State(Tone.Bad, "invalid"), Small(string.Join("; ", file.Findings))));
}
