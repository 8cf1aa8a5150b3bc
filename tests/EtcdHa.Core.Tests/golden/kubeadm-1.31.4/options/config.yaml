apiVersion: "kubeadm.k8s.io/v1beta4"
kind: InitConfiguration
nodeRegistration:
    name: infra0
localAPIEndpoint:
    advertiseAddress: "fd00:10::6"
---
apiVersion: "kubeadm.k8s.io/v1beta4"
kind: ClusterConfiguration
kubernetesVersion: v1.31.4
encryptionAlgorithm: ECDSA-P256
certificateValidityPeriod: 2160h
caCertificateValidityPeriod: 24000h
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
        - name: initial-cluster
          value: infra0=https://[fd00:10::6]:2380,infra1=https://[fd00:10::7]:2380,infra2=https://[fd00:10::8]:2380
        - name: initial-cluster-state
          value: new
        - name: initial-cluster-token
          value: golden
        - name: name
          value: infra0
        - name: listen-peer-urls
          value: https://[fd00:10::6]:2380
        - name: listen-client-urls
          value: https://[fd00:10::6]:2379
        - name: advertise-client-urls
          value: https://[fd00:10::6]:2379
        - name: initial-advertise-peer-urls
          value: https://[fd00:10::6]:2380
        - name: snapshot-count
          value: "5000"
        - name: quota-backend-bytes
          value: "8589934592"
        - name: auto-compaction-retention
          value: 1h
        - name: log-level
          value: warn
        - name: log-level
          value: debug
        extraEnvs:
        - name: GOMAXPROCS
          value: "2"
