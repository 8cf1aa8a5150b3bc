using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The input of a preflight check.</summary>
internal sealed record PreflightSubject(
    EtcdTopology Topology, EtcdMember Member, string HostName, ExpectedFiles Expected, PreflightOptions Options, DateTimeOffset Now)
    : MemberTarget(Topology, Member, HostName, Expected.StagingPath ?? "");
