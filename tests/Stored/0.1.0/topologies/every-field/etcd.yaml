# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
name: every-field
kubernetesVersion: v1.33.13
image: registry.example.com/mirror/etcd-custom:3.5.30-0@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
dataDir: /data/etcd
certificatesDir: /etc/etcd/pki
clientPort: 12379
peerPort: 12380
metricsPort: 12381
encryptionAlgorithm: RSA-3072
certificateValidityPeriod: 2160h
caCertificateValidityPeriod: 43800h
healthCheckTimeout: 6m
initialClusterToken: etcd-cluster-0123456789abcdef0123456789abcdef
clusterId: 1a2b3c4d5e6f7a8b
clusterUid: 6f1c2d3e-4a5b-4c6d-8e7f-901a2b3c4d5e
memberListGuessed: true
caKeyHost: infra1
throughSsh: true
cisHardening: true
unmanaged:
- Kubelet
- KubeadmConfig
kubelet:
  dropInPath: /etc/systemd/system/kubelet.service.d/30-etcd.conf
  configPath: /etc/kubernetes/etcd-kubelet.yaml
  generation: ConfigFile
  cgroupDriver: cgroupfs
  containerRuntimeEndpoint: unix:///run/crio/crio.sock
  settings:
    failCgroupV1: false
serverCertSANs:
- etcd.example.com
- 192.0.2.100
peerCertSANs:
- peers.example.com
extraArgs:
- name: quota-backend-bytes
  value: "8589934592"
extraEnvs:
- name: GOGC
  value: "80"
- name: NODE
  valueFrom:
    fieldRef:
      fieldPath: spec.nodeName
omitArgs:
- snapshot-count
patches:
- type: strategic
  patch:
    spec:
      containers:
      - name: etcd
        resources:
          requests:
            memory: 2Gi
- type: merge
  patch:
    metadata:
      labels:
        team: platform
ssh:
  user: deploy
  port: 2222
  identityFile:
  - ~/.ssh/etcd
  - ~/keys/etcd
  certificateFile:
  - ~/.ssh/etcd-user-cert.pub
  identitiesOnly: true
  identityAgent: none
  knownHostsFile:
  - ~/.ssh/etcd_known_hosts
  hostKeyPolicy: AcceptNew
  connectTimeout: 45s
  commandTimeout: 3m
  sudoMode: NonInteractive
  jumpHost:
  - jump@bastion.example.com:2200
  allowWeakAlgorithms: true
controlPlane:
- admin@cp0.example.com
- host: cp1.example.com
  hostKeyPolicy: Strict
  sudoMode: Password
controlPlaneCertificatesDir: /etc/kubernetes/certs
backupSchedule:
  interval: 12h
  timeOfDay: "02:30"
  keepLast: 7
  keepDaily: 3
  keepWeekly: 4
  copy:
    command: rclone copy "$BACKUP_DIR" offsite:etcd-backups/prod
    credentialsFile: /etc/etcdha/backup.env
    timeout: 5m
    encryptionCertificate: "-----BEGIN CERTIFICATE-----\nMIIDDTCCAfWgAwIBAgIUWqx5Iv1yO5qGNXHvtHqHdqI3GzMwDQYJKoZIhvcNAQEL\nBQAwFjEUMBIGA1UEAwwLZXRjZC1iYWNrdXAwHhcNMjcwMTA4MDk0NzA4WhcNMzcw\nMTA1MDk0NzA4WjAWMRQwEgYDVQQDDAtldGNkLWJhY2t1cDCCASIwDQYJKoZIhvcN\nAQEBBQADggEPADCCAQoCggEBAOBmzPjRugs4aLK8pFGZG7AYPtbYHLLnzT9Xa/q0\n4xXkLra3JAmBXbDSnGj0swaD5hF0efLeXeqBFWbOWNJmreVgmQ4JfXArlsamxzmx\nzaQUTtZjWEX4X6rpdbxzzWjEsWWTnXTCMPE0MoVzDvEGyzZxV/i/oklMPKbqH2H3\nyCaWIfrnwYrxjtMU4bEFMJD1N95TQyXdwYzIMadDVJ7zjAd5SpUGhyb8o7wDK7q+\nI+xRoV3t2tgyDMotho1/ve6hrscEncKt20iwQrjN7z01dwTypTyPTjgCkI2xsHQ9\neyOb6q2Xe7a37yIe4pHSSDTPLhZ7LRjqtxaSkU7KtVx706MCAwEAAaNTMFEwHQYD\nVR0OBBYEFNq+j8Zobvp3XmahrYLACGfD1CTLMB8GA1UdIwQYMBaAFNq+j8Zobvp3\nXmahrYLACGfD1CTLMA8GA1UdEwEB/wQFMAMBAf8wDQYJKoZIhvcNAQELBQADggEB\nAI1ZgKMQHFGT0XU/LUr6zbilXxQjWLN/iOOvqD0wVX7BkMT4Px3K8tTuAYrtacem\n3nLASoaX9eW3E5QPL8b52ZEehwlxaY9kmfG/6e02LiCb1Bv+HMTT2PCXMxrlNMlV\nxy1vmqCadCQLSs4L8SVHU/siE1ps5a9UD58GMDkUw9tSEYaKLsrkl1gDFg3HkrhP\nPAJgnnasx/N3dPHamh0RrAEgcnV/oVVOWe7bR1b7b3yQFUrEeSYxuEFScuy8CkQf\nKPw1ekA6IK8wY5Te93djuL7rXN5qJLXn4SheCpvG2Z7sTrnXaGEeY8AD3JHpNXg7\nKVfqRLrYeW+yfN9fWuVmyjw=\n-----END CERTIFICATE-----\n"
members:
- name: infra0
  address: 192.0.2.1
  dnsName: infra0.example.com
  ssh:
    host: login0.example.com
    user: root
    port: 2022
    identityFile:
    - ~/.ssh/infra0
    certificateFile:
    - ~/.ssh/infra0-user-cert.pub
    identitiesOnly: false
    identityAgent: SSH_AUTH_SOCK
    knownHostsFile:
    - ~/.ssh/infra0_known_hosts
    hostKeyPolicy: Pinned
    hostKeyFingerprint: SHA256:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU
    connectTimeout: 20s
    commandTimeout: 1m
    sudoMode: None
    jumpHost: []
    allowWeakAlgorithms: false
    configFile: none
  clientPort: 22379
  peerPort: 22380
  metricsPort: 22381
  serverCertSANs:
  - client0.example.com
  peerCertSANs:
  - peer0.example.com
  extraArgs:
  - name: log-level
    value: debug
  extraEnvs:
  - name: GOMAXPROCS
    value: "4"
  omitArgs:
  - experimental-initial-corrupt-check
  patches:
  - type: json
    patch:
    - op: add
      path: /metadata/labels/zone
      value: a
  kubelet:
    cgroupDriver: systemd
- name: infra1
  address: 192.0.2.2
  ssh: ops@login1.example.com:2023
- name: infra2
  address: 192.0.2.3
  unknownSettings: the host was unreachable
