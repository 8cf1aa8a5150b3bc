using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>What a control plane's host needs to reach etcd, as typed steps.</summary>
internal static class ClientSteps
{
    /// <summary>The certificates directory in the form the steps take: without a slash at the end.</summary>
    /// <exception cref="EtcdHostException"><c>HostPathInvalid</c>: it is not a path from the root, or the root itself.</exception>
    public static string CertificatesDirectory(string path)
    {
        string directory = path.TrimEnd('/') is { Length: > 0 } trimmed ? trimmed : path;
        MemberSteps.RequireFilePath(directory, EtcdTopology.DefaultCertificatesDirectory);
        return directory;
    }

    /// <summary>The files, owned by root: key 0600, certificates 0644. Directories that are there keep their modes: on a control plane they
    /// are kubeadm's, not etcd's.</summary>
    public static IReadOnlyList<HostStep> Files(string certificatesDirectory, IReadOnlyList<StagedFile> files) =>
    [
        new DirectoryStep(UnixPath.Parent(certificatesDirectory), MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(certificatesDirectory, MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(UnixPath.Join(certificatesDirectory, "etcd"), MemberSteps.DirectoryMode, Enforce: false),
        .. MemberSteps.RootFiles(certificatesDirectory, files),
    ];
}
