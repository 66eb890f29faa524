# npx --no -- trial run proposal-forgotten --seed 1
#
# Leader b1 is partitioned from both followers until it is alone in the ISR, with one uncommitted
# record. b2 reconnects and joins the ISR while the record is in flight to it. b3 reconnects too: b1
# proposes it, and the controller accepts. Before that response arrives, b1 reads the metadata
# record that added b2. It has known this change for a second, but treats it as the current state
# and forgets b3. It commits the record once b2 has it, and dies. b3 is elected without the record.
name: proposal-forgotten
description: >-
  A leader forgets an in-flight ISR expansion and commits without the new member (K-20).
duration: 32s
cluster:
  controllers: 1
  brokers: 3
  config:
    replica.lag.time.max.ms: 10000
topics:
  - name: orders
    replicationFactor: 3
    replicas: [ [ 1, 3, 2 ] ]
    config:
      min.insync.replicas: 2
producers:
  - sends:
      - { at: 1s, to: orders-0 }
      - { at: 3s, to: orders-0 }
faults:
  - { clog: b2, at: 2s, for: 13200ms, peers: b1 }
  - { clog: b3, at: 2s, for: 14100ms, peers: b1 }
  - { delay-messages: b1, type: FetchMetadata.response, peers: ctl1, at: 15205ms, for: 10s, by: 1500ms }
  - { delay-messages: b2, type: Fetch.response, peers: b1, at: 15100ms, for: 10s, by: 2500ms, times: 1 }
  - { delay-messages: b3, type: Fetch.response, peers: b1, at: 15100ms, for: 10s, by: 20s, times: 1 }
  - { delay-messages: b1, type: AlterPartition.response, peers: ctl1, at: 16s, for: 10s, by: 10s, times: 1 }
  - { kill: b1, at: 18100ms, for: 12s }
expect:
  outside:
    - K-20
