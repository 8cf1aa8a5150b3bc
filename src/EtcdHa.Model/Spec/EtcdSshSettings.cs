namespace EtcdHa;

/// <summary>SSH settings a topology's hosts have in common. Null means what <c>~/.ssh/config</c> says, then OpenSSH's default.</summary>
public sealed record EtcdSshSettings : EtcdSshOptions
{
    /// <summary>Creates settings that leave everything to OpenSSH's configuration.</summary>
    public EtcdSshSettings()
    {
    }

    /// <summary>Creates the settings of a target, for any host.</summary>
    /// <param name="target">Its host name and secrets are left out.</param>
    public EtcdSshSettings(EtcdSshTarget target)
        : base(target)
    {
    }

    /// <summary>The settings that are given: <c>UserName=ubuntu; JumpHost=bastion</c>.</summary>
    public override string ToString() => string.Join("; ", typeof(EtcdSshOptions).GetProperties()
        .Select(property => (property.Name, Value: property.GetValue(this)))
        .Where(setting => setting.Value is not null).Select(setting => $"{setting.Name}={setting.Value}"));
}
