# yaml-language-server: $schema=../../src/EtcdHa.Core/Configuration/Topology/etcd-topology.schema.json
# The lab's three hosts. Kubernetes 1.33 is the newest version whose etcd, 3.5, Debian packages. `lab up` copies this file next to the lab's
# keys, with that lab's paths and the tag of its newest 3.5 image. The images come from Debian's current suites.
apiVersion: etcdha/v1
kind: EtcdTopology
kubernetesVersion: v1.33.13
imageTag: 3.5.30-0
encryptionAlgorithm: ECDSA-P256
ssh:
  user: ubuntu
  identityFile: [/run/etcdha-lab/id_ed25519]
  knownHostsFile: [/run/etcdha-lab/known_hosts]
members:
- name: infra0
  address: 10.0.0.6
- name: infra1
  address: 10.0.0.7
- name: infra2
  address: 10.0.0.8
