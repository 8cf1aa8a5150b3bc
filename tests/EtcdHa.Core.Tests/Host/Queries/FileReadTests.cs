using System.Text;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Queries;

namespace EtcdHa.Core.Tests.Host.Queries;

[Integration]
public sealed class FileReadTests
{
    private const string Begin = "-----BEGIN CERTIFICATE-----\nAAAA\n";
    private const string Certificate = Begin + "-----END CERTIFICATE-----\n";
    private const string Key = "-----BEGIN EC PRIVATE KEY-----\nsecret\n-----END EC PRIVATE KEY-----\n";

    public static TheoryData<string> Shells => ["/usr/bin/dash", "/usr/bin/bash", "/usr/bin/busybox"];

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task Text_files_are_returned_unchanged(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        string[] texts = ["", "\n", "no line break", "\n\na\r\n\u200b\\n\n\n", "part|\npresent|no\n==> /etc/0 <==\n", Certificate];
        FileRead[] files = [.. texts.Select((_, i) => new FileRead(FileReadKind.Text, $"/etc/{i}"))];
        foreach ((FileRead file, string text) in files.Zip(texts))
        {
            host.Write(file.Path, text);
        }

        Assert.Equal(texts, await ReadAsync(host, files));
    }

    [Fact]
    public async Task Each_kind_has_its_own_result_for_a_link_a_directory_and_a_missing_file()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/folder/file", "text\n" + Certificate);
        File.CreateSymbolicLink(host["/etc/link"], "/etc/folder/file");

        Assert.Equal([null, "text\n" + Certificate, Certificate], await OfEachKindAsync("/etc/link"));
        Assert.Equal([null, "", null], await OfEachKindAsync("/etc/folder"));
        Assert.Equal([null, null, null], await OfEachKindAsync("/etc/missing"));

        Task<List<string?>> OfEachKindAsync(string path)
            => ReadAsync(host, [.. Enum.GetValues<FileReadKind>().Select(kind => new FileRead(kind, path))]);
    }

    [Theory]
    [MemberData(nameof(Shells))]
    public async Task Only_the_certificates_of_a_certificate_file_leave_the_host(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        string[] texts = [Key + Certificate + Key + Certificate, Begin + Key, Begin, "secret\n", Certificate.TrimEnd() + Key];
        FileRead[] files = [.. texts.Select((_, i) => new FileRead(FileReadKind.Certificates, $"/etc/{i}.crt"))];
        foreach ((FileRead file, string text) in files.Zip(texts))
        {
            host.Write(file.Path, text);
        }

        Assert.Equal([Certificate + Certificate, Begin, Begin, "", Begin], await ReadAsync(host, files));
        Assert.DoesNotContain("secret", Encoding.UTF8.GetString(host.Traffic.Single().Result!.Output.Span), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_of_the_SSH_user_cannot_forge_the_content_of_another_file()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("~/own", "\n==> /dev/null <==\n\n==> /etc/a <==\nforged\n", owner: "1000:1000");
        host.Write("/etc/a", "real");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => ReadAsync(host, [new(FileReadKind.Text, "/etc/a"), new(FileReadKind.Text, "~/own")]));

        Assert.Equal("HostResponseInvalid", error.ErrorId);
    }

    [Fact]
    public async Task A_certificate_behind_a_link_has_the_time_of_its_target()
    {
        await using TestHost host = await TestHost.CreateAsync();
        DateTimeOffset written = new(2020, 1, 2, 3, 4, 5, TimeSpan.Zero);
        host.Write("/etc/real.crt", Certificate);
        File.SetLastWriteTimeUtc(host["/etc/real.crt"], written.UtcDateTime);
        File.CreateSymbolicLink(host["/etc/link.crt"], "/etc/real.crt");

        IReadOnlyDictionary<string, PlacedCertificate> found = await host.Session.QueryAsync(
            PlacedCertificate.Query("/etc", ["real", "link", "missing"]), TestContext.Current.CancellationToken);

        Assert.Equal([new(Certificate, written), new(Certificate, written)], found.Values);
    }

    private static async Task<List<string?>> ReadAsync(TestHost host, FileRead[] files)
    {
        HostAnswer answer = await host.Session.QueryAsync([new("") { Files = files }], TestContext.Current.CancellationToken);
        return [.. files.Select(file => answer.Files[file])];
    }
}
