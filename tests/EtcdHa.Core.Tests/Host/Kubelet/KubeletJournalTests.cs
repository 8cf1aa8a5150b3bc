using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Tests.Host.Kubelet;

public sealed class KubeletJournalTests
{
    private const string Start = "I1127 05:19:51.700000    1234 server.go:520] \"Kubelet version\" kubeletVersion=\"v1.36.3\"\n";
    private const string Warning = "W1127 05:19:51.700000    1234 server.go:1] no node name\n";

    [Fact]
    public void Error_lines_take_precedence_over_info_and_warning_lines()
        => Assert.Equal(
            "\"command failed\" err=\"no runtime\"",
            KubeletJournal.Excerpt("E1127 05:19:51.750000    1234 run.go:74] \"command failed\" err=\"no runtime\"\n" + Start + Warning));

    [Fact]
    public void A_repeated_error_is_shown_once_and_the_newest_comes_last()
        => Assert.Equal("b; a", KubeletJournal.Excerpt(
            "E1127 05:19:51.750000    1 run.go:74] a\nE1127 05:19:52.750000    2 run.go:74] b\nE1127 05:20:01.750000    3 run.go:74] a\n"));

    [Fact]
    public void Lines_that_are_not_in_klog_format_count_as_errors()
        => Assert.Equal("Error: unknown flag: --nonsense", KubeletJournal.Excerpt("Error: unknown flag: --nonsense\n"));

    [Fact]
    public void Without_an_error_the_last_three_lines_are_shown()
        => Assert.Equal("no node name; two; three", KubeletJournal.Excerpt(Start + Warning + "two\nthree\n"));

    [Fact]
    public void Control_characters_do_not_reach_the_terminal()
        => Assert.Equal("a\uFFFD[31mb\uFFFD", KubeletJournal.Excerpt("E1127 05:19:51.750000    1 run.go:74] a\u001b[31mb\u0007\n"));

    [Theory]
    [InlineData("")]
    [InlineData("\n \n")]
    public void An_empty_journal_has_no_excerpt(string journal) => Assert.Equal("", KubeletJournal.Excerpt(journal));

    [Theory]
    [InlineData(
        """E1230 01:02:03.000004 7 pod_workers.go:1301] "Error syncing pod, skipping" """
        + """err="failed to \"StartContainer\"" pod="kube-system/etcd-a" podUID="1" """)]
    [InlineData(
        """E1230 01:02:03.000004 7 pod_workers.go:190] Error syncing pod 1 ("etcd-a_kube-system(1)"), """
        + """skipping: failed to "StartContainer" """)]
    public void The_reason_of_a_pod_error_is_read_from_old_and_new_kubelets(string line)
        => Assert.Equal(["failed to \"StartContainer\""], KubeletJournal.PodErrors(["I1230 01:02:03.000004 7 kubelet.go:1] other", line]));
}
