namespace EtcdHa.Core.Tests.Cluster.History;

/// <summary>
/// A member of the cluster with the ID c takes a backup, and two backups are kept. The timer's script and the workstation must agree on
/// its timeline, and on the backups that they delete.
/// </summary>
/// <param name="Records">The host's records.</param>
/// <param name="Backups">The earlier backups, oldest first.</param>
/// <param name="Member">The member's data, without a timeline.</param>
/// <param name="Deleted">The revisions of the earlier backups that are deleted.</param>
/// <param name="Timeline">The timeline that the member is on.</param>
internal sealed record TimelineCase(string[] Records, string[] Backups, string Member, string Timeline, long[] Deleted);

/// <summary>Data, written as "REVISION [TIMELINE] [no-key] [no-leader]".</summary>
internal sealed record TimelinePoint(long Revision, string Timeline, bool HasKey, bool HasLeader)
{
    public string ClusterId => Timeline.Split(',')[^1].Split('.', ':')[0];

    public static TimelinePoint Parse(string text)
    {
        string[] words = text.Split(' ');
        string timeline = words.Skip(1).FirstOrDefault(word => !word.StartsWith("no-", StringComparison.Ordinal)) ?? "c";
        return new(long.Parse(words[0], provider: null), timeline, !words.Contains("no-key"), !words.Contains("no-leader"));
    }
}

internal static class TimelineCases
{
    private const string Broken = "c,c.1:break:90";
    private const string Kept = "c,c.1:kept:90";
    private const string Restored = "b,c:restore:40";

    public static Dictionary<string, TimelineCase> All { get; } = new()
    {
        ["nothing has happened"] = new(["30"], ["10", "20", "30"], "50", "c", [10, 20]),
        ["the key has not been written yet"] = new(["0 no-key"], ["10 no-key", "20 no-key"], "50 no-key", "c", [10]),
        ["an empty bootstrap"] = new(["90"], ["80", "90"], "1 no-key", Broken, []),
        ["an empty bootstrap whose revision has overtaken"] = new(["90"], ["80", "90"], "500 no-key", Broken, []),
        ["a deleted UID key"] = new(["90"], ["80", "90"], "91 no-key", Broken, []),
        ["a host that has lost its record too"] = new(["0 no-key"], ["80", "90"], "500 no-key", Broken, []),
        ["a rollback by hand without a bump"] = new(["90"], ["80", "90"], "50", Broken, []),
        ["a rollback by hand with a bump"] = new(["90"], ["80", "90"], "1000000050", "c,c.1:restore:0", []),
        ["backups go on after a rollback with a bump"]
            = new(["1000000050 c,c.1:restore:0"], ["80", "90", "1000000050 c,c.1:restore:0"], "1000000060", "c,c.1:restore:0", []),
        ["a restore by EtcdHa has bumped the revision"] = new(["90 b", $"0 {Restored} no-key"], [], "1000000050", Restored, []),
        ["a rollback by hand that has caught up"] = new([$"50 {Broken}"], ["80", "90", $"50 {Broken}"], "500", Broken, []),
        ["backups go on after a break"]
            = new([$"200 {Broken} no-key"], ["80", "90", $"100 {Broken} no-key", $"200 {Broken} no-key"], "300 no-key", Broken, [100]),
        ["the old data directory is put back"] = new([$"5 {Broken} no-key"], ["80", "90", $"5 {Broken} no-key"], "95", "c", [80]),
        ["a second rollback by hand, with a bump"]
            = new([$"50 {Broken}"], ["90", $"50 {Broken}"], "1000000090", "c,c.2:restore:0", []),
        ["a wipe after an unanswered rollback"] = new([$"500 {Broken}"], ["90", $"500 {Broken}"], "900 no-key", "c,c.2:break:90", []),
        ["the present data was kept"] = new([$"60 {Kept}"], ["80", "90", $"50 {Broken}", $"55 {Broken}"], "70", Kept, [50]),
        ["a wipe after the present data was kept"] = new([$"60 {Kept}"], ["90", $"55 {Broken}"], "1 no-key", $"{Kept},c.2:break:60", []),
        ["a node that is wiped again and again"] = new(
            ["6 c,c.5:break:90 no-key"],
            [
                "80", "90", "9 c,c.1:break:90 no-key", "40 c,c.2:break:90 no-key", "7 c,c.3:break:90 no-key", "8 c,c.4:break:90 no-key",
                "6 c,c.5:break:90 no-key",
            ],
            "1 no-key", "c,c.6:break:90", [6, 7]),
        ["a member without a leader lags behind"] = new(["90"], ["80", "90"], "50 no-leader", "c", []),
        ["backups without a leader displace no others"] =
            new(["90"], ["80", "90", "95 no-leader", "96 no-leader"], "97 no-leader", "c", [95]),
        ["the leader is back"] = new(["90"], ["80", "90", "85 no-leader"], "99", "c", [80, 85]),
        ["a member without a leader has lost the key"] = new(["90"], ["80", "90"], "500 no-key no-leader", Broken, []),
        ["a restored cluster waits for its key"] = new(["90 b", $"0 {Restored} no-key"], [], "900 no-key", Restored, []),
        ["a restored cluster starts empty before it has its key"]
            = new(["90 b", $"0 {Restored} no-key"], [], "1 no-key", $"{Restored},c.1:break:40", []),
        ["a restore could not raise the revision"] = new(["90 b", $"41 {Restored}"], [], "42", Restored, []),
        ["a restore was abandoned"] = new(["90", "0 c,d:restore:40 no-key"], [], "95", "c", []),
        ["the data is from before a restore"] = new(["90", "9000 c,d:restore:40"], ["90"], "95", "c,d:restore:40,c.1:break:9000", []),
        ["the data is from before a restore that could not raise the revision"]
            = new(["90", "45 c,d:restore:40"], [], "95", "c,d:restore:40,c.1:break:45", []),
        ["a restore by hand with a new ID and a bump"] = new(["90 b"], [], "1000000050", "b,c:restore:0", []),
        ["a restore by hand with a new ID and no bump"] = new(["90 b"], [], "50", "b,c.1:break:90", []),
    };

    public static TheoryData<string> Names => [.. All.Keys];
}
