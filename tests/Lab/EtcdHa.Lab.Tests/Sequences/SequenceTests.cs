using System.Globalization;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>Random sequences of commands and faults. This folder's README.md describes the scripts and the environment variables.</summary>
[Collection<OwnCluster>]
public sealed class SequenceTests(OwnClusters clusters)
{
    [LabTheory]
    [Integration]
    [InlineData(1)]
    [InlineData(2)]
    public void A_fixed_seed_breaks_no_rule(ulong seed)
    {
        // Shrinking could exceed the time limit of CI.
        SequenceCheck check = NewCheck(replays: 0);
        check.Run(seed, steps: 8);
        check.Finish();
    }

    // Shortened from seed 1010. The clients write as soon as the resumed restore has started the members.
    [LabFact]
    public void A_restore_that_was_killed_before_it_started_the_members_is_finished_without_an_error()
        => Replay("cluster 3 3.5.30 no-ca-key; reinstall 1,2; restore-member 0 kill=9.0; recover");

    // Shortened from seed 3002.
    [LabFact]
    public void A_host_that_missed_a_restore_and_returns_with_its_old_member_is_repaired()
        => Replay("cluster 3 3.5.30 ca-key; cut 1; wipe 0; restore-member 2; recover");

    // Shortened from seed 5015.
    [LabFact]
    public void A_survivor_without_a_quorum_is_restored_although_another_cluster_has_reused_a_host()
        => Replay("cluster 3 3.5.30 ca-key; reuse 2; cut 0; reinstall 1; recover");

    // Shortened from seeds 773267008 and 773267016.
    [LabFact]
    public void A_cluster_that_loses_all_data_after_a_rehearsal_is_restored_from_its_own_backup()
        => Replay("cluster 3 3.5.16 ca-key stacked; wipe 2,0; recover; rehearsal; wipe 1,0,2; recover");

    // Shortened from seeds 2007 and 2009.
    [LabTheory]
    [InlineData("cluster 3 3.5.30 ca-key; remove 0; reuse 0; recover")]
    [InlineData("cluster 1 3.5.30 no-ca-key; reuse 0; recover")]
    public void A_cluster_that_lost_half_of_its_hosts_is_restored_on_new_hosts(string script) => Replay(script);

    [LabFact]
    public void A_stacked_cluster_is_recovered_with_the_advised_cmdlets_and_shell_commands() => Replay(
        "cluster 3 3.5.30 no-ca-key stacked; renew 0; stop-kubelet 1; recover; wipe 2; recover; rollback kill=7.0; recover; "
        + "wipe 0,1; recover");

    [LabFact]
    public void A_first_node_that_starts_empty_beside_the_others_is_repaired_after_an_import_from_that_node()
        => Replay("cluster 3 3.5.30 no-ca-key stacked; wipe 0; import 0; recover");

    [LabFact]
    public void An_import_that_cannot_reach_the_other_nodes_is_repeated_from_one_of_them()
        => Replay("cluster 3 3.5.30 no-ca-key stacked; split 0; wipe 0; cut 1,2; import 0; recover");

    [LabFact]
    public void The_backup_of_a_rehearsal_is_neither_advised_nor_chosen_from_the_folder()
        => Replay("cluster 1 3.5.30 ca-key; rehearsal; prune; recover; rollback-to-best; wipe 0; recover");

    // Shortened from seed 63005.
    [LabFact]
    public void A_cluster_that_is_imported_after_all_members_have_lost_their_data_is_restored()
        => Replay("cluster 1 3.5.30 no-ca-key; wipe 0; import 0; recover");

    // Shortened from seed 565680804.
    [LabFact]
    public void A_stacked_cluster_that_is_imported_from_its_first_node_after_all_nodes_were_wiped_is_restored()
        => Replay("cluster 3 3.5.30 no-ca-key stacked; wipe 0,2,1; import 0; advice 0; recover");

    // Shortened from seed 939733985.
    [LabFact]
    public void A_restore_that_finds_etcd_on_a_replaced_host_succeeds_after_the_printed_stop()
        => Replay("cluster 3 3.5.16 no-ca-key; cut 0; replace 0; reinstall 0,1,2; recover");

    // Shortened from seeds 924881582 and 924881587. The empty members start a cluster with the member list in their flags.
    [LabFact]
    public void A_cluster_that_starts_empty_with_the_address_of_a_replaced_host_is_rolled_back()
        => Replay("cluster 3 3.5.30 ca-key guide; reinstall 1; replace 1; recover; backup; wipe 1,0,2; recover");

    // Without variables the seeds are always the same, so that a failure in CI is caused by the commit and not by the choice of seeds.
    [LabFact]
    public void A_series_of_seeds_breaks_no_rule()
    {
        SequenceCheck check = NewCheck();
        int? minutes = Number("MINUTES");
        IEnumerable<int> seeds = Variable("SEEDS")?.Split(',').Select(Parse) ?? (minutes is null
            ? [100]
            : Enumerable.Range(Random.Shared.Next(1_000_000_000), 100_000));
        foreach (int seed in seeds.TakeWhile(_ => minutes is null || check.Seconds < minutes * 60))
        {
            check.Run((ulong)seed, Number("STEPS") ?? 15, IsStacked(seed));
        }

        check.Finish();
    }

    [LabFact]
    public void A_given_script_breaks_no_rule()
    {
        string? given = Variable("SCRIPT");
        Assert.SkipWhen(given is null, "needs a script, or the path of a file with scripts, in ETCDHA_SEQUENCE_SCRIPT");
        SequenceCheck check = NewCheck();
        string text = File.Exists(given) ? File.ReadAllText(given) : given!;
        string[] scripts = text.Split("\n\n", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        foreach ((int index, string script) in scripts.Index())
        {
            check.Run($"script {index + 1}", Script.Parse(script));
        }

        check.Finish();
    }

    // The low seeds keep their scripts, because tests and documents refer to them.
    private static bool IsStacked(int seed) => Variable("SHAPE") switch
    {
        null => seed > 10_000 && seed % 4 == 0,
        "stacked" => true,
        "external" => false,
        string other => throw new FormatException($"ETCDHA_SEQUENCE_SHAPE must be stacked or external, not {other}."),
    };

    private static string? Variable(string name) => Environment.GetEnvironmentVariable("ETCDHA_SEQUENCE_" + name);

    private static int? Number(string name) => Variable(name) is { } text ? Parse(text) : null;

    private static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private void Replay(string script)
    {
        SequenceCheck check = NewCheck(replays: 0);
        check.Run("script", Script.Parse(script));
        check.Finish();
    }

    private SequenceCheck NewCheck(int replays = 8)
    {
        // Skips the test if the lab has fewer hosts.
        LabEnvironment.Hosts(5);
        return new(clusters, Number("REPLAYS") ?? replays, isVerbose: Variable("VERBOSE") == "1");
    }
}
