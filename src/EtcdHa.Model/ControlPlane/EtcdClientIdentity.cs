namespace EtcdHa;

/// <summary>The client certificate that is used to connect to etcd.</summary>
public enum EtcdClientIdentity
{
    /// <summary><c>kube-etcd-healthcheck-client</c>, which the members' health probes use.</summary>
    Healthcheck,

    /// <summary><c>kube-apiserver-etcd-client</c>, which the API servers use.</summary>
    ApiServer,
}
