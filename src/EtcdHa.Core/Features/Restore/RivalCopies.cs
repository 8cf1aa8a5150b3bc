using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Rules;
using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Features.Restore;

/// <summary>The copies that may be newer than the source of a restore. The status adds the step that uses each of them.</summary>
internal sealed record RivalCopies(ClusterFacts Facts, RestoreRequest Request, DataCopy Source, IReadOnlyList<DataCopy> Rivals)
{
    public EtcdClusterException Refusal(Func<DataCopy, Message> describe)
    {
        CommandLine confirmation = Request.CommandWith?.Invoke(Source.Path) ?? new($"-BackupPath {CommandText.Quote(Source.Path)}");
        Message choices = Message.Join(Rivals.Select(copy => describe(copy).AsItem()));
        return new(EtcdError.RestoreSourceNotNewest, Facts.Topology, choices, Source, confirmation)
        {
            Subject = Facts.Topology,
            Evidence = this,
        };
    }
}
