using System.Management.Automation.Runspaces;

namespace EtcdHa.Formatting;

/// <summary>Registers the extended type data of the module's types.</summary>
internal static class SessionTypes
{
    // Former names of list properties, kept as aliases for existing scripts. Hidden aliases do not appear in tables, CSV or JSON.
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
        (typeof(EtcdRun), "Step", nameof(EtcdRun.Steps)),
        (typeof(EtcdRun), "FileCheck", nameof(EtcdRun.Files)),
        (typeof(EtcdFileCheck), "Finding", nameof(EtcdFileCheck.Findings)),
        (typeof(EtcdEndpointHealth), "Alarm", nameof(EtcdEndpointHealth.Alarms)),
        (typeof(EtcdQuorum), "Problem", nameof(EtcdQuorum.Problems)),
        (typeof(EtcdQuorumMember), "PeerUrl", nameof(EtcdQuorumMember.PeerUrls)),
        (typeof(EtcdExternalConfig), "Endpoint", nameof(EtcdExternalConfig.Endpoints)),
    ];

    /// <summary>Adds the type data to the current runspace.</summary>
    /// <remarks>A types file would fail to load if the module had already been imported from another folder.</remarks>
    public static void Add()
    {
        // Calling Update-TypeData by name would import its module, which would double the import time of EtcdHa.
        if (Type.GetType("Microsoft.PowerShell.Commands.UpdateTypeDataCommand, Microsoft.PowerShell.Commands.Utility") is not { } cmdlet)
        {
            // A custom PowerShell host may not include the utility cmdlets.
            return;
        }

        Dictionary<string, TypeData> types = [];
        foreach ((Type type, string former, string name) in FormerNames)
        {
            types.TryAdd(type.FullName!, new TypeData(type));
            types[type.FullName!].Members.Add(former, new AliasPropertyData(former, name) { IsHidden = true });
        }

        using PowerShell shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        shell.AddCommand(new CmdletInfo("Update-TypeData", cmdlet))
            .AddParameter("TypeData", types.Values.ToArray()).AddParameter("Force").Invoke();
    }
}
