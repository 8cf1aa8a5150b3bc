# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
kubernetesVersion: v1.31.14
kubeadmApiVersion: v1beta3
managedBy: Kubeadm
imageRepository: registry.example.com/mirror
imageTag: 3.5.15-0
initialClusterToken: none
caKeyHost: none
members:
- name: cp0
  address: 2001:db8::1
