using System.Text;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>Copies kubeadmcfg.yaml and the pki directory to the host.</summary>
internal sealed class FilesPhase : HostPhase
{
    public override EtcdPlanPhase PlanPhase => EtcdPlanPhase.Files;
    public override string ProgressText => "Copying files";

    public override IEnumerable<HostQuery> Queries(MemberTarget target)
    {
        string above = UnixPath.Parent(target.Topology.CertificatesDirectory);
        yield return new HostQuery("") { Steps = [new DirectoryStep(above, MemberSteps.DirectoryMode, Enforce: false)] };
        yield return MemberFilesChecker.Query(target, target.Expected(), default);
    }

    public override IReadOnlyList<StepChange> Decide(MemberFacts facts, StagedMemberPlan staged, PhaseFindings findings)
    {
        RequireKeptKeys(facts, staged);
        return MemberFilesCopier.Decide(
            facts.Target, MemberSteps.MemberFiles(facts.Target.Topology, staged.Pki, staged.KubeadmConfig), facts.State);
    }

    public override Task ApplyAsync(HostSession session, MemberTarget target, StepTools tools, CancellationToken cancellationToken)
    {
        // Read the member's private keys from the staging folder as late as possible, after connecting to the member's host. This keeps the
        // keys out of memory while EtcdHa is still working on other members.
        (IReadOnlyList<StagedFile> pki, string config) = StagedMember.Read(
            target.StagingPath, target.Member, target.IncludesCaKey(), isPlanned: true);
        return MemberFilesCopier.CopyAsync(
            session, target, MemberSteps.MemberFiles(target.Topology, pki, config), replaceCa: false, tools, cancellationToken);
    }

    public override IEnumerable<EtcdDifference> Compare(MemberDifferences host) => host.OfFiles();

    // Checks that each of the member's private keys that the staging folder lacks still exists on the member's host and matches its
    // certificate. The CA's private key is not checked, because etcd does not need it and the operator may store it elsewhere.
    private static void RequireKeptKeys(MemberFacts facts, StagedMemberPlan staged)
    {
        IReadOnlyList<string> names = KubeadmCertificates.FilesOf(facts.Target.Expected().IncludesCaKey);
        string[] kept =
        [
            .. names.Where(name => StagedFile.IsKeyPath(name) && name != KubeadmCertificates.CaKeyFile)
                .Except(staged.Pki.Select(f => f.RelativePath)),
        ];
        if (kept.Length == 0)
        {
            return;
        }

        MemberFilesInspection found = MemberFilesInspection.Read(facts.Answer, names);
        string[] wrong = [.. kept.Where(name => !IsKept(name))];
        if (wrong.Length > 0)
        {
            (string host, string folder) = (facts.Target.HostName, facts.Target.Topology.CertificatesDirectory);
            throw new EtcdHostException(EtcdError.HostPrivateKeysMissing, host, folder, string.Join(", ", wrong))
            {
                Subject = facts.Member,
            };
        }

        // Checks whether the host still has the private key for a certificate in the staging folder. Comparing the key with the certificate
        // requires openssl on the host. If openssl is missing, this method checks only that the key file exists, and that the host and the
        // staging folder have the same certificate.
        bool IsKept(string name)
        {
            string certificate = name[..^".key".Length] + ".crt";
            return PathOf(name).Kind == PathKind.File
                && (staged.Pki.First(f => f.RelativePath == certificate).Content is not { } pem
                    || (found.PublicKey(name) is { } key
                        ? CertificateChecks.IsKeyOf(Encoding.UTF8.GetString(pem.Span), key)
                        : PathOf(certificate).Sha256 == Sha256Sum.Of(pem.Span)));
        }

        PathState PathOf(string name) => facts.State.Paths[UnixPath.Join(facts.Target.Topology.CertificatesDirectory, name)];
    }
}
