using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>Only Windows blocks a rename. Wine.Tests.ps1 tests the operations on files that are really open.</summary>
public sealed class FileRetryTests
{
    private const int SharingViolation = unchecked((int)0x80070020);
    private const int DiskFull = unchecked((int)0x80070070);

    [Theory]
    [InlineData(SharingViolation, 3, 4, false)]
    [InlineData(SharingViolation, int.MaxValue, FileRetry.Attempts, true)]
    [InlineData(DiskFull, 3, 1, true)]
    public void An_operation_is_repeated_only_while_the_file_is_in_use(int result, int failures, int expectedCalls, bool fails)
    {
        int calls = 0;
        void Operation()
        {
            if (++calls <= failures)
            {
                throw new IOException("failed", result);
            }
        }

        Exception? error = Record.Exception(() => FileRetry.Run(Operation, FileRetry.IsInUseOnWindows, _ => { }));

        Assert.Equal((expectedCalls, fails), (calls, error is IOException));
    }
}
