name: deleted-topic-cached-again
description: A delayed UpdateMetadata request returns a deleted topic to the controller's cache, so it cannot be created.
timeouts: fast
kafka: "2.8"
duration: 4s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  brokers: 4
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      unclean.leader.election.enable: false
    replicas: [ [ 3, 2, 4 ] ]
faults:
  - { kill: b3, at: 990ms, for: 600ms }
  - {
      duplicate-messages: "zk1, b1, b2, b3, b4",
      at: 1s,
      for: 1.4s,
      type: UpdateMetadata.request,
      times: 2,
      by: 926ms
    }
admin:
  - { at: 1090ms, delete-topic: orders }
  - {
      at: 1870ms,
      create-topic: orders,
      partitions: 1,
      replicationFactor: 3,
      config: { min.insync.replicas: 2, unclean.leader.election.enable: false }
    }
owed:
  waivers:
    - only-copy-lost
    - disk-lost-records
    - last-replica-lost-records
    - last-known-leader
    - hole-in-log
    - log-replaced
    - members-forgotten
    - transactions-torn
  sends: true
  rereads: true
  outages: true
