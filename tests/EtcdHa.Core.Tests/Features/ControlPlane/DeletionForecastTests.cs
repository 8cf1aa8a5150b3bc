using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Cluster.Rules;
using static EtcdHa.Core.Tests.Cluster.Rules.LiveCluster;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class DeletionForecastTests
{
    private readonly LiveCluster _cluster = new();

    private string[] Risks => [.. _cluster.Forecast().Risks.Select(risk => $"{risk.State} {risk}")];

    [Fact]
    public void A_lost_owner_costs_its_dependents_and_theirs_and_the_data_comes_first()
    {
        _cluster.Add("Pod", "db-0", Owner("StatefulSet", "db"));
        _cluster.Add("StatefulSet", "db", Owner("Widget", "blue"));
        _cluster.Add("Secret", "db", Owner("Widget", "blue"));
        LiveObject claim = _cluster.Add("PersistentVolumeClaim", "data", Owner("StatefulSet", "db"));
        _cluster.Add("PersistentVolume", "disk").DeletedWithout = claim.Reference;
        _cluster.Add("PersistentVolume", "retained").BoundTo = claim.Reference;

        Assert.Equal(
            [
                "WouldBeDeleted persistentvolumes disk", "WouldBeDeleted persistentvolumeclaims shop/data",
                "WouldBeDeleted secrets shop/db", "WouldBeDeleted statefulsets.apps shop/db", "WouldBeDeleted pods shop/db-0",
            ],
            Risks);
    }

    [Fact]
    public void A_missing_owner_is_also_found_by_its_kind_in_lower_case()
    {
        _cluster.Add("Secret", "a", Owner("ConfigMap", "lost") with { Kind = "configmap" });

        Assert.Equal(["WouldBeDeleted secrets shop/a"], Risks);
    }

    [Fact]
    public void An_owner_with_another_UID_or_in_another_namespace_counts_as_missing()
    {
        _cluster.Add(Reference("Widget", "blue") with { Uid = "new" });
        _cluster.Add("Secret", "a", Owner("Widget", "blue"));
        _cluster.Add("Namespace", "bank");
        _cluster.Add(Reference("Widget", "red") with { Namespace = "bank" });
        _cluster.Add("Secret", "b", Owner("Widget", "red"));

        Assert.Equal(["WouldBeDeleted secrets shop/a", "WouldBeDeleted secrets shop/b"], Risks);
    }

    [Fact]
    public void One_remaining_owner_a_cycle_or_an_owner_that_cannot_be_resolved_keeps_an_object()
    {
        _cluster.Add("Widget", "blue");
        _cluster.Add("Secret", "shared", Owner("Widget", "lost"), Owner("Widget", "blue"));
        _cluster.Add("ConfigMap", "a", Owner("ConfigMap", "b"));
        _cluster.Add("ConfigMap", "b", Owner("ConfigMap", "a"));
        _cluster.Add("PersistentVolume", "disk", Owner("Widget", "lost"));

        Assert.Empty(Risks);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public void An_owner_that_is_being_deleted_takes_its_dependents_unless_it_orphans_them(bool orphans, int deleted)
    {
        LiveObject owner = _cluster.Add("Widget", "blue");
        owner.IsBeingDeleted = true;
        owner.KeepsDependents = orphans;
        _cluster.Add("Secret", "db", Owner("Widget", "blue"));

        Assert.Equal(deleted, Risks.Length);
    }

    [Fact]
    public void A_namespace_that_is_being_deleted_takes_its_objects()
    {
        _cluster.Shop.IsBeingDeleted = true;
        _cluster.Add("Secret", "db");

        Assert.Equal(["WouldBeDeleted namespaces shop", "WouldBeDeleted secrets shop/db"], Risks);
    }

    [Fact]
    public void A_definition_without_its_owner_takes_its_resources_and_their_dependents()
    {
        _cluster.Add("CustomResourceDefinition", "widgets.example.com", Owner("Namespace", "lost"));
        _cluster.Add("Widget", "blue");
        _cluster.Add("Secret", "db", Owner("Widget", "blue"));

        Assert.Equal(["widgets.example.com", "db", "blue"], _cluster.Forecast().Risks.Select(risk => risk.Name));
    }

    [Fact]
    public void A_token_needs_its_account_with_the_same_UID_and_a_Pod_needs_its_Node()
    {
        LiveReference account = _cluster.Add("ServiceAccount", "ci").Reference;
        _cluster.Add("Secret", "valid").DeletedWithout = account;
        _cluster.Add("Secret", "cleared").DeletedWithout = account with { Uid = "" };
        _cluster.Add("Secret", "old").DeletedWithout = account with { Uid = "earlier" };
        _cluster.Add("Secret", "lost").DeletedWithout = account with { Name = "lost" };
        _cluster.Add("Pod", "web").DeletedWithout = new("nodes", "", "worker");

        Assert.Equal(
            ["serviceaccounts shop/lost is missing", "serviceaccounts shop/ci has another UID", "nodes worker is missing"],
            _cluster.Forecast().Risks.Select(risk => risk.Reason));
    }

    [Fact]
    public void A_StatefulSet_deletes_its_claims_by_its_policy_even_without_owner_references()
    {
        _cluster.Add("StatefulSet", "gone", Owner("Widget", "lost")).Retention = new(true, false, 0, 1) { Templates = { "data" } };
        _cluster.Add("StatefulSet", "small").Retention = new(true, true, 0, 1) { Templates = { "data" } };
        _cluster.Add("Pod", "small-0");
        _cluster.Add("Pod", "small-1");
        foreach (string claim in (string[])["data-gone-0", "data-small-0", "data-small-1", "data-small-2", "other-gone-0"])
        {
            _cluster.Add("PersistentVolumeClaim", claim);
        }

        Assert.Equal(["data-gone-0", "data-small-1", "gone"], _cluster.Forecast().Risks.Select(risk => risk.Name));
    }

    [Fact]
    public void An_owner_whose_type_cannot_be_listed_is_neither_missing_nor_present()
    {
        _cluster.Without("widgets.example.com").Without("nodes").Without("namespaces").Add("Widget", "blue");
        _cluster.Add("StatefulSet", "db", Owner("Widget", "blue"));
        _cluster.Add("Pod", "db-0", Owner("StatefulSet", "db"));
        _cluster.Add("Pod", "web").DeletedWithout = new("nodes", "", "worker");
        _cluster.Add("Secret", "both", Owner("Widget", "blue"), Owner("ConfigMap", "lost"));
        _cluster.Add("Secret", "token", Owner("Widget", "blue")).DeletedWithout = Reference("ServiceAccount", "lost");

        Assert.Equal(
            [
                "WouldBeDeleted secrets shop/token", "Unknown secrets shop/both", "Unknown statefulsets.apps shop/db",
                "Unknown pods shop/db-0", "Unknown pods shop/web",
            ],
            Risks);
    }

    [Fact]
    public void A_missing_namespace_claim_or_volume_is_named_and_deletes_nothing()
    {
        _cluster.Add(Reference("Secret", "db") with { Namespace = "bank" });
        _cluster.Add("PersistentVolume", "retained").BoundTo = Reference("PersistentVolumeClaim", "lost");
        _cluster.Add("PersistentVolumeClaim", "data").BoundTo = new("persistentvolumes", "", "lost");

        Assert.Equal(["Missing persistentvolumes lost", "Missing persistentvolumeclaims shop/lost", "Missing namespaces bank"], Risks);
    }

    [Fact]
    public void A_chain_of_fifty_thousand_owners_is_followed_to_its_end()
    {
        for (int i = 0; i < 50_000; i++)
        {
            _cluster.Add("ConfigMap", $"link{i}", Owner("ConfigMap", $"link{i + 1}"));
        }

        Assert.Equal(50_000, Risks.Length);
    }
}
