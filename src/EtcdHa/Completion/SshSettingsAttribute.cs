using System.Collections;
using EtcdHa.Commands;

namespace EtcdHa.Completion;

/// <summary>
/// Lets a cmdlet parameter of type <see cref="EtcdSshSettings"/> also accept a hashtable. The keys are parameter names of
/// New-EtcdSshTarget, as in <c>@{ UserName = 'ubuntu'; IdentityFile = '~/.ssh/etcd' }</c>.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class SshSettingsAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Converts a hashtable argument to SSH settings. An argument that is not a hashtable is returned unchanged, for PowerShell to convert.
    /// </summary>
    /// <exception cref="ArgumentTransformationMetadataException">The hashtable's entries are not valid parameters for New-EtcdSshTarget, or
    /// the hashtable contains a secret.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (inputData.Unwrapped() is not IDictionary given)
        {
            return inputData;
        }

        // New-EtcdSshTarget validates the settings. It requires a host name, so pass a placeholder.
        var parameters = new Hashtable(given) { [nameof(NewEtcdSshTargetCommand.HostName)] = "host" };
        var target = (EtcdSshTarget)MadeByAttribute.Create(typeof(NewEtcdSshTargetCommand), parameters);
        (string Name, object? Value)[] perHost =
        [
            ("HostName", given.Keys.Cast<object>().FirstOrDefault(key => "HostName".Equals($"{key}", StringComparison.OrdinalIgnoreCase))),
            ("Credential", target.Password), ("SudoPassword", target.SudoPassword), ("KeyPassphrase", target.KeyPassphrase),
            ("ConfigFile", target.ConfigFile), ("HostKeyFingerprint", target.HostKeyFingerprint),
        ];
        if (perHost.FirstOrDefault(setting => setting.Value is not null) is { Name: { } name })
        {
            throw new ArgumentTransformationMetadataException(
                $"{name} cannot be set for a whole topology. Set it in a member's SshTarget. For a password or passphrase, you can "
                + "instead pass the value to each cmdlet that connects to the hosts.");
        }

        return new EtcdSshSettings(target);
    }
}
