using System.Management.Automation.Runspaces;
using EtcdHa.Completion;

namespace EtcdHa.Formatting;

/// <summary>Registers PowerShell extended type data, which converts paths to topologies, and values to the module's lists.</summary>
internal static class SessionTypes
{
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

        List<TypeData> types = [];
        foreach (Type adapted in TopologyAdapter.Cmdlets.Keys)
        {
            Type? converter = adapted == typeof(EtcdTopology) ? typeof(TopologyConverter) : null;
            types.Add(new(adapted.FullName) { TypeAdapter = typeof(TopologyAdapter), TypeConverter = converter });
        }

        foreach (Type item in ListItems)
        {
            Type list = typeof(IReadOnlyList<>).MakeGenericType(item);
            types.Add(new(list.FullName) { TypeConverter = typeof(ListConverter<>).MakeGenericType(item) });
        }

        using PowerShell shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        shell.AddCommand(new CmdletInfo("Update-TypeData", cmdlet))
            .AddParameter("TypeData", types.ToArray()).AddParameter("Force").Invoke();
    }
}
