namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>Recognizes the errors of etcd's own authentication.</summary>
internal static class EtcdAuth
{
    // etcd returns most of these errors with the gRPC code Unknown, so only their text identifies them (server/auth/store.go).
    private static readonly string[] Errors = ["permission denied", "user not found", "user name not found", "user name is empty"];

    /// <summary>Checks whether an error from etcd means that the client's user is missing or lacks the root role.</summary>
    public static bool IsDenial(string? error) => Errors.Any(words => error?.Contains(words, StringComparison.Ordinal) == true);
}
