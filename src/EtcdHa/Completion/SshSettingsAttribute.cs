using System.Collections;
using EtcdHa.Commands;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdSshSettings"/> also take a hashtable of New-EtcdSshTarget's parameters, <c>@{ UserName =
/// 'ubuntu'; IdentityFile = '~/.ssh/etcd' }</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class SshSettingsAttribute : ArgumentTransformationAttribute
{
    /// <summary>Creates SSH settings from a hashtable. PowerShell converts any other input.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">New-EtcdSshTarget rejects the hashtable, or the hashtable contains a
    /// secret.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (inputData.Unwrapped() is not IDictionary given)
        {
            return inputData;
        }

        // New-EtcdSshTarget validates the hashtable. That cmdlet requires a host name, which shared SSH settings lack, so pass a
        // placeholder.
        var parameters = new Hashtable(given) { [nameof(NewEtcdSshTargetCommand.HostName)] = "host" };
        var target = (EtcdSshTarget)MadeByAttribute.Create(typeof(NewEtcdSshTargetCommand), parameters);
        (string Name, object? Value)[] own =
        [
            ("HostName", given.Keys.Cast<object>().FirstOrDefault(key => "HostName".Equals($"{key}", StringComparison.OrdinalIgnoreCase))),
            ("Credential", target.Password), ("SudoPassword", target.SudoPassword), ("KeyPassphrase", target.KeyPassphrase),
            ("ConfigFile", target.ConfigFile), ("HostKeyFingerprint", target.HostKeyFingerprint),
        ];
        return own.FirstOrDefault(o => o.Value is not null) is { Name: { } name }
            ? throw new ArgumentTransformationMetadataException(
                $"{name} cannot be set for a whole topology. Set it in a member's SshTarget. A password or passphrase can also be "
                    + "passed to each cmdlet that connects to the hosts.")
            : new EtcdSshSettings(target);
    }
}
