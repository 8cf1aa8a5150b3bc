using Etcdserverpb;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>The etcd API calls that EtcdHa uses to prepare an upgrade or a downgrade of etcd.</summary>
internal static class VersionChange
{
    /// <summary>
    /// Checks whether etcd authentication is enabled, by trying to log in with an empty user name. etcd's AuthStatus call is not used,
    /// because etcd 3.4 lacks that call and later versions allow it only for the root user.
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

    /// <summary>Checks whether the cluster can be downgraded to the given etcd version. Changes nothing.</summary>
    /// <param name="target">The etcd minor version to downgrade to, such as <c>3.5</c>. It must be exactly one minor version below the
    /// cluster's current etcd version.</param>
    public static EtcdCall<bool> ValidateDowngrade(string target)
        => Downgrade(DowngradeRequest.Types.DowngradeAction.Validate, target);

    /// <summary>
    /// Enables or cancels an etcd downgrade. When a downgrade is enabled, etcd lowers its cluster version and migrates its data to the
    /// format of the older etcd version.
    /// </summary>
    /// <param name="target">The etcd minor version to downgrade to, such as <c>3.5</c>. Null cancels the downgrade.</param>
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
