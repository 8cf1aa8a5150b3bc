using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Tests.Host;
using Google.Protobuf;

namespace EtcdHa.Core.Tests.Features.ControlPlane;

[Integration]
public sealed class ObjectListingTests
{
    [Theory]
    [InlineData(": proto: wrong wireType = 7 for field Data", true)]
    [InlineData(" (InternalError): Internal error occurred: invalid PKCS7 data (empty or not padded)", true)]
    [InlineData(" (Timeout): the server was unable to return a response in the time allotted (get secrets key-json)", false)]
    [InlineData(" (Forbidden): secrets \"key-json\" is forbidden", false)]
    [InlineData(" (InternalError): the KMS plugin is down for key \"/registry/secrets/shop/key-json\"", false)]
    public async Task Only_a_decoding_error_makes_a_value_unreadable_whatever_its_name_is(string error, bool isUnreadable)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", $"echo 'Error from server{error}' >&2; exit 1");

        ListedObjects listed =
            await new ObjectListing(new(host.Session, null), Keys).ReadAsync(["secrets"], TestContext.Current.CancellationToken);

        Assert.Equal(["secrets"], listed.UnlistableTypes);
        Assert.Equal(isUnreadable ? 1 : 0, listed.Unreadable.Count);

        static Task Keys(KeyVisitor visit, CancellationToken cancellationToken)
        {
            visit("/registry/secrets/shop/key-json"u8, 1);
            return Task.CompletedTask;
        }
    }

    // kubectl prints the whole list to its standard output if a template fails.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failed_list_sends_no_output_and_the_other_types_are_forecast_only_on_request(bool forecasts)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", """
            case "$*" in
                *api-resources*name) printf 'secrets\npods\n' ;;
                *api-resources*) printf 'secrets v1 true Secret\npods po v1 true Pod\n' ;;
                *secrets.) echo 'raw data was: hunter2'; exit 1 ;;
                *go-template*pods.) printf 'object v1 Pod shop web 1 \nowner v1 Secret db 2\n' ;;
            esac
            """);
        ObjectListing listing = new(new(host.Session, null), (_, _) => Task.CompletedTask) { Forecasts = forecasts };

        DeletionForecast? forecast = (await listing.ReadAsync(TestContext.Current.CancellationToken)).Forecast;

        Assert.Equal(forecasts ? ["secrets"] : null, forecast?.Unlisted);
        Assert.Equal(forecasts ? EtcdObjectRiskState.Unknown : null, forecast?.Risks.Single().State);
        Assert.All(host.Traffic, call => Assert.True(call.Result is null || call.Result.Output.Span.IndexOf("hunter2"u8) < 0));
    }

    [Fact]
    public async Task A_type_with_unusable_output_does_not_hide_the_types_that_are_listed_with_it()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", """
            case "$*" in
                *api-resources*name) printf 'nodes\nodd.example.com\n' ;;
                *api-resources*) printf 'nodes no v1 false Node\nodd example.com/v1 true Odd\n' ;;
                *odd.v1.example.com) echo 'object v2 Other shop web 1 ' ;;
            esac
            """);
        ObjectListing listing = new(new(host.Session, null), (_, _) => Task.CompletedTask) { Forecasts = true };

        ListedObjects listed = await listing.ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(["odd.example.com"], listed.Forecast!.Unlisted);
        Assert.Null(listed.Problem);
    }

    // kubectl replaces a type with the custom types that have its name as a category.
    [Fact]
    public async Task A_category_with_the_name_of_a_type_hides_no_object_and_no_volume()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", """
            case "$*" in
                *api-resources*name) echo secrets ;;
                *api-resources*) echo 'secrets v1 true Secret' ;;
                *' persistentvolumes.'*) echo Delete ;;
                *' secrets.') printf 'object v1 Secret shop db 1 \nowner v1 Secret lost 2\n' ;;
            esac
            """);
        ObjectListing listing = new(new(host.Session, null), (_, _) => Task.CompletedTask) { Forecasts = true };

        ListedObjects listed = await listing.ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(1, listed.VolumesAtRisk);
        Assert.Equal("secrets shop/db", Assert.Single(listed.Forecast!.Risks).ToString());
    }

    [Fact]
    public async Task A_custom_type_that_hangs_comes_after_the_Pods_and_gets_three_short_requests()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", """
            case "$*" in
                *api-resources*name) echo hung.gateway.networking.k8s.io; seq -f 't%g.example.com' 30; echo pods ;;
                *api-resources*) seq -f 't%g example.com/v1 true T' 30; echo 'pods v1 true Pod' ;;
                *' pods'*) touch /run/pods ;;
                *hung*)
                    [ -e /run/pods ] || echo 'before the Pods' >> /run/waits
                    echo "$*" | grep -o 'request-timeout=[0-9]*s' >> /run/waits || echo unlimited >> /run/waits
                    echo 'Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded)' >&2; exit 1 ;;
                *waits) cat /run/waits ;;
            esac
            """);
        Kubectl kubectl = new(host.Session, null);

        ListedObjects listed = await new ObjectListing(kubectl, Keys) { Forecasts = true }.ReadAsync(TestContext.Current.CancellationToken);

        KubectlResult waits = await kubectl.RunAsync(["waits"], TestContext.Current.CancellationToken);
        Assert.Equal(Enumerable.Repeat("request-timeout=5s", 3), waits.Output.TrimEnd().Split('\n'));
        Assert.Equal(["hung.gateway.networking.k8s.io"], listed.UnlistableTypes);
        Assert.Equal(listed.UnlistableTypes, listed.Forecast!.Unlisted);

        static Task Keys(KeyVisitor visit, CancellationToken cancellationToken)
        {
            for (int i = 0; i < 16; i++)
            {
                visit(Encoding.UTF8.GetBytes($"/registry/gateway.networking.k8s.io/hung/space{i % 2}/name{i}"), 1);
            }

            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData("k8s:enc:aescbc:v1:key1:", "", "readable")]
    [InlineData("k8s:enc:aescbc:v1:key1:", "invalid padding on input", "unreadable, with a working key")]
    [InlineData("k8s:enc:aescbc:v1:key2:", "invalid padding on input", "unreadable")]
    [InlineData("k8s:enc:aesgcm:v1:key1:", "message authentication failed", "unreadable")]
    [InlineData("k8s:enc:aescbc:v1:key3:", "invalid padding on input", "unreadable")]
    [InlineData("k8s:enc:aescbc:v1:key2:", "no matching key was found for the provided AES transformer", "unreadable")]
    [InlineData("k8s", "proto: wrong wireType", "unreadable, with a working key")]
    [InlineData("k8s", "the request has timed out", "")]
    public async Task An_API_server_is_queried_about_an_object_that_another_cannot_read(string value, string error, string expected)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        ObjectKey suspect = ObjectKey.Parse("/registry/secrets/shop/suspect")!;
        Dictionary<string, string> stored = new()
        {
            [suspect.Text] = value,
            ["/registry/secrets/shop/intact"] = "k8s:enc:aescbc:v1:key1:",
            ["/registry/secrets/shop/broken"] = "k8s:enc:aescbc:v1:key3:",
            ["/registry/configmaps/shop/other-type"] = "k8s:enc:aescbc:v1:key2:",
        };
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("kubectl", $$"""
            case "$*" in *suspect) error='{{error}}' ;; *broken) error='invalid padding on input' ;; *) error= ;; esac
            [ -z "$error" ] || { echo "Error from server (InternalError): $error" >&2; exit 1; }
            """);

        SuspectObject[] suspects = await SuspectObject.DescribeAsync([suspect], Keys, ValueOf, token);
        ListedObjects listed = await new ObjectListing(new(host.Session, null), Keys).CompareAsync(new(), suspects, token);

        IEnumerable<string> verdicts = listed.Readable.Select(_ => "readable").Concat(listed.Unreadable.Select(_ => "unreadable"))
            .Concat(listed.UnreadableDespiteEncryptionKey.Select(_ => "with a working key"));
        Assert.Equal(expected, string.Join(", ", verdicts));

        Task<ByteString?> ValueOf(ObjectKey key, CancellationToken cancellationToken)
            => Task.FromResult<ByteString?>(ByteString.CopyFromUtf8(stored[key.Text]));

        Task Keys(KeyVisitor visit, CancellationToken cancellationToken)
        {
            foreach (string key in stored.Keys)
            {
                visit(Encoding.UTF8.GetBytes(key), 1);
            }

            return Task.CompletedTask;
        }
    }
}
