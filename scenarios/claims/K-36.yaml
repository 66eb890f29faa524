# npx trial run scenarios/claims/K-36.yaml --seed 1
#
# b3 is cut off from its leader b1, and leaves the ISR. It crashes and is back at once: the controller does not register it
# yet, so it fetches without a broker epoch, and b1 proposes it without one. That request is held up. b3 loses power, and
# what it had fetched; it is registered anew, and the late request is accepted. b1 is stopped in good order, and b3 elected.
name: k-36
description: "K-36: a follower that fetched before it was registered joins the ISR in its next life, without the records."
duration: 34s
cluster:
  controllers: 1
  brokers: 3
  config:
    replica.lag.time.max.ms: 4000
topics:
  - name: orders
    replicas: [ [ 1, 3, 2 ] ]
    config:
      min.insync.replicas: 2
producers:
  - sends:
      - { at: 2s, to: orders-0 }
      - { at: 3s, to: orders-0 }
faults:
  - { partition: b3, peers: b1, at: 1s, for: 9s }
  - { kill: b3, at: 9500ms, for: 600ms }
  - { delay-messages: ctl1, type: AlterPartition.request, peers: b1, at: 10s, for: 5s, by: 15s, times: 1 }
  - { power-off: b3, unsynced: lost, at: 12s, for: 500ms }
  - { partition: b3, peers: b1, at: 12100ms, for: 16s }
  - { stop: b1, at: 26s, for: 5s }
expect:
  outside:
    - C-1c
