using EtcdHa.Core.Features.ControlPlane;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

public sealed class ObjectInventoryTests
{
    private static readonly string[] Types = ["secrets", "statefulsets.apps", "apiservices.apiregistration.k8s.io"];

    private static readonly string[] Table =
    [
        "secrets              v1        true   Secret", "statefulsets   sts   apps/v1   true   StatefulSet",
        "apiservices          apiregistration.k8s.io/v1   false   APIService",
    ];

    private readonly ObjectInventory _inventory = new(Types, Table, hasAllTypes: true);

    [Fact]
    public void The_table_of_an_old_kubectl_gives_the_same_types()
    {
        ObjectInventory old = new(Types, ["secrets             true   Secret", "statefulsets   sts   apps   true   StatefulSet"], true);
        old.TryAdd(Types, []);
        _inventory.TryAdd(Types, []);

        Assert.Equal([new("secrets", "Secret", true), new("statefulsets.apps", "StatefulSet", true)], old.ToResult().Listed);
        Assert.Equal(old.ToResult().Listed, _inventory.ToResult().Listed.Take(2));
    }

    [Fact]
    public void A_name_keeps_no_space_line_break_quote_or_control_character()
    {
        _inventory.TryAdd(Types, ["object v1 Secret shop system%3Adb 1 ", "owner apps%2Fv1 StatefulSet x%0Asudo+rm+%27%1B%5B2J\u202e 2"]);

        EtcdObjectRisk risk = Assert.Single(DeletionForecast.Of(_inventory.ToResult()).Risks);

        Assert.Equal("secrets shop/system:db", risk.ToString());
        Assert.Equal("its owner StatefulSet x%0Asudo%20rm%20%27%1B%5B2J%E2%80%AE is missing", risk.Reason);
    }

    [Theory]
    [InlineData("owner v1 Secret db 1")]
    [InlineData("object v1 Secret shop db")]
    [InlineData("object v1 Other shop db 1 ")]
    public void A_type_with_a_malformed_line_counts_as_not_listed(string line)
    {
        Assert.False(_inventory.TryAdd(["secrets"], [line]));

        Assert.Contains("secrets", _inventory.ToResult().Unlisted);
    }

    [Fact]
    public void Endpoints_are_deleted_without_their_Service_unless_they_are_a_lock()
    {
        string[] types = ["endpoints", "services"];
        ObjectInventory inventory = new(types, ["endpoints ep v1 true Endpoints", "services svc v1 true Service"], hasAllTypes: true);
        inventory.TryAdd(
            types,
            [
                "object v1 Endpoints shop lost 1 ", "service", "object v1 Endpoints shop web 2 ", "service",
                "object v1 Endpoints shop lock 3 ", "object v1 Service shop web 4 ", "object v1 Service bank lost 5 ",
            ]);

        EtcdObjectRisk risk = Assert.Single(DeletionForecast.Of(inventory.ToResult()).Risks);

        Assert.Equal("endpoints shop/lost: services shop/lost is missing", $"{risk}: {risk.Reason}");
    }

    [Fact]
    public void An_object_with_more_owners_than_were_listed_is_unknown_unless_a_listed_owner_remains()
    {
        _inventory.TryAdd(
            Types,
            [
                "object v1 Secret shop many 1 ", "owner v1 Secret lost 9", "more-owners", "object v1 Secret shop owner 2 ",
                "object v1 Secret shop kept 3 ", "owner v1 Secret owner 2", "more-owners",
            ]);

        EtcdObjectRisk risk = Assert.Single(DeletionForecast.Of(_inventory.ToResult()).Risks);

        Assert.Equal("Unknown secrets shop/many", $"{risk.State} {risk}");
    }

    [Fact]
    public void A_StatefulSet_with_more_claim_templates_than_were_listed_is_named()
    {
        _inventory.TryAdd(Types, ["object apps%2Fv1 StatefulSet shop db 1 ", "retention Delete Delete  1", "more-templates"]);

        Assert.Equal(["all claim templates of statefulsets.apps shop/db"], _inventory.ToResult().Unlisted);
    }

    [Fact]
    public void An_extension_API_that_is_down_is_named()
    {
        ObjectInventory inventory = new(Types, Table, hasAllTypes: false);
        Assert.Contains("the types of an extension API server", inventory.ToResult().Unlisted);

        inventory.TryAdd(Types, ["object apiregistration.k8s.io%2Fv1 APIService  v1beta1.metrics.k8s.io 1 ", "unavailable"]);

        Assert.Equal(["the API v1beta1.metrics.k8s.io"], inventory.ToResult().Unlisted);
    }
}
