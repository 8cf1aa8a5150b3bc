using System.Diagnostics;
using EtcdHa.Core.Features.Backup;
using EtcdHa.Core.Tests.Staging;

namespace EtcdHa.Core.Tests.Features.Backup;

/// <summary>Snapshots that the standard tools have compressed.</summary>
[Integration]
public sealed class OpenSnapshotTests : IDisposable
{
    private static readonly string Plain = Golden.PathOf("snapshots/3.5.30/snapshot.db");

    private readonly TemporaryFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("gzip < a.db > file", EtcdCompression.Gzip)]
    [InlineData("{ head -c 9000 a.db | gzip; tail -c +9001 a.db | gzip; } > file", EtcdCompression.Gzip)]
    [InlineData("zstd < a.db > file", EtcdCompression.Zstd)]
    [InlineData("zstd --long=27 -19 < a.db > file", EtcdCompression.Zstd)]
    [InlineData("pzstd -q < a.db > file", EtcdCompression.Zstd)]
    [InlineData("zip -q - - < a.db > file", EtcdCompression.Zip)]
    [InlineData("mkdir backup; mv a.db backup/etcd-1; zip -qr file.zip state backup; mv file.zip file", EtcdCompression.Zip)]
    [InlineData("mkdir backup; mv a.db backup; tar czf file state backup", EtcdCompression.Gzip)]
    [InlineData("tar c a.db state | zstd > file", EtcdCompression.Zstd)]
    [InlineData("tar cf file state a.db", EtcdCompression.None)]
    public void A_compressed_snapshot_is_read_like_the_plain_one(string make, EtcdCompression compression)
        => Assert.Equal(
            SnapshotVerifier.Read(Plain, TestContext.Current.CancellationToken) with { Path = _files["file"], Compression = compression },
            Read(make));

    [Theory]
    [InlineData("gzip < a.db | head -c -400 > file")]
    [InlineData("zstd < a.db | head -c -400 > file")]
    [InlineData("zip -q - a.db | head -c -400 > file")]
    [InlineData("tar cz a.db | head -c -400 > file")]
    [InlineData("gzip < a.db > file; printf xxxx | dd of=file bs=1 seek=600 conv=notrunc status=none")]
    [InlineData("gzip < state > file")]
    [InlineData("tar czf file state")]
    [InlineData("mkfifo file")]
    public void A_damaged_archive_or_one_without_a_snapshot_is_invalid(string make)
        => Assert.Equal(EtcdSnapshotIntegrity.Invalid, Read(make).Integrity);

    [Theory]
    [InlineData("xz < a.db > file", "xz --decompress")]
    [InlineData("cat a.db | zstd --long=31 > file", "zstd --decompress --long=31")]
    [InlineData("gzip < a.db | gzip > file", "gzip --decompress")]
    [InlineData("zip -q -Z bzip2 - a.db > file", "unzip")]
    [InlineData("zip -q -P secret - a.db > file", "unzip")]
    [InlineData("gzip a.db; zip -q - a.db.gz > file", "unzip")]
    [InlineData("cp a.db b.db; tar czf file a.db b.db", "tar -xf")]
    [InlineData("openssl enc -aes-256-cbc -pbkdf2 -k secret < a.db > file", "openssl enc -d")]
    [InlineData(
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -keyout key -out crt 2>/dev/null; "
            + "openssl cms -encrypt -binary -outform DER crt < a.db > file",
        "Unprotect-EtcdSnapshot")]
    public void Another_known_format_is_not_reported_as_damage(string make, string command)
    {
        EtcdStagingException error = Assert.Throws<EtcdStagingException>(() => Read(make));

        Assert.Equal("SnapshotFormatUnsupported", error.ErrorId);
        Assert.Contains(command, error.RecommendedAction, StringComparison.Ordinal);
    }

    internal static void Run(TemporaryFolder folder, string script, string argument)
    {
        Assert.SkipUnless(
            ((string[])["zip", "unzip", "zstd", "xz"]).All(tool => File.Exists("/usr/bin/" + tool)), "needs zip, unzip, zstd and xz");
        using Process shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script, argument]) { WorkingDirectory = folder.Path })!;
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }

    private EtcdSnapshot Read(string make)
    {
        Run(_files, $"cp \"$0\" a.db; seq 1000 > state; {make}", Plain);
        return SnapshotVerifier.Read(_files["file"], TestContext.Current.CancellationToken);
    }
}
