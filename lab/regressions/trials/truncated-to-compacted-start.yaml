name: truncated-to-compacted-start
description: A follower truncates to the first batch that compaction has left, so its log and its epoch cache are empty.
timeouts: fast
scaleTcp: true
kafka: "4.0"
phase: 0
duration: 16s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 0
  controllers: 1
  brokers: 4
  config:
    controller.quorum.retry.backoff.ms: 10
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 1000
    log.roll.ms: 500
    log.retention.check.interval.ms: 800
    log.initial.task.delay.ms: 200
    log.flush.interval.messages: 1
    log.cleanup.policy: compact
    log.cleaner.backoff.ms: 800
    log.cleaner.min.cleanable.ratio: 0.01
    log.cleaner.delete.retention.ms: 2000
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    config:
      min.insync.replicas: 2
      segment.bytes: 2000
    replicas: [[1, 2, 3]]
producers:
  - rate: 10
    maxOpen: 100
    config:
      max.in.flight.requests.per.connection: 2
      batch.size: 300
      buffer.memory: 4000
      max.request.size: 400
    sends:
      - { at: 65098us, to: orders-0, key: k8 }
      - { at: 165098us, to: orders-0, key: k1 }
      - { at: 265098us, to: orders-0, key: k6 }
      - { at: 365098us, to: orders-0, key: k1 }
      - { at: 465098us, to: orders-0, key: k3 }
      - { at: 565098us, to: orders-0, key: k3 }
      - { at: 665098us, to: orders-0, key: k1 }
      - { at: 765098us, to: orders-0, key: k4 }
      - { at: 865098us, to: orders-0, key: k3 }
      - { at: 965098us, to: orders-0, key: k8 }
      - { at: 2097ms, to: orders-0, key: k0 }
      - { at: 2197ms, to: orders-0, key: k1 }
      - { at: 2297ms, to: orders-0, key: k9 }
      - { at: 2397ms, to: orders-0, key: k0 }
      - { at: 2497ms, to: orders-0, key: k8 }
      - { at: 2597ms, to: orders-0, key: k4 }
      - { at: 2697ms, to: orders-0, key: k6 }
      - { at: 2797ms, to: orders-0, key: k9 }
      - { at: 2897ms, to: orders-0, key: k3 }
      - { at: 2997ms, to: orders-0, key: k8 }
      - { at: 3097ms, to: orders-0, key: k8 }
      - { at: 3197ms, to: orders-0, key: k3 }
      - { at: 3297ms, to: orders-0, key: k0 }
      - { at: 3397ms, to: orders-0, key: k4 }
      - { at: 3497ms, to: orders-0, key: k4 }
      - { at: 3597ms, to: orders-0, key: k8 }
      - { at: 3697ms, to: orders-0, key: k4 }
      - { at: 3797ms, to: orders-0, key: k5 }
      - { at: 3897ms, to: orders-0, key: k9 }
      - { at: 3997ms, to: orders-0, key: k7 }
      - { at: 4097ms, to: orders-0, key: k9 }
      - { at: 4197ms, to: orders-0, key: k5 }
      - { at: 4297ms, to: orders-0, key: k4 }
      - { at: 4397ms, to: orders-0, key: k9 }
      - { at: 4497ms, to: orders-0, key: k4 }
      - { at: 4597ms, to: orders-0, key: k3 }
      - { at: 4697ms, to: orders-0, key: k3 }
      - { at: 4797ms, to: orders-0, key: k1 }
      - { at: 4897ms, to: orders-0, key: k5 }
      - { at: 4997ms, to: orders-0, key: k6 }
      - { at: 5097ms, to: orders-0, key: k5 }
      - { at: 5197ms, to: orders-0, key: k6 }
      - { at: 5297ms, to: orders-0, key: k0 }
      - { at: 5397ms, to: orders-0, key: k4 }
      - { at: 5497ms, to: orders-0, key: k3 }
      - { at: 5597ms, to: orders-0, key: k7 }
      - { at: 5697ms, to: orders-0, key: k1 }
      - { at: 5797ms, to: orders-0, key: k7 }
      - { at: 5897ms, to: orders-0, key: k0 }
      - { at: 5997ms, to: orders-0, key: k0 }
      - { at: 6097ms, to: orders-0, key: k6 }
      - { at: 6197ms, to: orders-0, key: k6 }
      - { at: 6297ms, to: orders-0, key: k7 }
      - { at: 6397ms, to: orders-0, key: k2 }
      - { at: 6497ms, to: orders-0, key: k4 }
      - { at: 6597ms, to: orders-0, key: k7 }
      - { at: 6697ms, to: orders-0, key: k1 }
      - { at: 6797ms, to: orders-0, key: k7 }
      - { at: 6897ms, to: orders-0, key: k6 }
      - { at: 6997ms, to: orders-0, key: k1 }
      - { at: 7097ms, to: orders-0, key: k3 }
      - { at: 7197ms, to: orders-0, key: k8 }
      - { at: 7297ms, to: orders-0, key: k1 }
      - { at: 7397ms, to: orders-0, key: k5 }
      - { at: 7497ms, to: orders-0, key: k0 }
      - { at: 7597ms, to: orders-0, key: k2 }
      - { at: 7697ms, to: orders-0, key: k9 }
      - { at: 7797ms, to: orders-0, key: k6 }
      - { at: 7897ms, to: orders-0, key: k4 }
      - { at: 7997ms, to: orders-0, key: k9 }
      - { at: 8097ms, to: orders-0, key: k0 }
      - { at: 8197ms, to: orders-0, key: k2 }
      - { at: 8297ms, to: orders-0, key: k8 }
      - { at: 8397ms, to: orders-0, key: k9 }
      - { at: 8497ms, to: orders-0, key: k3 }
      - { at: 8597ms, to: orders-0, key: k3 }
      - { at: 8697ms, to: orders-0, key: k7 }
      - { at: 8797ms, to: orders-0, key: k2 }
      - { at: 8897ms, to: orders-0, key: k0 }
      - { at: 8997ms, to: orders-0, key: k8 }
      - { at: 9097ms, to: orders-0, key: k7 }
      - { at: 9197ms, to: orders-0, key: k9 }
      - { at: 9297ms, to: orders-0, key: k2 }
      - { at: 9397ms, to: orders-0, key: k0 }
      - { at: 9497ms, to: orders-0, key: k0 }
      - { at: 9597ms, to: orders-0, key: k0 }
      - { at: 9697ms, to: orders-0, key: k0 }
      - { at: 9797ms, to: orders-0, key: k7 }
      - { at: 9897ms, to: orders-0, key: k2 }
      - { at: 9997ms, to: orders-0, key: k9 }
      - { at: 10097ms, to: orders-0, key: k6 }
      - { at: 10197ms, to: orders-0, key: k2 }
      - { at: 10297ms, to: orders-0, key: k4 }
      - { at: 10397ms, to: orders-0, key: k1 }
      - { at: 10497ms, to: orders-0, key: k4 }
      - { at: 10597ms, to: orders-0, key: k4 }
      - { at: 10697ms, to: orders-0, key: k9 }
      - { at: 10797ms, to: orders-0, key: k7 }
      - { at: 10897ms, to: orders-0, key: k9 }
      - { at: 10997ms, to: orders-0, key: k6 }
      - { at: 11097ms, to: orders-0, key: k5 }
      - { at: 11197ms, to: orders-0, key: k9 }
      - { at: 11297ms, to: orders-0, key: k0 }
      - { at: 11397ms, to: orders-0, key: k0 }
      - { at: 11497ms, to: orders-0, key: k8 }
      - { at: 11597ms, to: orders-0, key: k3 }
      - { at: 11697ms, to: orders-0, key: k3 }
      - { at: 11797ms, to: orders-0, key: k7 }
      - { at: 11897ms, to: orders-0, key: k8 }
      - { at: 11997ms, to: orders-0, key: k7 }
      - { at: 12097ms, to: orders-0, key: k5 }
  - rate: 5
    maxOpen: 100
    config:
      acks: "1"
      retries: 3
      max.in.flight.requests.per.connection: 1
      batch.size: 300
      max.request.size: 400
    sends:
      - { at: 100323us, to: orders-0, key: k3 }
      - { at: 300323us, to: orders-0, key: k9 }
      - { at: 500323us, to: orders-0, key: k8 }
      - { at: 700323us, to: orders-0, key: k6 }
      - { at: 900323us, to: orders-0, key: k8 }
      - { at: 1100323us, to: orders-0, key: k9 }
      - { at: 1300323us, to: orders-0, key: k1 }
      - { at: 1500323us, to: orders-0, key: k4 }
      - { at: 1700323us, to: orders-0, key: k9 }
      - { at: 1900323us, to: orders-0, key: k2 }
      - { at: 2100323us, to: orders-0, key: k5 }
      - { at: 2300323us, to: orders-0, key: k0 }
      - { at: 2500323us, to: orders-0, key: k3 }
      - { at: 2700323us, to: orders-0, key: k7 }
      - { at: 2900323us, to: orders-0, key: k7 }
      - { at: 3100323us, to: orders-0, key: k1 }
      - { at: 3300323us, to: orders-0, key: k1 }
      - { at: 3500323us, to: orders-0, key: k9 }
      - { at: 3700323us, to: orders-0, key: k3 }
      - { at: 3900323us, to: orders-0, key: k5 }
      - { at: 4100323us, to: orders-0, key: k4 }
      - { at: 4300323us, to: orders-0, key: k2 }
      - { at: 4500323us, to: orders-0, key: k4 }
      - { at: 4700323us, to: orders-0, key: k5 }
      - { at: 4900323us, to: orders-0, key: k2 }
      - { at: 5100323us, to: orders-0, key: k9 }
      - { at: 5300323us, to: orders-0, key: k7 }
      - { at: 5500323us, to: orders-0, key: k4 }
      - { at: 5700323us, to: orders-0, key: k0 }
      - { at: 5900323us, to: orders-0, key: k6 }
      - { at: 6100323us, to: orders-0, key: k8 }
      - { at: 6300323us, to: orders-0, key: k1 }
      - { at: 6500323us, to: orders-0, key: k6 }
      - { at: 6700323us, to: orders-0, key: k3 }
      - { at: 6900323us, to: orders-0, key: k4 }
      - { at: 7100323us, to: orders-0, key: k7 }
      - { at: 7300323us, to: orders-0, key: k4 }
      - { at: 7500323us, to: orders-0, key: k1 }
      - { at: 7700323us, to: orders-0, key: k3 }
      - { at: 7900323us, to: orders-0, key: k6 }
      - { at: 8100323us, to: orders-0, key: k9 }
      - { at: 8300323us, to: orders-0, key: k8 }
      - { at: 8500323us, to: orders-0, key: k5 }
      - { at: 8700323us, to: orders-0, key: k2 }
      - { at: 8900323us, to: orders-0, key: k1 }
      - { at: 9100323us, to: orders-0, key: k9 }
      - { at: 9300323us, to: orders-0, key: k7 }
      - { at: 9500323us, to: orders-0, key: k5 }
      - { at: 9700323us, to: orders-0, key: k5 }
      - { at: 9900323us, to: orders-0, key: k1 }
      - { at: 10100323us, to: orders-0, key: k8 }
      - { at: 10300323us, to: orders-0, key: k8 }
      - { at: 10500323us, to: orders-0, key: k6 }
      - { at: 10700323us, to: orders-0, key: k6 }
      - { at: 10900323us, to: orders-0, key: k0 }
      - { at: 11100323us, to: orders-0, key: k6 }
      - { at: 11300323us, to: orders-0, key: k1 }
      - { at: 11500323us, to: orders-0, key: k3 }
      - { at: 11700323us, to: orders-0, key: k1 }
      - { at: 11900323us, to: orders-0, key: k0 }
      - { at: 12100323us, to: orders-0, key: k9 }
consumers:
  - {}
faults:
  - { stop: b4, at: 3091ms, for: 122ms }
  - { crash-point: b3, at: 3170ms, for: 82ms, nth: 2, by: power-off }
  - { kill: b1, at: 5514ms, for: 2ms }
  - { power-off: b1, at: 15s, for: 10ms }
  - { power-off: b2, at: 15s, for: 10ms }
  - { power-off: b4, at: 15s, for: 10ms }
admin:
  - { at: 3364ms, reassign: orders-0, to: [2, 1, 4] }
  - { at: 3546ms, reassign: orders-0, to: [1, 4, 3], throttle: 2000 }
