name: transactions
description: >-
  Version 2 transactions copy each record exactly once. Run it with --real.
kafka: 4.4
timeouts: fast
duration: 25s
cluster:
  controllers: 1
  config:
    min.insync.replicas: 2
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 1
topics:
  - { name: orders, partitions: 2 }
  - { name: done, partitions: 2 }
producers:
  - { topics: [orders], rate: 5, keys: 4 }
apps:
  - { module: ./target/relay.jar, count: 2, args: [transactions] }
checks: [./all-done.js, ./settled-once.js]
faults:
  - { kill: leader(done-0), at: 12s, for: 3s }
nemesis:
  kinds: [kill, pause, partition, reset]
  intensity: low
  clients: true
