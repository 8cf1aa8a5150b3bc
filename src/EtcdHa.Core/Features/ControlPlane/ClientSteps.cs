using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>The host steps that install the files a control plane host needs to connect to etcd.</summary>
internal static class ClientSteps
{
    /// <summary>Returns the certificates directory without a trailing slash, as the steps require.</summary>
    /// <exception cref="EtcdHostException"><c>HostPathInvalid</c>: the path is not absolute, or is the root directory.</exception>
    public static string CertificatesDirectory(string path)
    {
        string directory = path.TrimEnd('/') is { Length: > 0 } trimmed ? trimmed : path;
        MemberSteps.RequireFilePath(directory, EtcdTopology.DefaultCertificatesDirectory);
        return directory;
    }

    /// <summary>
    /// Returns the steps that write the files, owned by root: the key with mode 0600, the certificates with 0644. Existing directories keep
    /// their modes, because on a control plane host they belong to kubeadm.
    /// </summary>
    public static IReadOnlyList<HostStep> Files(string certificatesDirectory, IReadOnlyList<StagedFile> files) =>
    [
        new DirectoryStep(UnixPath.Parent(certificatesDirectory), MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(certificatesDirectory, MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(UnixPath.Join(certificatesDirectory, "etcd"), MemberSteps.DirectoryMode, Enforce: false),
        .. MemberSteps.RootFiles(certificatesDirectory, files),
    ];
}
