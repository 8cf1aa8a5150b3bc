apiVersion: "kubeadm.k8s.io/v1beta4"
kind: InitConfiguration
nodeRegistration:
    name: infra0
localAPIEndpoint:
    advertiseAddress: 10.0.0.6
---
apiVersion: "kubeadm.k8s.io/v1beta4"
kind: ClusterConfiguration
kubernetesVersion: v1.33.14
encryptionAlgorithm: ECDSA-P256
etcd:
    local:
        imageTag: 3.5.30-0
        serverCertSANs:
        - "10.0.0.6"
        peerCertSANs:
        - "10.0.0.6"
        extraArgs:
        - name: initial-cluster
          value: infra0=https://10.0.0.6:2380,infra1=https://10.0.0.7:2380
        - name: initial-cluster-state
          value: existing
        - name: initial-cluster-token
          value: etcd-cluster-5e84409f28c34b5b8bb1527a4574505f
        - name: name
          value: infra0
        - name: listen-peer-urls
          value: https://10.0.0.6:2380
        - name: listen-client-urls
          value: https://10.0.0.6:2379
        - name: advertise-client-urls
          value: https://10.0.0.6:2379
        - name: initial-advertise-peer-urls
          value: https://10.0.0.6:2380
