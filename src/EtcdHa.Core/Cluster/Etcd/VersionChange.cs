using Etcdserverpb;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>The requests that prepare an upgrade or a downgrade.</summary>
internal static class VersionChange
{
    /// <summary>
    /// Tries to log in with an empty user name. AuthStatus is not used, because etcd 3.4 lacks it and later versions allow it only for
    /// root.
    /// </summary>
    public static EtcdCall<bool> IsAuthenticationOn { get; } = new(
        EtcdError.AuthenticationStatusUnknown, "authenticate", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            try
            {
                await connection.Auth.AuthenticateAsync(new AuthenticateRequest(), cancellationToken: limit);
                return true;
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.InvalidArgument)
            {
                return e.StatusCode == StatusCode.InvalidArgument;
            }
        });

    /// <summary>Checks whether the cluster can be downgraded. Changes nothing.</summary>
    /// <param name="target">The minor version directly below the cluster's, such as <c>3.5</c>.</param>
    public static EtcdCall<bool> ValidateDowngrade(string target)
        => Downgrade(DowngradeRequest.Types.DowngradeAction.Validate, target);

    /// <summary>
    /// Enables or cancels a downgrade. When it is enabled, etcd lowers its cluster version and migrates its data to the older format.
    /// </summary>
    /// <param name="target">A minor version, such as <c>3.5</c>. Null cancels the downgrade.</param>
    public static EtcdCall<bool> SetDowngrade(string? target) => Downgrade(
        target is null ? DowngradeRequest.Types.DowngradeAction.Cancel : DowngradeRequest.Types.DowngradeAction.Enable, target ?? "");

    private static EtcdCall<bool> Downgrade(DowngradeRequest.Types.DowngradeAction action, string target) => new(
        EtcdError.DowngradeFailed, "downgrade", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            await connection.Maintenance.DowngradeAsync(
                new DowngradeRequest { Action = action, Version = target }, cancellationToken: limit);
            return true;
        });
}
