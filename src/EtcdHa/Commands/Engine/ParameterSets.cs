using System.Runtime.CompilerServices;
using EtcdHa.Completion;

namespace EtcdHa.Commands;

/// <summary>
/// The names of the PowerShell parameter sets for cmdlets that take a topology and one more positional argument. In one set, the topology
/// is the first argument. In the other set, the topology comes from the pipeline.
/// </summary>
internal static class ParameterSets
{
    /// <summary>
    /// The parameter set in which the topology is the first argument, as in <c>Backup-EtcdCluster ./etcd.yaml ./backups</c>. A cmdlet must
    /// declare this set as its default parameter set, so that PowerShell tries this set first.
    /// </summary>
    public const string TopologyFirst = nameof(TopologyFirst);

    /// <summary>The parameter set in which the topology comes from the pipeline: <c>$topology | Backup-EtcdCluster ./backups</c>.</summary>
    public const string TopologyPiped = nameof(TopologyPiped);

    /// <summary>
    /// Returns the value for a parameter that has a different position in each set, and refuses a second value. Without this check,
    /// PowerShell binds both paths in <c>$topology | Backup-EtcdCluster ./a ./b</c> to -Path, and ignores the first path.
    /// </summary>
    public static T BindOnce<T>(this PSCmdlet cmdlet, T value, [CallerMemberName] string parameter = "")
        => cmdlet.MyInvocation.BoundParameters.ContainsKey(parameter)
            ? throw MadeByAttribute.Refusal(
                new EtcdTopologyException(EtcdError.ArgumentUnexpected, LanguagePrimitives.ConvertTo<string>(value), parameter))
            : value;
}
