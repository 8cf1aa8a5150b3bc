# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
kubernetesVersion: v1.33.13
initialClusterToken: etcd-cluster-dc2fa4e8c88add41c4cbdf6c7a25e665
initialClusterTokenGenerated: true
members:
- name: infra0
  address: 10.0.0.6
- name: infra1
  address: 10.0.0.7
- name: infra2
  address: 10.0.0.8
