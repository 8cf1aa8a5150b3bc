using System.Management.Automation.Runspaces;

namespace EtcdHa.Formatting;

/// <summary>Registers PowerShell extended type data, such as alias properties, for the module's types.</summary>
internal static class SessionTypes
{
    // Former property names, kept as aliases for existing scripts. They are hidden from tables, CSV and JSON.
    private static readonly (Type Type, string Former, string Name)[] FormerNames =
    [
        (typeof(EtcdTopology), "ExtraArg", nameof(EtcdTopology.ExtraArgs)),
        (typeof(EtcdTopology), "ExtraEnv", nameof(EtcdTopology.ExtraEnvs)),
        (typeof(EtcdTopology), "ServerCertSan", nameof(EtcdTopology.ServerCertSans)),
        (typeof(EtcdTopology), "PeerCertSan", nameof(EtcdTopology.PeerCertSans)),
        (typeof(EtcdMember), "ExtraArg", nameof(EtcdMember.ExtraArgs)),
        (typeof(EtcdMember), "ExtraEnv", nameof(EtcdMember.ExtraEnvs)),
        (typeof(EtcdMember), "ServerCertSan", nameof(EtcdMember.ServerCertSans)),
        (typeof(EtcdMember), "PeerCertSan", nameof(EtcdMember.PeerCertSans)),
        (typeof(EtcdPlan), "Warning", nameof(EtcdPlan.Warnings)),
        (typeof(EtcdPlan), "Host", nameof(EtcdPlan.Hosts)),
        (typeof(EtcdPlan), "Step", nameof(EtcdPlan.Steps)),
        (typeof(EtcdFileCheck), "Finding", nameof(EtcdFileCheck.Findings)),
        (typeof(EtcdEndpointHealth), "Alarm", nameof(EtcdEndpointHealth.Alarms)),
        (typeof(EtcdQuorum), "Problem", nameof(EtcdQuorum.Problems)),
        (typeof(EtcdQuorumMember), "PeerUrl", nameof(EtcdQuorumMember.PeerUrls)),
        (typeof(EtcdExternalConfig), "Endpoint", nameof(EtcdExternalConfig.Endpoints)),
    ];

    private static readonly Type[] ListItems =
    [
        typeof(string), typeof(EtcdNameValue), typeof(EtcdEnvironmentVariable), typeof(EtcdPatch), typeof(EtcdMember),
        typeof(EtcdSshTarget),
    ];

    /// <summary>
    /// Registers the type data in the current runspace. A .ps1xml file would fail to load if the module had already been imported from
    /// another folder.
    /// </summary>
    public static void Add()
    {
        // Calling Update-TypeData by name would import its module, which would double the import time of EtcdHa.
        if (Type.GetType("Microsoft.PowerShell.Commands.UpdateTypeDataCommand, Microsoft.PowerShell.Commands.Utility") is not { } cmdlet)
        {
            // A custom PowerShell host may lack Update-TypeData.
            return;
        }

        Dictionary<string, TypeData> types = [];
        foreach ((Type type, string former, string name) in FormerNames)
        {
            types.TryAdd(type.FullName!, new TypeData(type));
            types[type.FullName!].Members.Add(former, new AliasPropertyData(former, name) { IsHidden = true });
        }

        foreach (Type item in ListItems)
        {
            Type list = typeof(IReadOnlyList<>).MakeGenericType(item);
            types[list.FullName!] = new(list.FullName) { TypeConverter = typeof(ListConverter<>).MakeGenericType(item) };
        }

        using PowerShell shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        shell.AddCommand(new CmdletInfo("Update-TypeData", cmdlet))
            .AddParameter("TypeData", types.Values.ToArray()).AddParameter("Force").Invoke();
    }
}
