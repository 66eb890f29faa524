name: group-removed-without-tombstones
description: A log that mixes two histories has a classic group's tombstone after the members of a consumer group, which removes them.
timeouts: fast
kafka: "4.4"
phase: 0
duration: 20s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    kraft.version: 0
    metadata.log.max.record.bytes.between.snapshots: 3000
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 5
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 5000
    log.segment.bytes: 600
    log.retention.ms: 3000
    log.retention.check.interval.ms: 3000
    log.initial.task.delay.ms: 500
    log.flush.interval.messages: 9007199254740991
    log.flush.offset.checkpoint.interval.ms: 200
    log.cleaner.backoff.ms: 1000
    offsets.topic.num.partitions: 5
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 500
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
producers:
  - rate: 20
    keys: 3
    maxOpen: 100
    sends:
      - { at: 15349us, to: orders-0, key: k1 }
      - { at: 65349us, to: payments-0, key: k2 }
      - { at: 115349us, to: orders-0, key: k1 }
      - { at: 165349us, to: payments-0, key: k2 }
      - { at: 265349us, to: payments-0, key: k0 }
      - { at: 365349us, to: payments-0, key: k1 }
      - { at: 465349us, to: payments-0, key: k0 }
      - { at: 515349us, to: orders-0, key: k0 }
      - { at: 565349us, to: payments-0, key: k0 }
      - { at: 615349us, to: orders-0, key: k1 }
      - { at: 665349us, to: payments-0, key: k2 }
      - { at: 715349us, to: orders-0, key: k0 }
      - { at: 765349us, to: payments-0, key: k0 }
      - { at: 815349us, to: orders-0, key: k1 }
      - { at: 865349us, to: payments-0, key: k1 }
      - { at: 965349us, to: payments-0, key: k0 }
      - { at: 1015349us, to: orders-0, key: k0 }
      - { at: 1065349us, to: payments-0, key: k0 }
      - { at: 1165349us, to: payments-0, key: k0 }
      - { at: 1215349us, to: orders-0, key: k0 }
      - { at: 1265349us, to: payments-0, key: k2 }
      - { at: 1365349us, to: payments-0, key: k0 }
      - { at: 1415349us, to: orders-0, key: k0 }
      - { at: 1465349us, to: payments-0, key: k1 }
      - { at: 1515349us, to: orders-0, key: k0 }
      - { at: 1565349us, to: payments-0, key: k2 }
      - { at: 1665349us, to: payments-0, key: k0 }
      - { at: 1715349us, to: orders-0, key: k0 }
      - { at: 1765349us, to: payments-0, key: k2 }
      - { at: 1865349us, to: payments-0, key: k2 }
      - { at: 1965349us, to: payments-0, key: k1 }
      - { at: 2015349us, to: orders-0, key: k0 }
      - { at: 2065349us, to: payments-0, key: k1 }
      - { at: 2165349us, to: payments-0, key: k2 }
      - { at: 2215349us, to: orders-0, key: k0 }
      - { at: 2265349us, to: payments-0, key: k1 }
      - { at: 2315349us, to: orders-0, key: k0 }
      - { at: 2365349us, to: payments-0, key: k0 }
      - { at: 2415349us, to: orders-0, key: k1 }
      - { at: 2465349us, to: payments-0, key: k1 }
      - { at: 2565349us, to: payments-0, key: k2 }
      - { at: 2665349us, to: payments-0, key: k0 }
      - { at: 2715349us, to: orders-0, key: k0 }
      - { at: 2765349us, to: payments-0, key: k2 }
      - { at: 2815349us, to: orders-0, key: k0 }
      - { at: 2865349us, to: payments-0, key: k1 }
      - { at: 2915349us, to: orders-0, key: k1 }
      - { at: 2965349us, to: payments-0, key: k2 }
      - { at: 3065349us, to: payments-0, key: k1 }
      - { at: 3115349us, to: orders-0, key: k0 }
      - { at: 3165349us, to: payments-0, key: k2 }
      - { at: 3265349us, to: payments-0, key: k1 }
      - { at: 3315349us, to: orders-0, key: k1 }
      - { at: 3365349us, to: payments-0, key: k1 }
      - { at: 3415349us, to: orders-0, key: k0 }
      - { at: 3465349us, to: payments-0, key: k2 }
      - { at: 3515349us, to: orders-0, key: k1 }
      - { at: 3565349us, to: payments-0, key: k0 }
      - { at: 3665349us, to: payments-0, key: k0 }
      - { at: 3715349us, to: orders-0, key: k0 }
      - { at: 3765349us, to: payments-0, key: k0 }
      - { at: 3815349us, to: orders-0, key: k0 }
      - { at: 3865349us, to: payments-0, key: k0 }
      - { at: 3915349us, to: orders-0, key: k0 }
      - { at: 3965349us, to: payments-0, key: k1 }
      - { at: 4015349us, to: orders-0, key: k1 }
      - { at: 4065349us, to: payments-0, key: k0 }
      - { at: 4165349us, to: payments-0, key: k2 }
      - { at: 4265349us, to: payments-0, key: k0 }
      - { at: 4365349us, to: payments-0, key: k0 }
      - { at: 4415349us, to: orders-0, key: k0 }
      - { at: 4465349us, to: payments-0, key: k1 }
      - { at: 4515349us, to: orders-0, key: k0 }
      - { at: 4565349us, to: payments-0, key: k0 }
      - { at: 4665349us, to: payments-0, key: k1 }
      - { at: 4715349us, to: orders-0, key: k0 }
      - { at: 4765349us, to: payments-0, key: k2 }
      - { at: 4865349us, to: payments-0, key: k0 }
      - { at: 4915349us, to: orders-0, key: k1 }
      - { at: 4965349us, to: payments-0, key: k0 }
      - { at: 5065349us, to: payments-0, key: k0 }
      - { at: 5115349us, to: orders-0, key: k0 }
      - { at: 5165349us, to: payments-0, key: k2 }
      - { at: 5215349us, to: orders-0, key: k1 }
      - { at: 5265349us, to: payments-0, key: k0 }
      - { at: 5315349us, to: orders-0, key: k0 }
      - { at: 5365349us, to: payments-0, key: k1 }
      - { at: 5415349us, to: orders-0, key: k0 }
      - { at: 5465349us, to: payments-0, key: k0 }
      - { at: 5565349us, to: payments-0, key: k0 }
      - { at: 5615349us, to: orders-0, key: k0 }
      - { at: 5665349us, to: payments-0, key: k0 }
      - { at: 5765349us, to: payments-0, key: k2 }
      - { at: 5815349us, to: orders-0, key: k1 }
      - { at: 5865349us, to: payments-0, key: k1 }
      - { at: 5965349us, to: payments-0, key: k2 }
      - { at: 6065349us, to: payments-0, key: k1 }
      - { at: 6115349us, to: orders-0, key: k0 }
      - { at: 6165349us, to: payments-0, key: k0 }
      - { at: 6215349us, to: orders-0, key: k0 }
      - { at: 6265349us, to: payments-0, key: k2 }
      - { at: 6315349us, to: orders-0, key: k1 }
      - { at: 6365349us, to: payments-0, key: k1 }
      - { at: 6415349us, to: orders-0, key: k0 }
      - { at: 6465349us, to: payments-0, key: k1 }
      - { at: 6515349us, to: orders-0, key: k0 }
      - { at: 6565349us, to: payments-0, key: k0 }
      - { at: 6615349us, to: orders-0, key: k1 }
      - { at: 6665349us, to: payments-0, key: k0 }
      - { at: 6715349us, to: orders-0, key: k0 }
      - { at: 6765349us, to: payments-0, key: k1 }
      - { at: 6815349us, to: orders-0, key: k1 }
      - { at: 6865349us, to: payments-0, key: k1 }
      - { at: 6915349us, to: orders-0, key: k1 }
      - { at: 6965349us, to: payments-0, key: k0 }
      - { at: 7015349us, to: orders-0, key: k1 }
      - { at: 7065349us, to: payments-0, key: k1 }
      - { at: 7165349us, to: payments-0, key: k1 }
      - { at: 7215349us, to: orders-0, key: k1 }
      - { at: 7265349us, to: payments-0, key: k2 }
      - { at: 13365349us, to: payments-0, key: k0 }
      - { at: 13465349us, to: payments-0, key: k2 }
      - { at: 13515349us, to: orders-0, key: k1 }
      - { at: 13565349us, to: payments-0, key: k1 }
      - { at: 13615349us, to: orders-0, key: k0 }
      - { at: 13665349us, to: payments-0, key: k2 }
      - { at: 13765349us, to: payments-0, key: k1 }
      - { at: 13865349us, to: payments-0, key: k0 }
      - { at: 13915349us, to: orders-0, key: k1 }
      - { at: 13965349us, to: payments-0, key: k1 }
      - { at: 14015349us, to: orders-0, key: k0 }
      - { at: 14065349us, to: payments-0, key: k0 }
      - { at: 14115349us, to: orders-0, key: k1 }
      - { at: 14165349us, to: payments-0, key: k1 }
      - { at: 14265349us, to: payments-0, key: k2 }
      - { at: 14315349us, to: orders-0, key: k0 }
      - { at: 14365349us, to: payments-0, key: k2 }
      - { at: 14415349us, to: orders-0, key: k1 }
      - { at: 14465349us, to: payments-0, key: k0 }
      - { at: 14515349us, to: orders-0, key: k0 }
      - { at: 14565349us, to: payments-0, key: k1 }
      - { at: 14665349us, to: payments-0, key: k2 }
      - { at: 14715349us, to: orders-0, key: k1 }
      - { at: 14765349us, to: payments-0, key: k0 }
      - { at: 14865349us, to: payments-0, key: k1 }
      - { at: 14915349us, to: orders-0, key: k1 }
      - { at: 14965349us, to: payments-0, key: k2 }
      - { at: 15015349us, to: orders-0, key: k0 }
      - { at: 15065349us, to: payments-0, key: k0 }
      - { at: 15165349us, to: payments-0, key: k1 }
      - { at: 15265349us, to: payments-0, key: k0 }
      - { at: 15365349us, to: payments-0, key: k1 }
      - { at: 15415349us, to: orders-0, key: k0 }
      - { at: 15465349us, to: payments-0, key: k2 }
      - { at: 15515349us, to: orders-0, key: k0 }
      - { at: 15565349us, to: payments-0, key: k2 }
      - { at: 15615349us, to: orders-0, key: k1 }
      - { at: 15665349us, to: payments-0, key: k0 }
      - { at: 15715349us, to: orders-0, key: k0 }
      - { at: 15765349us, to: payments-0, key: k2 }
      - { at: 15815349us, to: orders-0, key: k1 }
      - { at: 15865349us, to: payments-0, key: k1 }
      - { at: 15915349us, to: orders-0, key: k1 }
      - { at: 15965349us, to: payments-0, key: k1 }
      - { at: 16015349us, to: orders-0, key: k0 }
      - { at: 16065349us, to: payments-0, key: k0 }
      - { at: 16115349us, to: orders-0, key: k1 }
      - { at: 16165349us, to: payments-0, key: k1 }
      - { at: 16215349us, to: orders-0, key: k1 }
      - { at: 16265349us, to: payments-0, key: k0 }
      - { at: 16365349us, to: payments-0, key: k0 }
      - { at: 16415349us, to: orders-0, key: k1 }
      - { at: 16465349us, to: payments-0, key: k1 }
      - { at: 16565349us, to: payments-0, key: k0 }
      - { at: 16615349us, to: orders-0, key: k0 }
      - { at: 16665349us, to: payments-0, key: k1 }
      - { at: 16715349us, to: orders-0, key: k0 }
      - { at: 16765349us, to: payments-0, key: k1 }
      - { at: 16865349us, to: payments-0, key: k1 }
      - { at: 16915349us, to: orders-0, key: k0 }
      - { at: 16965349us, to: payments-0, key: k0 }
      - { at: 17015349us, to: orders-0, key: k1 }
      - { at: 17065349us, to: payments-0, key: k2 }
      - { at: 17165349us, to: payments-0, key: k2 }
      - { at: 17215349us, to: orders-0, key: k1 }
      - { at: 17265349us, to: payments-0, key: k2 }
      - { at: 17315349us, to: orders-0, key: k0 }
      - { at: 17365349us, to: payments-0, key: k1 }
      - { at: 17465349us, to: payments-0, key: k0 }
      - { at: 17515349us, to: orders-0, key: k0 }
      - { at: 17565349us, to: payments-0, key: k2 }
      - { at: 17615349us, to: orders-0, key: k1 }
      - { at: 17665349us, to: payments-0, key: k2 }
      - { at: 17765349us, to: payments-0, key: k0 }
      - { at: 17815349us, to: orders-0, key: k0 }
      - { at: 17865349us, to: payments-0, key: k1 }
      - { at: 17965349us, to: payments-0, key: k0 }
      - { at: 18015349us, to: orders-0, key: k1 }
      - { at: 18065349us, to: payments-0, key: k0 }
      - { at: 18115349us, to: orders-0, key: k0 }
      - { at: 18165349us, to: payments-0, key: k2 }
      - { at: 18215349us, to: orders-0, key: k1 }
      - { at: 18265349us, to: payments-0, key: k1 }
      - { at: 19115349us, to: orders-0, key: k1 }
      - { at: 19365349us, to: payments-0, key: k1 }
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
  - rate: 20
    keys: 3
    maxOpen: 100
    sends:
      - { at: 69262us, to: payments-0, key: k1 }
      - { at: 119262us, to: orders-0, key: k0 }
      - { at: 169262us, to: payments-0, key: k0 }
      - { at: 219262us, to: orders-0, key: k0 }
      - { at: 269262us, to: payments-0, key: k0 }
      - { at: 319262us, to: orders-0, key: k1 }
      - { at: 369262us, to: payments-0, key: k0 }
      - { at: 469262us, to: payments-0, key: k1 }
      - { at: 519262us, to: orders-0, key: k1 }
      - { at: 569262us, to: payments-0, key: k1 }
      - { at: 669262us, to: payments-0, key: k2 }
      - { at: 719262us, to: orders-0, key: k0 }
      - { at: 769262us, to: payments-0, key: k2 }
      - { at: 869262us, to: payments-0, key: k0 }
      - { at: 919262us, to: orders-0, key: k1 }
      - { at: 969262us, to: payments-0, key: k2 }
      - { at: 1069262us, to: payments-0, key: k0 }
      - { at: 1169262us, to: payments-0, key: k1 }
      - { at: 1219262us, to: orders-0, key: k1 }
      - { at: 1269262us, to: payments-0, key: k1 }
      - { at: 1319262us, to: orders-0, key: k1 }
      - { at: 1369262us, to: payments-0, key: k1 }
      - { at: 1419262us, to: orders-0, key: k1 }
      - { at: 1469262us, to: payments-0, key: k1 }
      - { at: 1569262us, to: payments-0, key: k2 }
      - { at: 1669262us, to: payments-0, key: k2 }
      - { at: 1769262us, to: payments-0, key: k1 }
      - { at: 1869262us, to: payments-0, key: k2 }
      - { at: 1919262us, to: orders-0, key: k1 }
      - { at: 1969262us, to: payments-0, key: k1 }
      - { at: 2019262us, to: orders-0, key: k0 }
      - { at: 2069262us, to: payments-0, key: k0 }
      - { at: 2119262us, to: orders-0, key: k0 }
      - { at: 2169262us, to: payments-0, key: k1 }
      - { at: 2219262us, to: orders-0, key: k0 }
      - { at: 2269262us, to: payments-0, key: k2 }
      - { at: 2369262us, to: payments-0, key: k1 }
      - { at: 2469262us, to: payments-0, key: k0 }
      - { at: 2569262us, to: payments-0, key: k2 }
      - { at: 2669262us, to: payments-0, key: k1 }
      - { at: 2719262us, to: orders-0, key: k1 }
      - { at: 2769262us, to: payments-0, key: k2 }
      - { at: 2869262us, to: payments-0, key: k1 }
      - { at: 2969262us, to: payments-0, key: k1 }
      - { at: 3019262us, to: orders-0, key: k1 }
      - { at: 3069262us, to: payments-0, key: k1 }
      - { at: 3119262us, to: orders-0, key: k1 }
      - { at: 3169262us, to: payments-0, key: k1 }
      - { at: 3219262us, to: orders-0, key: k1 }
      - { at: 3269262us, to: payments-0, key: k1 }
      - { at: 3369262us, to: payments-0, key: k2 }
      - { at: 3419262us, to: orders-0, key: k0 }
      - { at: 3469262us, to: payments-0, key: k0 }
      - { at: 3519262us, to: orders-0, key: k0 }
      - { at: 3569262us, to: payments-0, key: k1 }
      - { at: 3619262us, to: orders-0, key: k0 }
      - { at: 3669262us, to: payments-0, key: k2 }
      - { at: 3719262us, to: orders-0, key: k0 }
      - { at: 3769262us, to: payments-0, key: k2 }
      - { at: 3869262us, to: payments-0, key: k1 }
      - { at: 3969262us, to: payments-0, key: k1 }
      - { at: 4019262us, to: orders-0, key: k1 }
      - { at: 4069262us, to: payments-0, key: k2 }
      - { at: 4119262us, to: orders-0, key: k1 }
      - { at: 4169262us, to: payments-0, key: k0 }
      - { at: 4269262us, to: payments-0, key: k1 }
      - { at: 4319262us, to: orders-0, key: k1 }
      - { at: 4369262us, to: payments-0, key: k2 }
      - { at: 4419262us, to: orders-0, key: k0 }
      - { at: 4469262us, to: payments-0, key: k0 }
      - { at: 4569262us, to: payments-0, key: k2 }
      - { at: 4619262us, to: orders-0, key: k1 }
      - { at: 4669262us, to: payments-0, key: k2 }
      - { at: 4719262us, to: orders-0, key: k1 }
      - { at: 4769262us, to: payments-0, key: k2 }
      - { at: 4819262us, to: orders-0, key: k1 }
      - { at: 4869262us, to: payments-0, key: k0 }
      - { at: 4969262us, to: payments-0, key: k0 }
      - { at: 5019262us, to: orders-0, key: k1 }
      - { at: 5069262us, to: payments-0, key: k2 }
      - { at: 5169262us, to: payments-0, key: k1 }
      - { at: 5219262us, to: orders-0, key: k1 }
      - { at: 5269262us, to: payments-0, key: k2 }
      - { at: 5369262us, to: payments-0, key: k0 }
      - { at: 5419262us, to: orders-0, key: k0 }
      - { at: 5469262us, to: payments-0, key: k0 }
      - { at: 5519262us, to: orders-0, key: k1 }
      - { at: 5569262us, to: payments-0, key: k1 }
      - { at: 5619262us, to: orders-0, key: k1 }
      - { at: 5669262us, to: payments-0, key: k0 }
      - { at: 5719262us, to: orders-0, key: k1 }
      - { at: 5769262us, to: payments-0, key: k0 }
      - { at: 5819262us, to: orders-0, key: k1 }
      - { at: 5869262us, to: payments-0, key: k2 }
      - { at: 5919262us, to: orders-0, key: k0 }
      - { at: 5969262us, to: payments-0, key: k1 }
      - { at: 6019262us, to: orders-0, key: k1 }
      - { at: 6069262us, to: payments-0, key: k2 }
      - { at: 6169262us, to: payments-0, key: k2 }
      - { at: 6219262us, to: orders-0, key: k0 }
      - { at: 6269262us, to: payments-0, key: k1 }
      - { at: 6369262us, to: payments-0, key: k1 }
      - { at: 6469262us, to: payments-0, key: k1 }
      - { at: 6519262us, to: orders-0, key: k0 }
      - { at: 6569262us, to: payments-0, key: k2 }
      - { at: 6619262us, to: orders-0, key: k0 }
      - { at: 6669262us, to: payments-0, key: k1 }
      - { at: 6769262us, to: payments-0, key: k0 }
      - { at: 6819262us, to: orders-0, key: k0 }
      - { at: 6869262us, to: payments-0, key: k1 }
      - { at: 6969262us, to: payments-0, key: k2 }
      - { at: 7069262us, to: payments-0, key: k0 }
      - { at: 7119262us, to: orders-0, key: k1 }
      - { at: 7169262us, to: payments-0, key: k1 }
      - { at: 7219262us, to: orders-0, key: k1 }
      - { at: 7269262us, to: payments-0, key: k1 }
      - { at: 7319262us, to: orders-0, key: k1 }
      - { at: 7369262us, to: payments-0, key: k0 }
      - { at: 7419262us, to: orders-0, key: k1 }
      - { at: 13269262us, to: payments-0, key: k1 }
      - { at: 13369262us, to: payments-0, key: k0 }
      - { at: 13419262us, to: orders-0, key: k0 }
      - { at: 13469262us, to: payments-0, key: k2 }
      - { at: 13519262us, to: orders-0, key: k1 }
      - { at: 13569262us, to: payments-0, key: k1 }
      - { at: 13619262us, to: orders-0, key: k1 }
      - { at: 13669262us, to: payments-0, key: k1 }
      - { at: 13719262us, to: orders-0, key: k0 }
      - { at: 13769262us, to: payments-0, key: k2 }
      - { at: 13819262us, to: orders-0, key: k0 }
      - { at: 13869262us, to: payments-0, key: k1 }
      - { at: 13969262us, to: payments-0, key: k1 }
      - { at: 14019262us, to: orders-0, key: k1 }
      - { at: 14069262us, to: payments-0, key: k1 }
      - { at: 14169262us, to: payments-0, key: k2 }
      - { at: 14269262us, to: payments-0, key: k2 }
      - { at: 14319262us, to: orders-0, key: k0 }
      - { at: 14369262us, to: payments-0, key: k0 }
      - { at: 14419262us, to: orders-0, key: k1 }
      - { at: 14469262us, to: payments-0, key: k2 }
      - { at: 14569262us, to: payments-0, key: k0 }
      - { at: 14669262us, to: payments-0, key: k1 }
      - { at: 14719262us, to: orders-0, key: k1 }
      - { at: 14769262us, to: payments-0, key: k0 }
      - { at: 14869262us, to: payments-0, key: k2 }
      - { at: 14919262us, to: orders-0, key: k1 }
      - { at: 14969262us, to: payments-0, key: k1 }
      - { at: 15019262us, to: orders-0, key: k1 }
      - { at: 15069262us, to: payments-0, key: k2 }
      - { at: 15119262us, to: orders-0, key: k0 }
      - { at: 15169262us, to: payments-0, key: k2 }
      - { at: 15269262us, to: payments-0, key: k0 }
      - { at: 15369262us, to: payments-0, key: k1 }
      - { at: 15419262us, to: orders-0, key: k0 }
      - { at: 15469262us, to: payments-0, key: k0 }
      - { at: 15519262us, to: orders-0, key: k0 }
      - { at: 15569262us, to: payments-0, key: k2 }
      - { at: 15669262us, to: payments-0, key: k1 }
      - { at: 15719262us, to: orders-0, key: k1 }
      - { at: 15769262us, to: payments-0, key: k2 }
      - { at: 15869262us, to: payments-0, key: k0 }
      - { at: 15919262us, to: orders-0, key: k1 }
      - { at: 15969262us, to: payments-0, key: k0 }
      - { at: 16019262us, to: orders-0, key: k1 }
      - { at: 16069262us, to: payments-0, key: k0 }
      - { at: 16119262us, to: orders-0, key: k1 }
      - { at: 16169262us, to: payments-0, key: k1 }
      - { at: 16219262us, to: orders-0, key: k0 }
      - { at: 16269262us, to: payments-0, key: k1 }
      - { at: 16319262us, to: orders-0, key: k0 }
      - { at: 16369262us, to: payments-0, key: k0 }
      - { at: 16469262us, to: payments-0, key: k0 }
      - { at: 16569262us, to: payments-0, key: k0 }
      - { at: 16619262us, to: orders-0, key: k0 }
      - { at: 16669262us, to: payments-0, key: k0 }
      - { at: 16719262us, to: orders-0, key: k0 }
      - { at: 16769262us, to: payments-0, key: k1 }
      - { at: 16819262us, to: orders-0, key: k0 }
      - { at: 16869262us, to: payments-0, key: k2 }
      - { at: 16919262us, to: orders-0, key: k0 }
      - { at: 16969262us, to: payments-0, key: k1 }
      - { at: 17069262us, to: payments-0, key: k0 }
      - { at: 17169262us, to: payments-0, key: k0 }
      - { at: 17219262us, to: orders-0, key: k1 }
      - { at: 17269262us, to: payments-0, key: k1 }
      - { at: 17369262us, to: payments-0, key: k2 }
      - { at: 17419262us, to: orders-0, key: k0 }
      - { at: 17469262us, to: payments-0, key: k0 }
      - { at: 17519262us, to: orders-0, key: k1 }
      - { at: 17569262us, to: payments-0, key: k1 }
      - { at: 17619262us, to: orders-0, key: k1 }
      - { at: 17669262us, to: payments-0, key: k0 }
      - { at: 17769262us, to: payments-0, key: k1 }
      - { at: 17869262us, to: payments-0, key: k0 }
      - { at: 17919262us, to: orders-0, key: k0 }
      - { at: 17969262us, to: payments-0, key: k1 }
      - { at: 18019262us, to: orders-0, key: k0 }
      - { at: 18069262us, to: payments-0, key: k1 }
      - { at: 18119262us, to: orders-0, key: k0 }
      - { at: 18169262us, to: payments-0, key: k1 }
      - { at: 19019262us, to: orders-0, key: k0 }
      - { at: 19269262us, to: payments-0, key: k1 }
    config:
      acks: all
      max.in.flight.requests.per.connection: 5
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
consumers:
  - group: billing
    assignor: sticky
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
  - group: billing
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
      group.protocol: consumer
faults:
  - { session-expiry: b1, at: 40732us, for: 1309341us }
  - { delay-messages: "b1, b2, b3", at: 1s, for: 1m, type: AlterPartition.response, by: 1s }
  - { latency: ctl2, at: 1s, for: 730035us, direction: out, by: 200ms }
  - { power-off: ctl3, at: 1513247us, for: 117ms }
  - { session-expiry: ctl1, at: 1714302us }
  - { power-off: b2, at: 1715777us, for: 762ms }
  - { partition: b3, at: 2480071us, for: 611ms, peers: "b1, b2, b3" }
  - { power-off: ctl3, at: 2947ms, for: 1661ms }
  - { power-off: b3, at: 7409872us, for: 1588ms }
  - { power-off: ctl3, at: 7865485us, for: 574ms }
  - { session-expiry: ctl3, at: 10020947us, for: 1751ms }
  - { session-expiry: ctl3, at: 12359504us, for: 2195ms }
