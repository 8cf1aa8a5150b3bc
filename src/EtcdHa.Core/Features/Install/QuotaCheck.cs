using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Install;

/// <summary>etcd starts with a quota that its database exceeds, and raises the alarm for the whole cluster at the next write.</summary>
internal static class QuotaCheck
{
    /// <summary>Refuses a plan that lowers the quota of a running member to the size of its database, or below.</summary>
    /// <exception cref="EtcdPlanException"><c>QuotaBelowDatabaseSize</c>.</exception>
    public static void Require(PlanningResult planned)
    {
        foreach (EtcdMember member in planned.Rolling)
        {
            InstallFacts facts = planned.FactsOf(member);
            bool getsManifest = planned.StepsOn(member).Any(step => step.Component == EtcdComponent.StaticPod);
            if (getsManifest && planned.View?.Find(member)?.Health?.DbSize is { } size
                && QuotaIn(facts.Target.Manifest) is { } quota && quota <= size && quota < QuotaIn(facts.Etcd.Manifest))
            {
                throw new EtcdPlanException(EtcdError.QuotaBelowDatabaseSize, member, quota, size) { Subject = member };
            }
        }
    }

    // Null if the quota is unknown. A negative value disables it.
    private static Int128? QuotaIn(string? manifest)
    {
        if (EtcdPod.Parse(manifest) is not { } pod)
        {
            return null;
        }

        Int128? value = EtcdFlagTypes.ParseInteger(pod.Settings.GetValueOrDefault(EtcdQuota.Flag, "0"));
        if (value < 0)
        {
            return long.MaxValue;
        }

        return value == 0 ? EtcdQuota.Default : value;
    }
}
