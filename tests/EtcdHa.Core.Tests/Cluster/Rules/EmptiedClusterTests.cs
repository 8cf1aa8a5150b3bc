using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Status.Facts;
using EtcdHa.Core.Status.Views;
using EtcdHa.Core.Tests.Status.Diagnosis;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Cluster.Rules;

public sealed class EmptiedClusterTests
{
    private static readonly DateTimeOffset Created = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    internal static StatusFacts Emptied => With(Created, Created.AddDays(-30));

    internal static StatusFacts Unlisted => With(Created);

    [Fact]
    public void An_emptied_cluster_may_have_lost_data_and_the_operator_can_keep_it()
    {
        EtcdFinding finding = Assert.Single(ClusterStatus.Of(Emptied).Findings, one => one.Id == EtcdFindingId.ClusterDataLost);

        Wording.Mentions(Emptied.EmptiedEvidence!, "2023-11-14 22:13:20Z", "2023-10-15 22:13:20Z", "cp0");
        Assert.Contains(finding.Actions, action => action.Kind == EtcdActionKind.KeepData);
        Assert.Null(new KeepDataRequest(Emptied.Topology.Members, [], []).Refusal(Emptied));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task One_emptied_member_is_no_emptied_cluster_while_another_has_the_data(bool hasOtherTheData, bool isEmptied)
    {
        KubernetesUse emptied = Emptied.Kubernetes.OrNull!;
        IReadOnlyList<EtcdMember> members = Emptied.Topology.Members;
        KubernetesUse other = hasOtherTheData ? emptied with { WithoutKubeadmSince = null } : emptied;

        KubernetesUse use = await emptied.ConfirmAsync(members.Skip(1), member => Task.FromResult(member == members[2] ? other : null));

        Assert.Equal(isEmptied, (Emptied with { Kubernetes = use }).IsEmptied);
    }

    [Fact]
    public void While_the_members_disagree_their_keys_are_counted_and_no_role_binding_is_created()
    {
        StatusFacts facts = Casebook.Cases["kubernetes: the administrator has no permissions"]() with
        {
            Comparison = Casebook.Cases["data: no majority"]().Comparison,
        };

        Assert.True(facts.IsDataInQuestion);
        Assert.DoesNotContain(
            ClusterStatus.Of(facts).NextSteps, step => step.Description.Contains("role binding", StringComparison.Ordinal));
    }

    [Fact]
    public void The_node_that_was_set_up_first_counts()
        => Assert.True(With(Created, Created.AddHours(1), null, Created.AddHours(-1)).IsEmptied);

    [Fact]
    public void A_cluster_with_its_kubeadm_config_is_not_emptied() => Assert.False(With(null, Created.AddDays(-1)).IsEmptied);

    [Fact]
    public void A_deleted_kubeadm_config_is_no_sign_of_emptied_data() => Assert.False(With(Created, Created.AddSeconds(5)).IsEmptied);

    [Theory]
    [InlineData("", false, true)]
    [InlineData("kubeadm:kubelet-bootstrap", true, true)]
    [InlineData("kubeadm:kubelet-bootstrap", false, false)] // Before kubeadm 1.29, admin.conf needs no binding.
    [InlineData(KubernetesUse.AdminBinding, true, false)]
    public void Missing_role_bindings_show_the_loss_although_the_old_namespace_is_left(string binding, bool isForbidden, bool isEmptied)
    {
        StatusFacts facts = With(Created, Created.AddSeconds(5));
        ApiServerAnswers answers = new([]) { IsForbidden = isForbidden };
        facts = facts with
        {
            Kubernetes = facts.Kubernetes.OrNull! with { KubeadmBindings = binding.Length == 0 ? [] : [binding] },
            ControlPlane = [facts.ControlPlane[0] with { Answers = answers }],
        };

        Assert.Equal(isEmptied, facts.IsEmptied);
    }

    [Fact]
    public void A_deleted_admin_binding_is_created_again_only_after_the_operator_has_kept_the_data()
    {
        StatusFacts kept = Casebook.Cases["kubernetes: the administrator has no permissions"]();
        kept = kept with { ControlPlane = [kept.ControlPlane[0] with { SetUpAt = Created.AddSeconds(5) }] };
        StatusFacts open = kept with
        {
            Kubernetes = kept.Kubernetes.OrNull! with { WithoutKubeadmSince = Created, KubeadmBindings = ["kubeadm:kubelet-bootstrap"] },
        };

        Assert.Contains(ClusterStatus.Of(open).NextSteps, step => step.Kind == EtcdActionKind.KeepData);
        Assert.DoesNotContain(ClusterStatus.Of(open).NextSteps, CreatesBinding);
        Assert.Contains(ClusterStatus.Of(kept).NextSteps, CreatesBinding);

        static bool CreatesBinding(EtcdAction step) => step.Description.Contains("role binding", StringComparison.Ordinal);
    }

    [Fact]
    public void Without_kubeadm_config_an_unlisted_control_plane_is_a_problem_whose_step_lists_it()
    {
        EtcdClusterStatus status = ClusterStatus.Of(Unlisted);

        Assert.NotEqual(EtcdClusterState.Ok, status.State);
        Assert.Contains("AddControlPlane", status.NextSteps[0].Parameters.Keys);
    }

    [Fact]
    public void After_a_break_etcd_is_stopped_first_although_no_control_plane_is_listed()
    {
        StatusFacts facts = Casebook.Stacked(ModelHost.Healthy with { Trouble = Trouble.StartedEmpty });

        EtcdAction first = ClusterStatus.Of(facts with { Kubernetes = Unlisted.Kubernetes }).NextSteps[0];

        Assert.Equal((EtcdActionKind.Stop, EtcdActionCondition.EarlierDataIsWanted), (first.Kind, first.Condition));
    }

    [Fact]
    public void A_node_without_a_finished_set_up_is_no_sign_of_emptied_data() => Assert.False(With(Created, [null]).IsEmptied);

    [Fact]
    public void The_set_up_of_a_node_that_uses_another_etcd_does_not_count()
    {
        ApiServerAnswers answers = new([new("https://other:2379", null) { IsOfCluster = false }]);

        Assert.False((Emptied with { ControlPlane = [Emptied.ControlPlane[0] with { Answers = answers }] }).IsEmptied);
    }

    [Fact]
    public void The_creation_time_is_read_from_protobuf_and_JSON_but_not_from_an_encrypted_value()
    {
        ByteString protobuf = ByteString.CopyFrom(Convert.FromHexString("6b387300" + "120a" + "0a08" + "4206" + "0880e2cfaa06"));
        ByteString json = ByteString.CopyFromUtf8("""{"metadata":{"creationTimestamp":"2023-11-14T22:13:20Z"}}""");

        Assert.Equal(Created, KubernetesUse.CreationTimeIn(protobuf));
        Assert.Equal(Created, KubernetesUse.CreationTimeIn(json));
        Assert.Null(KubernetesUse.CreationTimeIn(ByteString.CopyFromUtf8("k8s:enc:aescbc:v1:key1:")));
    }

    private static StatusFacts With(DateTimeOffset? withoutKubeadmSince, params DateTimeOffset?[] setUps) => FactEdits.Healthy with
    {
        Kubernetes = new KubernetesUse(HasData: true, ["10.0.0.20"], []) { WithoutKubeadmSince = withoutKubeadmSince },
        ControlPlane = [.. setUps.Select((time, i) => new ControlPlaneCheck($"cp{i}", []) { SetUpAt = time, Addresses = ["10.0.0.20"] })],
    };
}
