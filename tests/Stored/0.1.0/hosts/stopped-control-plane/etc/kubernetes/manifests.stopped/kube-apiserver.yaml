# A placeholder for the manifest that kubeadm writes.
