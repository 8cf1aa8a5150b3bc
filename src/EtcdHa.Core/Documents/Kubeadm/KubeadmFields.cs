namespace EtcdHa.Core.Documents.Kubeadm;

/// <summary>
/// The valid field names of each kubeadm API version, from kubeadm's apis/kubeadm/*/types.go. Fields that do not affect etcd are listed
/// too, so that they are not reported as misspelled.
/// </summary>
internal sealed record KubeadmFields(string ApiVersion)
{
    private static readonly string[] TypeMeta = ["apiVersion", "kind"];

    private bool IsV1Beta4 => ApiVersion == "v1beta4";
    private bool SinceV1Beta2 => ApiVersion is not "v1beta1";
    private bool SinceV1Beta3 => ApiVersion is "v1beta3" or "v1beta4";

    public IReadOnlyList<string> InitConfiguration =>
    [
        .. TypeMeta, "bootstrapTokens", "nodeRegistration", "localAPIEndpoint",
        .. When(SinceV1Beta2, "certificateKey"),
        .. When(SinceV1Beta3, "skipPhases", "patches"),
        .. When(IsV1Beta4, "dryRun", "timeouts"),
    ];

    public IReadOnlyList<string> ClusterConfiguration =>
    [
        .. TypeMeta, "etcd", "networking", "kubernetesVersion", "controlPlaneEndpoint", "apiServer", "controllerManager", "scheduler",
        "dns", "certificatesDir", "imageRepository", "featureGates", "clusterName",
        .. When(!SinceV1Beta3, "useHyperKubeImage"),
        .. When(IsV1Beta4, "proxy", "encryptionAlgorithm", "certificateValidityPeriod", "caCertificateValidityPeriod"),
    ];

    public IReadOnlyList<string> NodeRegistration =>
    [
        "name", "criSocket", "taints", "kubeletExtraArgs",
        .. When(SinceV1Beta2, "ignorePreflightErrors"),
        .. When(SinceV1Beta3, "imagePullPolicy"),
        .. When(IsV1Beta4, "imagePullSerial"),
    ];

    public IReadOnlyList<string> LocalApiEndpoint { get; } = ["advertiseAddress", "bindPort"];

    public IReadOnlyList<string> Timeouts { get; } =
    [
        "controlPlaneComponentHealthCheck", "kubeletHealthCheck", "kubernetesAPICall", "etcdAPICall", "tlsBootstrap", "discovery",
        "upgradeManifests",
    ];

    public IReadOnlyList<string> ApiServer =>
    [
        "extraArgs", "extraVolumes", "certSANs",
        .. When(!IsV1Beta4, "timeoutForControlPlane"),
        .. When(IsV1Beta4, "extraEnvs"),
    ];

    public IReadOnlyList<string> Etcd { get; } = ["local", "external"];

    public IReadOnlyList<string> LocalEtcd =>
    [
        "imageRepository", "imageTag", "dataDir", "extraArgs", "serverCertSANs", "peerCertSANs", .. When(IsV1Beta4, "extraEnvs"),
    ];

    private static string[] When(bool condition, params string[] fields) => condition ? fields : [];
}
