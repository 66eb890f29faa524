name: send-behind-held-fetches
description: Sends wait for a buffer that stays full while the leaders hold their followers' fetches.
timeouts: fast
kafka: "3.9"
duration: 7s
converge: 1m
checkRecovery: true
cluster:
  zookeeper: 1
  config:
    replica.lag.time.max.ms: 1000
    replica.fetch.min.bytes: 100
    num.replica.fetchers: 2
topics:
  - name: orders
    partitions: 4
    config:
      min.insync.replicas: 2
    replicas: [ [ 2, 1, 3 ], [ 3, 2, 1 ], [ 1, 3, 2 ], [ 2, 3, 1 ] ]
producers:
  - config:
      acks: all
      enable.idempotence: true
      batch.size: 2000
      linger.ms: 100
      buffer.memory: 2000
      max.block.ms: 500
    sends:
      - { at: 3206870us, to: orders-2 }
      - { at: 3340202us, to: orders-1 }
      - { at: 3406868us, to: orders-0 }
      - { at: 3473534us, to: orders-3 }
      - { at: 3540200us, to: orders-3 }
      - { at: 3606866us, to: orders-1 }
      - { at: 3806864us, to: orders-1 }
      - { at: 3873530us, to: orders-0 }
      - { at: 4006862us, to: orders-2 }
      - { at: 4073528us, to: orders-1 }
      - { at: 4473524us, to: orders-2 }
      - { at: 4540190us, to: orders-0 }
      - { at: 4673522us, to: orders-1 }
      - { at: 4740188us, to: orders-1 }
      - { at: 4806854us, to: orders-2 }
      - { at: 5006852us, to: orders-1 }
      - { at: 5073518us, to: orders-2 }
      - { at: 5140184us, to: orders-1 }
      - { at: 5273516us, to: orders-0 }
      - { at: 5340182us, to: orders-1 }
      - { at: 5406848us, to: orders-0 }
      - { at: 5540180us, to: orders-0 }
  - partitioner: round-robin
    config:
      acks: all
      enable.idempotence: true
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 3452591us, to: orders-1 }
      - { at: 3619257us, to: orders-3 }
      - { at: 3785923us, to: orders-1 }
  - partitioner: round-robin
    config:
      acks: "0"
    sends:
      - { at: 3571553us, to: orders-3 }
owed:
  waivers: []
  sends: true
  rereads: true
  outages: true
