namespace EtcdHa;

/// <summary>The client certificate that is used to connect to etcd.</summary>
public enum EtcdClientIdentity
{
    /// <summary>Connect to etcd with the <c>kube-etcd-healthcheck-client</c> certificate, which the members' health probes use.</summary>
    Healthcheck,

    /// <summary>Connect to etcd with the <c>kube-apiserver-etcd-client</c> certificate, which the API servers use.</summary>
    ApiServer,
}
