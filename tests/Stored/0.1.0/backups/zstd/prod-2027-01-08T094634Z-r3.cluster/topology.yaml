# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
name: prod
kubernetesVersion: v1.33.13
imageTag: 3.5.16-0
encryptionAlgorithm: ECDSA-P256
initialClusterToken: etcd-cluster-7981e0a972082403fda6ab85fdced42f
clusterId: 9aa9dc669b7c236e
clusterUid: c291006f-e79e-498a-afcd-33a7aa681096
caKeyHost: infra0
ssh:
  user: ubuntu
members:
- name: infra0
  address: 10.0.0.6
- name: infra1
  address: 10.0.0.7
- name: infra2
  address: 10.0.0.8
