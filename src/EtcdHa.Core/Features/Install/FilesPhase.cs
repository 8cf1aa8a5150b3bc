using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>kubeadmcfg.yaml and the pki tree come to the host.</summary>
internal sealed class FilesPhase : HostPhase
{
    public override EtcdPlanPhase Part => EtcdPlanPhase.Files;
    public override string Doing => "Copying files";

    public override IEnumerable<HostQuery> Queries(MemberSite site)
    {
        string above = UnixPath.Parent(site.Topology.CertificatesDirectory);
        yield return new HostQuery("") { Steps = [new DirectoryStep(above, MemberSteps.DirectoryMode, Enforce: false)] };
        yield return MemberFilesChecker.Query(site, site.Expected(), default);
    }

    public override IReadOnlyList<StepChange> Decide(MemberLook look, StagedMemberPlan staged, PhaseFindings findings)
    {
        RequireKeptKeys(look, staged);
        return MemberFilesCopier.Decide(
            look.Site, MemberSteps.MemberFiles(look.Site.Topology, staged.Pki, staged.KubeadmConfig), look.State);
    }

    public override Task ApplyAsync(HostSession session, MemberSite site, StepTools tools, CancellationToken cancellationToken)
    {
        // Read when connected: keys are not kept in memory while other hosts are worked on.
        (IReadOnlyList<StagedFile> pki, string config) = StagedMember.Read(
            site.StagingPath, site.Member, site.IncludesCaKey(), isPlanned: true);
        return MemberFilesCopier.CopyAsync(
            session, site, MemberSteps.MemberFiles(site.Topology, pki, config), replaceAuthority: false, tools, cancellationToken);
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.OfFiles();

    // Keys that the staging folder no longer has must be on the host, and its certificates'. The CA's, which no etcd reads, may be kept
    // elsewhere.
    private static void RequireKeptKeys(MemberLook look, StagedMemberPlan staged)
    {
        IReadOnlyList<string> names = KubeadmCertificates.FilesOf(look.Site.Expected().IncludesCaKey);
        string[] kept =
        [
            .. names.Where(name => StagedFile.IsKeyPath(name) && name != KubeadmCertificates.AuthorityKeyFile)
                .Except(staged.Pki.Select(f => f.RelativePath)),
        ];
        if (kept.Length == 0)
        {
            return;
        }

        MemberFilesInspection found = MemberFilesInspection.Read(look.Answer, names);
        string[] wrong = [.. kept.Where(name => !IsKept(name))];
        if (wrong.Length > 0)
        {
            (string host, string folder) = (look.Site.HostName, look.Site.Topology.CertificatesDirectory);
            throw new EtcdHostException("HostKeysMissing", host, folder, string.Join(", ", wrong)) { Subject = look.Member };
        }

        // Without openssl on the host the certificate beside it stands for the key.
        bool IsKept(string name)
        {
            string certificate = name[..^".key".Length] + ".crt";
            return PathOf(name).Kind == PathKind.File
                && (staged.Pki.First(f => f.RelativePath == certificate).Content is not { } pem
                    || (found.PublicKey(name) is { } key
                        ? CertificateChecks.IsKeyOf(Encoding.UTF8.GetString(pem.Span), key)
                        : PathOf(certificate).Sha256 == Sha256Sum.Of(pem.Span)));
        }

        PathState PathOf(string name) => look.State.Paths[UnixPath.Join(look.Site.Topology.CertificatesDirectory, name)];
    }
}
