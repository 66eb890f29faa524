name: retention-passes-acks-1
description: Retention removes committed acks=1 records from the next leader.
timeouts: fast
kafka: "3.9"
duration: 31500ms
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 1000
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.dirs: logs
    log.dir.failure.timeout.ms: 30000
    log.retention.check.interval.ms: 500
    log.initial.task.delay.ms: 200
    log.flush.interval.ms: 9007199254740991
    log.flush.scheduler.interval.ms: 200
    log.flush.offset.checkpoint.interval.ms: 200
    log.flush.start.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 300
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
      retention.ms: -1
      retention.bytes: 1000
      flush.ms: 300
producers:
  - rate: 20
    keys: 20
    config:
      acks: "1"
      batch.size: 400
consumers:
  - reassignEvery: 2s
faults:
  - { stop: brokers, at: 1.5s, for: 129ms }
  - { bit-rot: b3, at: 4.5s }
  - { kill: b3, at: 4954ms, for: 549ms }
  - { partition: leader(orders-0), at: 7.5s, for: 2s, peers: servers }
  - { slow-disk: brokers, at: 8.5s, for: 1.5s, by: 23ms }
  - {
      kill: any(followers(orders-0)),
      at: 7.5s,
      when: replica(orders-0) refetches,
      after: 17ms,
      for: 300ms
    }
  - { crash-point: any(replicas(orders-0)), at: 10.5s, for: 1349ms, nth: 9, by: power-off }
  - { kill: any(followers(orders-0)), at: 13.5s, for: 2348ms }
  - {
      delay-messages: brokers,
      at: 15.3s,
      for: 2s,
      peers: brokers,
      type: ListOffsets.request,
      by: 374ms
    }
  - { kill: leader(orders-0), at: 16.4s, for: 200ms }
  - { partition: leader(orders-0), at: 16.5s, for: 2s, peers: servers }
  - { slow-disk: brokers, at: 17.5s, for: 1.5s, by: 4ms }
  - {
      power-off: any(followers(orders-0)),
      at: 16.5s,
      when: replica(orders-0) refetches,
      after: 93ms,
      for: 300ms
    }
  - { kill: brokers, at: 19.5s, for: 598ms }
  - { kill: brokers, at: 22.5s, for: 411ms }
  - {
      crash-point: any(replicas(orders-0)),
      at: 25.5s,
      for: 898ms,
      step: sync,
      nth: 10,
      by: power-off
    }
  - { kill: brokers, at: 28.5s, for: 257ms }
admin:
  - { at: 8774ms, probe: records }
  - { at: 15035ms, delete-records: orders-0 }
