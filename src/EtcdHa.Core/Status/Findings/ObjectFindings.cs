using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;
using static EtcdHa.EtcdFindingId;
using static EtcdHa.EtcdFindingSeverity;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Diagnoses the stored objects that an API server cannot read.</summary>
internal static class ObjectFindings
{
    /// <summary>Reports the objects that an API server cannot read. A wrong encryption key looks exactly like damage.</summary>
    public static IEnumerable<Finding> FindUnreadableObjects(StatusFacts facts)
    {
        bool isHeld = facts.ControlPlane.Any(host => host.Stopped.Contains(StoppedControlPlane.Held));
        ControlPlaneCheck[] failing = [.. facts.ControlPlane.Where(host => host.Objects?.Unreadable.Count > 0)];
        if (failing.Length > 0)
        {
            yield return ReportUnreadableObjects(facts, failing, isHeld);
        }
        else if (ApiServerVerdict.BestHostForObjects(facts.ControlPlane) is { } host && host.Objects!.UnlistableTypes!.Count > 0)
        {
            // An extension API server or a conversion webhook may get its Pods only after the end of the hold.
            const string Task = "Run kubectl get for that type to see the error. Check the encryption keys and conversion webhooks.";
            yield return new(
                ObjectsUnreadable, isHeld ? Info : Warning, host.Host, $"{host.Objects.Problem}, but no damaged value was found",
                Proposals.Manual(Effect.Reads, Task));
        }
    }

    private static Finding ReportUnreadableObjects(StatusFacts facts, ControlPlaneCheck[] failing, bool isHeld)
    {
        ObjectKey[] keys = [.. failing.SelectMany(host => host.Objects!.Unreadable).Distinct()];
        ObjectKey[] damaged = [.. keys.Where(key => isHeld && IsDamaged(facts, key))];
        Proposal compare = Proposals.Manual(
            Effect.Reads,
            "Compare the file in --encryption-provider-config on all control plane hosts. Each needs every key that has been used. "
                + "Replace no key, and delete no object. See \"kubectl cannot list one resource type\" in about_EtcdHa_Troubleshooting.");
        return new(
            ObjectsUnreadable, Critical, null,
            $"the API server cannot read {string.Join("; ", keys.Select(key => DescribeKey(facts, key)))}",
            compare.When(damaged.Length < keys.Length), DeleteKeys(facts, damaged))
        {
            Members = [.. failing.Select(host => host.Host)],
            IsCause = true,
            Runbook = isHeld ? null : Runbooks.For(ApiServerNotReady, facts.Topology),
        };
    }

    private static bool IsDamaged(StatusFacts facts, ObjectKey objectKey)
    {
        // An API server that was not queried may be the one that has the encryption key.
        if (facts.UnlistedApiServers.Count > 0)
        {
            return false;
        }

        IEnumerable<ControlPlaneCheck> withApiServer = facts.ControlPlane.Where(host => host.ApiServer?.Exists != false);
        return withApiServer.All(host => host.Objects?.UnreadableDespiteEncryptionKey.Contains(objectKey) == true);
    }

    private static string DescribeKey(StatusFacts facts, ObjectKey key)
    {
        string[] readers = [.. facts.ControlPlane.Where(host => host.Objects?.Readable.Contains(key) == true).Select(host => host.Host)];
        return readers.Length == 0 ? key.Text : $"{key.Text}, which is intact and readable on {string.Join(", ", readers)}";
    }

    // The API server cannot delete what it cannot read, so the commands use etcd's gateway.
    private static Proposal DeleteKeys(StatusFacts facts, ObjectKey[] keys)
    {
        EtcdMember member = facts.View.Endpoint ?? facts.Topology.Members[0];
        List<string> commands = [];
        foreach (ObjectKey key in keys)
        {
            string request = $$"""{"key":"{{Convert.ToBase64String(Encoding.UTF8.GetBytes(key.Text))}}"}""";
            commands.Add(ShellSteps.Request(facts.Topology, member, "kv/deleterange", request));
        }

        string loss = $"{string.Join(", ", keys.AsEnumerable())}, unless you have an older backup or the manifests";
        return Proposals.Shell(Effect.DeletesKeys, "Delete the damaged values from etcd.", [member], commands)
            .When(keys.Length > 0)
            .Discarding(loss, Questions.HasEarlierKeys);
    }
}
