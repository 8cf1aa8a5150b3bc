# yaml-language-server: $schema=etcd-topology.schema.json
# An etcd cluster topology for EtcdHa. Omitted fields use their default values.
apiVersion: etcdha/v1
kind: EtcdTopology
name: prod
kubernetesVersion: v1.33.13
imageTag: 3.5.16-0
encryptionAlgorithm: ECDSA-P256
caKeyHost: infra0
ssh:
  user: ubuntu
backupSchedule:
  interval: 12h
  timeOfDay: "02:30"
  keepLast: 7
  keepDaily: 3
  keepWeekly: 4
  copy:
    command: cp -R "$BACKUP_DIR"/. "$TARGET"
    credentialsFile: /etc/etcdha/backup.env
    timeout: 5m
    encryptionCertificate: "-----BEGIN CERTIFICATE-----\nMIIDDTCCAfWgAwIBAgIUWqx5Iv1yO5qGNXHvtHqHdqI3GzMwDQYJKoZIhvcNAQEL\nBQAwFjEUMBIGA1UEAwwLZXRjZC1iYWNrdXAwHhcNMjcwMTA4MDk0NzA4WhcNMzcw\nMTA1MDk0NzA4WjAWMRQwEgYDVQQDDAtldGNkLWJhY2t1cDCCASIwDQYJKoZIhvcN\nAQEBBQADggEPADCCAQoCggEBAOBmzPjRugs4aLK8pFGZG7AYPtbYHLLnzT9Xa/q0\n4xXkLra3JAmBXbDSnGj0swaD5hF0efLeXeqBFWbOWNJmreVgmQ4JfXArlsamxzmx\nzaQUTtZjWEX4X6rpdbxzzWjEsWWTnXTCMPE0MoVzDvEGyzZxV/i/oklMPKbqH2H3\nyCaWIfrnwYrxjtMU4bEFMJD1N95TQyXdwYzIMadDVJ7zjAd5SpUGhyb8o7wDK7q+\nI+xRoV3t2tgyDMotho1/ve6hrscEncKt20iwQrjN7z01dwTypTyPTjgCkI2xsHQ9\neyOb6q2Xe7a37yIe4pHSSDTPLhZ7LRjqtxaSkU7KtVx706MCAwEAAaNTMFEwHQYD\nVR0OBBYEFNq+j8Zobvp3XmahrYLACGfD1CTLMB8GA1UdIwQYMBaAFNq+j8Zobvp3\nXmahrYLACGfD1CTLMA8GA1UdEwEB/wQFMAMBAf8wDQYJKoZIhvcNAQELBQADggEB\nAI1ZgKMQHFGT0XU/LUr6zbilXxQjWLN/iOOvqD0wVX7BkMT4Px3K8tTuAYrtacem\n3nLASoaX9eW3E5QPL8b52ZEehwlxaY9kmfG/6e02LiCb1Bv+HMTT2PCXMxrlNMlV\nxy1vmqCadCQLSs4L8SVHU/siE1ps5a9UD58GMDkUw9tSEYaKLsrkl1gDFg3HkrhP\nPAJgnnasx/N3dPHamh0RrAEgcnV/oVVOWe7bR1b7b3yQFUrEeSYxuEFScuy8CkQf\nKPw1ekA6IK8wY5Te93djuL7rXN5qJLXn4SheCpvG2Z7sTrnXaGEeY8AD3JHpNXg7\nKVfqRLrYeW+yfN9fWuVmyjw=\n-----END CERTIFICATE-----\n"
members:
- name: infra0
  address: 10.0.0.6
- name: infra1
  address: 10.0.0.7
- name: infra2
  address: 10.0.0.8
clusterId: "9aa9dc669b7c236e"
clusterUid: "c291006f-e79e-498a-afcd-33a7aa681096"
