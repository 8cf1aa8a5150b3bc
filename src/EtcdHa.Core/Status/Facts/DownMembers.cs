namespace EtcdHa.Core.Status.Facts;

/// <summary>Decides why a member is down, for the rules and for the planner.</summary>
internal static class DownMembers
{
    /// <summary>Checks whether the kubelet is already restarting etcd, so that starting it again cannot help.</summary>
    public static bool IsCrashLooping(StatusFacts facts, ExaminedHost host)
        => host.Etcd.HasExited && host.Etcd.IsKubeletRunning && LastErrorsOf(facts, host.Member).Length > 0;

    /// <summary>Checks whether a known cause keeps a member down.</summary>
    public static bool IsExplained(StatusFacts facts, EtcdMember member)
    {
        if (facts.Causes.StoppingCauseOf(member) is not null)
        {
            return true;
        }

        return facts.HostOf(member) is { } host && DuplicateManifests.StopsEtcd(host);
    }

    /// <summary>Checks whether a member has no fault of its own, and only waits for the others.</summary>
    public static bool AwaitsQuorum(StatusFacts facts, EtcdMember member)
    {
        if (facts.HasQuorum || !facts.Runs(member) || facts.IsRouteBlocked(member))
        {
            return false;
        }

        return facts.Topology.Members.Any(other => !facts.Runs(other) || IsExplained(facts, other));
    }

    public static string LastErrorsOf(StatusFacts facts, EtcdMember member) => facts.Causes.ExaminationOf(member)?.LastErrors ?? "";
}
