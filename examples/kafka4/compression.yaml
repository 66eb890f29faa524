name: compression
description: >-
  Compaction rewrites batches of all four codecs and keeps each key's last record. Run it with
  --real.
kafka: 4.4
timeouts: fast
duration: 20s
cluster:
  controllers: 1
  config: { log.cleaner.backoff.ms: 1000 }
topics:
  - name: orders
    partitions: 1
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.01
      segment.ms: 1000
apps:
  - { module: ./target/relay.jar, load: true, args: [compression] }
faults:
  - { wipe-disk: leader(orders-0), at: 10s, for: 3s }
nemesis:
  kinds: [kill, pause, partition]
  intensity: low
