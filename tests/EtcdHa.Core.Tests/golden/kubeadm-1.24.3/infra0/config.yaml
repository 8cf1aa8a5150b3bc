apiVersion: "kubeadm.k8s.io/v1beta3"
kind: InitConfiguration
nodeRegistration:
    name: infra0
localAPIEndpoint:
    advertiseAddress: 10.0.0.6
---
apiVersion: "kubeadm.k8s.io/v1beta3"
kind: ClusterConfiguration
kubernetesVersion: v1.24.3
etcd:
    local:
        serverCertSANs:
        - "10.0.0.6"
        peerCertSANs:
        - "10.0.0.6"
        extraArgs:
            initial-cluster: infra0=https://10.0.0.6:2380,infra1=https://10.0.0.7:2380,infra2=https://10.0.0.8:2380
            initial-cluster-state: new
            name: infra0
            listen-peer-urls: https://10.0.0.6:2380
            listen-client-urls: https://10.0.0.6:2379
            advertise-client-urls: https://10.0.0.6:2379
            initial-advertise-peer-urls: https://10.0.0.6:2380
