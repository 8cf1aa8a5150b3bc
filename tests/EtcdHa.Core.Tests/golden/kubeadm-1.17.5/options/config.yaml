apiVersion: "kubeadm.k8s.io/v1beta2"
kind: InitConfiguration
nodeRegistration:
    name: infra0
localAPIEndpoint:
    advertiseAddress: "fd00:10::6"
---
apiVersion: "kubeadm.k8s.io/v1beta2"
kind: ClusterConfiguration
kubernetesVersion: v1.17.5
etcd:
    local:
        imageRepository: registry.example/mirror
        dataDir: /srv/etcd
        serverCertSANs:
        - "fd00:10::6"
        - "etcd.example.com"
        - "192.0.2.1"
        peerCertSANs:
        - "fd00:10::6"
        - "*.peers.example.com"
        extraArgs:
            initial-cluster: infra0=https://[fd00:10::6]:2380,infra1=https://[fd00:10::7]:2380,infra2=https://[fd00:10::8]:2380
            initial-cluster-state: new
            initial-cluster-token: golden
            name: infra0
            listen-peer-urls: https://[fd00:10::6]:2380
            listen-client-urls: https://[fd00:10::6]:2379
            advertise-client-urls: https://[fd00:10::6]:2379
            initial-advertise-peer-urls: https://[fd00:10::6]:2380
            snapshot-count: "5000"
            quota-backend-bytes: "8589934592"
            auto-compaction-retention: 1h
