name: expired-producer-compacted
description: The cleaner removes the last batch of a producer whose state has expired.
timeouts: fast
duration: 12s
converge: 1m
cluster:
  racks:
    - a
    - b
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    eligible.leader.replicas.enable: true
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    producer.id.expiration.ms: 4000
    producer.id.expiration.check.interval.ms: 500
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 5
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
    feature.truncationOnFetch: true
    feature.alterPartition: false
    feature.hwGatedByMinIsr: true
    feature.isrEligibilityByLiveness: true
topics:
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: compact
      min.cleanable.dirty.ratio: 0.5
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 5
    sends:
      - { at: 6345953us, to: payments-0, key: k9 }
      - { at: 6365953us, to: payments-0, key: k1 }
      - { at: 6385953us, to: payments-0, key: k2 }
      - { at: 6405953us, to: payments-0, key: k9 }
      - { at: 6425953us, to: payments-0, key: k8 }
      - { at: 6445953us, to: payments-0, key: k8 }
      - { at: 6465953us, to: payments-0, key: k9 }
      - { at: 6485953us, to: payments-0, key: k6 }
      - { at: 6505953us, to: payments-0, key: k7 }
      - { at: 6525953us, to: payments-0, key: k2 }
      - { at: 6545953us, to: payments-0, key: k4 }
      - { at: 6565953us, to: payments-0, key: k5 }
      - { at: 6585953us, to: payments-0, key: k2 }
      - { at: 6745953us, to: payments-0, key: k2 }
      - { at: 6765953us, to: payments-0, key: k8 }
      - { at: 6785953us, to: payments-0, key: k5 }
      - { at: 6805953us, to: payments-0, key: k1 }
      - { at: 6825953us, to: payments-0, key: k6 }
      - { at: 6845953us, to: payments-0, key: k4 }
      - { at: 6865953us, to: payments-0, key: k2 }
      - { at: 7145953us, to: payments-0, key: k8 }
      - { at: 7165953us, to: payments-0, key: k2 }
      - { at: 7185953us, to: payments-0, key: k6 }
      - { at: 7205953us, to: payments-0, key: k4 }
      - { at: 7225953us, to: payments-0, key: k6 }
      - { at: 7245953us, to: payments-0, key: k9 }
      - { at: 7265953us, to: payments-0, key: k8 }
      - { at: 7285953us, to: payments-0, key: k5 }
      - { at: 7305953us, to: payments-0, key: k1 }
      - { at: 7325953us, to: payments-0, key: k9 }
      - { at: 7345953us, to: payments-0, key: k8 }
      - { at: 7365953us, to: payments-0, key: k0 }
      - { at: 7385953us, to: payments-0, key: k2 }
  - maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 5
    sends:
      - { at: 5272862us, to: payments-0, key: k1 }
      - { at: 6352862us, to: payments-0, key: k8 }
      - { at: 6372862us, to: payments-0, key: k8 }
      - { at: 6392862us, to: payments-0, key: k9 }
      - { at: 6412862us, to: payments-0, key: k2 }
      - { at: 6432862us, to: payments-0, key: k8 }
      - { at: 6452862us, to: payments-0, key: k6 }
      - { at: 6472862us, to: payments-0, key: k6 }
      - { at: 6492862us, to: payments-0, key: k4 }
      - { at: 6512862us, to: payments-0, key: k8 }
      - { at: 6532862us, to: payments-0, key: k5 }
      - { at: 6552862us, to: payments-0, key: k6 }
      - { at: 6572862us, to: payments-0, key: k4 }
      - { at: 6592862us, to: payments-0, key: k2 }
      - { at: 6732862us, to: payments-0, key: k0 }
      - { at: 6752862us, to: payments-0, key: k2 }
      - { at: 6772862us, to: payments-0, key: k5 }
      - { at: 6792862us, to: payments-0, key: k7 }
      - { at: 6812862us, to: payments-0, key: k4 }
      - { at: 6832862us, to: payments-0, key: k1 }
      - { at: 6852862us, to: payments-0, key: k6 }
      - { at: 7132862us, to: payments-0, key: k9 }
      - { at: 7152862us, to: payments-0, key: k6 }
      - { at: 7172862us, to: payments-0, key: k7 }
      - { at: 7192862us, to: payments-0, key: k3 }
      - { at: 7212862us, to: payments-0, key: k8 }
      - { at: 7232862us, to: payments-0, key: k8 }
      - { at: 7252862us, to: payments-0, key: k5 }
      - { at: 7272862us, to: payments-0, key: k2 }
      - { at: 7292862us, to: payments-0, key: k8 }
      - { at: 7312862us, to: payments-0, key: k7 }
      - { at: 7332862us, to: payments-0, key: k5 }
      - { at: 7352862us, to: payments-0, key: k9 }
      - { at: 7372862us, to: payments-0, key: k9 }
      - { at: 7392862us, to: payments-0, key: k0 }
  - maxOpen: 100
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
      linger.ms: 5
    sends:
      - { at: 6352718us, to: payments-0, key: k0 }
      - { at: 6372718us, to: payments-0, key: k4 }
      - { at: 6392718us, to: payments-0, key: k9 }
      - { at: 6412718us, to: payments-0, key: k7 }
      - { at: 6432718us, to: payments-0, key: k1 }
      - { at: 6452718us, to: payments-0, key: k0 }
      - { at: 6472718us, to: payments-0, key: k3 }
      - { at: 6492718us, to: payments-0, key: k7 }
      - { at: 6512718us, to: payments-0, key: k7 }
      - { at: 6532718us, to: payments-0, key: k4 }
      - { at: 6552718us, to: payments-0, key: k3 }
      - { at: 6572718us, to: payments-0, key: k9 }
      - { at: 6592718us, to: payments-0, key: k2 }
      - { at: 6752718us, to: payments-0, key: k5 }
      - { at: 6772718us, to: payments-0, key: k3 }
      - { at: 6792718us, to: payments-0, key: k9 }
      - { at: 6812718us, to: payments-0, key: k0 }
      - { at: 6832718us, to: payments-0, key: k6 }
      - { at: 6852718us, to: payments-0, key: k7 }
      - { at: 7152718us, to: payments-0, key: k6 }
      - { at: 7172718us, to: payments-0, key: k9 }
      - { at: 7192718us, to: payments-0, key: k6 }
      - { at: 7212718us, to: payments-0, key: k4 }
      - { at: 7232718us, to: payments-0, key: k7 }
      - { at: 7252718us, to: payments-0, key: k7 }
      - { at: 7272718us, to: payments-0, key: k2 }
      - { at: 7292718us, to: payments-0, key: k8 }
      - { at: 7312718us, to: payments-0, key: k6 }
      - { at: 7332718us, to: payments-0, key: k2 }
      - { at: 7352718us, to: payments-0, key: k1 }
      - { at: 7372718us, to: payments-0, key: k7 }
      - { at: 7392718us, to: payments-0, key: k6 }
faults:
  - { pause: b1, at: 6465554us, for: 2.2s }
admin:
  - { at: 8585ms, delete-topic: payments }
  - {
      at: 11999ms,
      create-topic: payments,
      partitions: 1,
      replicationFactor: 3,
      config: { min.insync.replicas: 2, cleanup.policy: compact, min.cleanable.dirty.ratio: 0.5 }
    }
