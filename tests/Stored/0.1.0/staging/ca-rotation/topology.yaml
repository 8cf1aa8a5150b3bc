# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
name: prod
kubernetesVersion: v1.33.14
imageTag: 3.5.30-0
encryptionAlgorithm: ECDSA-P256
initialClusterToken: etcd-cluster-5e84409f28c34b5b8bb1527a4574505f
clusterId: 9f37684c32408f0d
clusterUid: c291006f-e79e-498a-afcd-33a7aa681096
caKeyHost: infra0
ssh:
  user: ubuntu
backupSchedule:
  interval: 4h
  keepLast: 5
members:
- name: infra0
  address: 10.0.0.6
- name: infra1
  address: 10.0.0.7
