namespace EtcdHa.Core.Features.Migration;

internal static class MigrationErrors
{
    /// <param name="reason">A clause without a final period.</param>
    /// <param name="remedy">One or more sentences.</param>
    public static EtcdClusterException Refused(EtcdTopology topology, string reason, Message remedy)
        => new(EtcdError.MigrationRefused, topology, reason, remedy) { Subject = topology };
}
