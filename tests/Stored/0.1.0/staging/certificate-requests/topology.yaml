# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
name: company
kubernetesVersion: v1.33.13
encryptionAlgorithm: ECDSA-P256
initialClusterToken: etcd-cluster-bb52a0681d237ca76276cf920b495947
members:
- name: infra0
  address: 10.0.0.6
