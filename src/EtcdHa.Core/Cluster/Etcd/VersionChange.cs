using Etcdserverpb;
using Grpc.Core;

namespace EtcdHa.Core.Cluster.Etcd;

/// <summary>What etcd is asked, and told, before its members get another version.</summary>
internal static class VersionChange
{
    /// <summary>Whether users must log in. Nobody's name is tried: etcd 3.4 has no AuthStatus, and later ones answer it to root
    /// only.</summary>
    public static EtcdCall<bool> IsAuthenticationOn { get; } = new(
        EtcdError.EtcdAuthenticationUnknown, "authenticate", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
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

    /// <summary>Asks whether the cluster may go back to a version, and changes nothing.</summary>
    /// <param name="target">One minor before the cluster's: <c>3.5</c>.</param>
    public static EtcdCall<bool> ValidateDowngrade(string target)
        => Downgrade(DowngradeRequest.Types.DowngradeAction.Validate, target);

    /// <summary>Has the cluster work as an older version, and make its data fit for it.</summary>
    /// <param name="target">As for <see cref="ValidateDowngrade"/>; null: it goes back no more.</param>
    public static EtcdCall<bool> SetDowngrade(string? target) => Downgrade(
        target is null ? DowngradeRequest.Types.DowngradeAction.Cancel : DowngradeRequest.Types.DowngradeAction.Enable, target ?? "");

    private static EtcdCall<bool> Downgrade(DowngradeRequest.Types.DowngradeAction action, string target) => new(
        EtcdError.EtcdDowngradeFailed, "downgrade", EtcdHealthClient.DefaultCommandTimeout, async (connection, limit) =>
        {
            await connection.Maintenance.DowngradeAsync(
                new DowngradeRequest { Action = action, Version = target }, cancellationToken: limit);
            return true;
        });
}
