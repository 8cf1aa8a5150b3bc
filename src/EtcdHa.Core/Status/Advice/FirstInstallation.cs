using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Advice;

/// <summary>The message that ends the installation of a new cluster.</summary>
internal static class FirstInstallation
{
    public static Message NextSteps(NewCluster cluster)
    {
        (EtcdTopology topology, string stagingPath, bool isComplete, bool canBootstrap, IReadOnlyList<EtcdMember> notChecked) = cluster;
        var folder = new StagingFolder(stagingPath);
        string state = (isComplete, notChecked.Count) switch
        {
            (true, _) => "is installed",
            (_, 0) => "has a quorum, but not all members are healthy",
            _ => $"has a quorum. Not checked: {string.Join(", ", notChecked)}",
        };
        List<Message> lines = [$"The new cluster {topology} {state}."];
        if (folder.Files.Exists(folder.CaKeyPath))
        {
            string copy = topology.Members.FirstOrDefault(topology.HasCaKey) is { } holder ? $", and on {holder}" : "";
            lines.Add($"The CA key is in {folder.CaKeyPath}{copy}. Keep a copy in a safe place: it is needed to renew certificates "
                + "and to add members, and it gives full access to etcd.");
        }

        lines.Add(isComplete ? "Next steps:" : "Next steps, when all members are healthy:");
        if (canBootstrap && !topology.KeepBootstrap)
        {
            StatusFacts built = new(topology, new(stagingPath), [], default);
            lines.Add(StepText.Describe(built.Commands.DisableBootstrap().ToAction(built, EtcdActionTiming.Now)).AsItem());
        }

        Add("Copy the client certificate to the control plane hosts", "Copy-EtcdClientFiles", "-SshTarget <user@host>");
        if (topology.BackupSchedule is null)
        {
            Add("Schedule backups", "Register-EtcdBackupSchedule", "");
        }

        return Message.Join(lines);

        void Add(string step, string cmdlet, string arguments)
        {
            lines.Add($"  - {step}:");
            lines.Add(CommandText.WithStaging(topology, stagingPath, cmdlet, arguments));
        }
    }
}
