apiVersion: "kubeadm.k8s.io/v1beta4"
kind: InitConfiguration
nodeRegistration:
    name: infra0
localAPIEndpoint:
    advertiseAddress: 10.0.0.6
---
apiVersion: "kubeadm.k8s.io/v1beta4"
kind: ClusterConfiguration
kubernetesVersion: v1.33.13
encryptionAlgorithm: ECDSA-P256
etcd:
    local:
        serverCertSANs:
        - "10.0.0.6"
        peerCertSANs:
        - "10.0.0.6"
        extraArgs:
        - name: initial-cluster
          value: infra0=https://10.0.0.6:2380
        - name: initial-cluster-state
          value: new
        - name: initial-cluster-token
          value: etcd-cluster-bb52a0681d237ca76276cf920b495947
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
