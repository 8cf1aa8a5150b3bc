using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>The host and member that a check examines, with the expected files and options.</summary>
internal sealed record PreflightSubject(
    EtcdTopology Topology, EtcdMember Member, string HostName, ExpectedFiles Expected, PreflightOptions Options, DateTimeOffset Now)
    : MemberTarget(Topology, Member, HostName, Expected.StagingPath ?? "");
