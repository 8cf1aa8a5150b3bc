using EtcdHa.Tests.Commands;

namespace EtcdHa.Tests.Stored;

public sealed class StoredBackupTests : CommandTest
{
    public static TheoryData<string> Examples => [.. StoredExample.Names(StoredExample.Backups)];

    [Theory]
    [MemberData(nameof(Examples))]
    public Task A_stored_backup_is_listed_decrypted_and_verified_with_all_its_values(string example)
        => StoredExample.RequireCompleteAsync(example, folder => Task.FromResult(Read(folder)));

    private object Read(string folder)
    {
        EtcdBackup backup = One<EtcdBackup>($"Get-EtcdBackup '{folder}'");
        string path = backup.Path;
        if (backup.IsEncrypted)
        {
            path = One<FileInfo>($"Unprotect-EtcdSnapshot '{path}' -KeyPath '{folder}/backup.key'").FullName;
        }

        // A salvaged snapshot fails the test with an error, but still has a result.
        EtcdSnapshot snapshot = One<EtcdSnapshot>($"Test-EtcdSnapshot '{path}' -ErrorAction Ignore");
        return new
        {
            Backup = backup,
            backup.IsVerified,
            backup.IsComplete,
            Test = new { snapshot.Integrity, snapshot.Sha256, snapshot.Revision, snapshot.Keys, snapshot.DataHash, snapshot.ClusterUid },
        };
    }
}
