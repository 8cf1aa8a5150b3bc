using System.Management.Automation.Runspaces;
using System.Xml.Linq;

namespace EtcdHa.Formatting;

/// <summary>What a session is told of the module's types beside their views.</summary>
internal static class SessionTypes
{
    // The names that lists had before they were plural: scripts that use them go on working. They are hidden, and so in no table, CSV or
    // JSON.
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

    /// <summary>Tells the runspace; a types file would be refused where the module was imported before from another
    /// folder.</summary>
    public static void Add()
    {
        // By its public type: to find it by name PowerShell would import its module first, which takes as long as all of ours.
        if (Type.GetType("Microsoft.PowerShell.Commands.UpdateTypeDataCommand, Microsoft.PowerShell.Commands.Utility") is not { } cmdlet)
        {
            // A host of its own, without PowerShell's utilities.
            return;
        }

        Dictionary<string, TypeData> types = ListedProperties();
        foreach ((Type type, string former, string name) in FormerNames)
        {
            types.TryAdd(type.FullName!, new TypeData(type));
            types[type.FullName!].Members.Add(former, new AliasPropertyData(former, name) { IsHidden = true });
        }

        using PowerShell shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        shell.AddCommand(new CmdletInfo("Update-TypeData", cmdlet))
            .AddParameter("TypeData", types.Values.ToArray()).AddParameter("Force").Invoke();
    }

    // Where a line gives several types, PowerShell shows all but the first as lists: of what their own views show.
    private static Dictionary<string, TypeData> ListedProperties()
    {
        using Stream views = typeof(SessionTypes).Assembly.GetManifestResourceStream("EtcdHa.Formatting.Views.xml")!;
        return XDocument.Load(views).Root!.Elements().Where(view => view.HasElements && view.Attribute("View") is null).ToDictionary(
            view => "EtcdHa." + view.Attribute("Type")!.Value,
            view => new TypeData("EtcdHa." + view.Attribute("Type")!.Value)
            {
                DefaultDisplayPropertySet = new PropertySetData(view.Elements("Column").Select(column => column.Value)),
            });
    }
}
