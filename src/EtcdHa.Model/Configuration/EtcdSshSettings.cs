namespace EtcdHa;

/// <summary>
/// The SSH settings shared by all hosts of a topology. A null setting falls back to <c>~/.ssh/config</c>, then to OpenSSH's default.
/// </summary>
public sealed record EtcdSshSettings : EtcdSshOptions
{
    /// <summary>Creates SSH settings in which no option is set. All options then come from ssh_config or from OpenSSH's defaults.</summary>
    public EtcdSshSettings()
    {
    }

    /// <summary>Creates the SSH settings for all hosts of a topology by copying the options of one SSH target.</summary>
    /// <param name="target">The target to copy. Its host name and secrets are not copied.</param>
    public EtcdSshSettings(EtcdSshTarget target)
        : base(target)
    {
    }

    /// <summary>Returns the SSH settings that are set, as a text such as <c>User=ubuntu; JumpHost=bastion</c>.</summary>
    public override string ToString() => string.Join("; ", typeof(EtcdSshOptions).GetProperties()
        .Select(property => (property.Name, Value: property.GetValue(this)))
        .Where(setting => setting.Value is not null).Select(setting => $"{setting.Name}={setting.Value}"));
}
