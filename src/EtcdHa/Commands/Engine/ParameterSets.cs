using System.Runtime.CompilerServices;
using EtcdHa.Completion;

namespace EtcdHa.Commands;

/// <summary>The parameter sets of cmdlets that take a topology and one more positional argument.</summary>
internal static class ParameterSets
{
    /// <summary><c>Backup-EtcdCluster ./etcd.yaml ./backups</c>. This must be the default set, so that PowerShell tries it first.</summary>
    public const string TopologyFirst = nameof(TopologyFirst);

    /// <summary><c>$topology | Backup-EtcdCluster ./backups</c>.</summary>
    public const string TopologyPiped = nameof(TopologyPiped);

    /// <summary>
    /// Returns the value for a parameter that has a different position in each set, and refuses a second value. Without this check,
    /// PowerShell binds both paths in <c>$topology | Backup-EtcdCluster ./a ./b</c> to -Path, and ignores the first path.
    /// </summary>
    public static T BindOnce<T>(this PSCmdlet cmdlet, T value, [CallerMemberName] string parameter = "")
    {
        if (cmdlet.MyInvocation.BoundParameters.ContainsKey(parameter))
        {
            throw MadeByAttribute.Refusal(
                new EtcdTopologyException(EtcdError.ArgumentUnexpected, LanguagePrimitives.ConvertTo<string>(value), parameter));
        }

        return value;
    }
}
