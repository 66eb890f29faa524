name: diff-across-gap
description: A ZooKeeper server that has overwritten its snapshot is elected with a gap in its log, and sends a follower a DIFF that skips it.
timeouts: fast
scaleTcp: true
kafka: "3.9"
duration: 16s
converge: 3m
checkRecovery: true
cluster:
  zookeeper: 5
  brokers: 4
  config:
    auto.create.topics.enable: false
    replica.lag.time.max.ms: 2000
    replica.fetch.max.bytes: 200
    replica.fetch.response.max.bytes: 500
    num.replica.fetchers: 3
    max.incremental.fetch.session.cache.slots: 0
    log.initial.task.delay.ms: 200
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 500
    producer.id.expiration.ms: 4000
    producer.id.expiration.check.interval.ms: 500
  zookeeperConfig:
    snapCount: 10
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 2
    maxOpen: 100
    config:
      delivery.timeout.ms: 1500
      request.timeout.ms: 700
    sends:
      - { at: 28002us, to: orders-0, key: k5 }
      - { at: 528002us, to: orders-0, key: k3 }
      - { at: 1028002us, to: orders-0, key: k8 }
      - { at: 1528002us, to: orders-0, key: k3 }
      - { at: 2028002us, to: orders-0, key: k4 }
      - { at: 2528002us, to: orders-0, key: k1 }
      - { at: 3028002us, to: orders-0, key: k0 }
      - { at: 3528002us, to: orders-0, key: k7 }
      - { at: 4028002us, to: orders-0, key: k5 }
      - { at: 4528002us, to: orders-0, key: k3 }
      - { at: 5028002us, to: orders-0, key: k9 }
      - { at: 5528002us, to: orders-0, key: k8 }
      - { at: 6028002us, to: orders-0, key: k6 }
      - { at: 6528002us, to: orders-0, key: k8 }
      - { at: 7028002us, to: orders-0, key: k4 }
      - { at: 7528002us, to: orders-0, key: k0 }
      - { at: 8028002us, to: orders-0, key: k5 }
      - { at: 8528002us, to: orders-0, key: k0 }
      - { at: 9028002us, to: orders-0, key: k5 }
      - { at: 9528002us, to: orders-0, key: k0 }
      - { at: 10028002us, to: orders-0, key: k4 }
      - { at: 10528002us, to: orders-0, key: k8 }
      - { at: 11028002us, to: orders-0, key: k9 }
      - { at: 11528002us, to: orders-0, key: k3 }
      - { at: 12028002us, to: orders-0, key: k8 }
      - { at: 12528002us, to: orders-0, key: k6 }
      - { at: 13028002us, to: orders-0, key: k2 }
      - { at: 13528002us, to: orders-0, key: k1 }
      - { at: 14028002us, to: orders-0, key: k4 }
      - { at: 14528002us, to: orders-0, key: k8 }
      - { at: 15028002us, to: orders-0, key: k5 }
faults:
  - { loss: "zk1, zk2, zk3, zk4, zk5, b1, b2, b3, b4, p1, operator", at: 1s, for: 14s, rate: 3% }
  - {
      delay-messages: "zk1, zk2, zk3, zk4, zk5, b1, b2, b3, b4, p1, operator",
      at: 1s,
      for: 14s,
      type: newLeader,
      rate: 50%,
      by: 893ms
    }
  - {
      delay-messages: "zk1, zk2, zk3, zk4, zk5, b1, b2, b3, b4, p1, operator",
      at: 1s,
      for: 14s,
      type: revalidate,
      rate: 50%,
      by: 985ms
    }
  - {
      delay-messages: "zk1, zk2, zk3, zk4, zk5, b1, b2, b3, b4, p1, operator",
      at: 1s,
      for: 14s,
      type: followerInfo,
      rate: 10%,
      by: 631ms
    }
  - {
      delay-messages: "zk1, zk2, zk3, zk4, zk5, b1, b2, b3, b4, p1, operator",
      at: 1s,
      for: 14s,
      type: notification,
      rate: 50%,
      by: 57ms
    }
  - { reset: zk5, at: 1s, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { partition: b4, at: 1079ms, for: 2460ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: out }
  - { reset: zk5, at: 2206ms }
  - { crash-point: zk5, at: 3112ms, for: 525ms, step: sync }
  - { kill: zk3, at: 3244ms, for: 903ms }
  - { partition: zk1, at: 3963ms, for: 1770ms, peers: zk5 }
  - { partition: zk4, at: 4382ms, for: 1.5s, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { partition: zk5, at: 5066ms, for: 1720ms, peers: zk4, direction: in }
  - { partition: zk5, at: 6525ms, for: 111ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { reset: zk2, at: 6908ms }
  - { reset: zk1, at: 7766ms }
  - { pause: zk1, at: 7936ms, for: 57ms }
  - { kill: zk5, at: 7984ms, for: 1505ms }
  - { reset: zk4, at: 8053ms }
  - { kill: b1, at: 8318ms, for: 1604ms }
  - { crash-point: zk4, at: 8341ms, for: 1550ms, nth: 2 }
  - { crash-point: zk3, at: 8427ms, for: 2416ms, step: sync }
  - { partition: zk3, at: 9550ms, for: 1756ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { kill: zk4, at: 10961ms, for: 3ms }
  - { pause: zk2, at: 11057ms, for: 1760ms }
  - { reset: zk5, at: 11197ms, peers: zk2 }
  - { partition: b4, at: 11596ms, for: 1395ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { reset: zk3, at: 11974ms, peers: zk1 }
  - { reset: b1, at: 12007ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { partition: zk3, at: 12793ms, for: 1230ms, peers: zk5 }
  - { partition: zk5, at: 12908ms, for: 1350ms, peers: "zk1, zk2, zk3, zk4, zk5", direction: out }
  - { partition: zk1, at: 13906ms, for: 16ms, peers: "zk1, zk2, zk3, zk4, zk5" }
  - { power-off: zk2, at: 15s, for: 10ms }
  - { power-off: zk4, at: 15s, for: 10ms }
admin:
  - { at: 86ms, probe: znodes }
  - { at: 663ms, probe: znodes }
  - { at: 2045ms, probe: znodes }
  - { at: 2836ms, probe: znodes }
  - { at: 3391ms, probe: znodes }
  - { at: 4751ms, probe: znodes }
  - { at: 5032ms, probe: znodes }
  - { at: 5672ms, probe: znodes }
  - { at: 7224ms, probe: znodes }
  - { at: 10762ms, probe: znodes }
  - { at: 10773ms, probe: znodes }
  - { at: 11777ms, probe: znodes }
  - { at: 12002ms, probe: znodes }
  - { at: 12020ms, probe: znodes }
  - { at: 12421ms, probe: znodes }
  - { at: 12666ms, probe: znodes }
  - { at: 13072ms, probe: znodes }
  - { at: 14060ms, probe: znodes }
  - { at: 14543ms, probe: znodes }
  - { at: 818ms, depose: controller }
  - { at: 2142ms, cancel-reassignment: orders-0 }
  - { at: 3364ms, reassign: orders-0, to: [ 2, 1, 4, 3 ], via: zookeeper }
  - { at: 5263ms, delete-topic: scratch }
  - { at: 5965ms, cancel-reassignment: orders-0 }
  - { at: 6757ms, reassign: orders-0, to: [ 1, 2, 4 ], via: zookeeper }
  - { at: 8263ms, cancel-reassignment: orders-0 }
  - { at: 9819ms, depose: controller }
  - { at: 11039ms, reassign: orders-0, to: [ 4, 3 ], via: zookeeper }
  - { at: 15119ms, configure: orders, set: { min.insync.replicas: 3 } }
  - { at: 0ms, create-topic: scratch, replicationFactor: 1 }
