# npx --no -- trial run scenarios/claims/C-24.yaml --seed 1
name: c-24
description: >-
  A retried batch is overtaken by a later batch (C-24).
timeouts: fast
duration: 9083933us
cluster:
  zookeeper: 1
  brokers: 1
topics:
  - name: orders
    replicationFactor: 1
    replicas: [ [ 1 ] ]
producers:
  - config:
      enable.idempotence: false
    sends:
      - { at: 100ms, to: orders-0 }
      - { at: 150ms, to: orders-0 }
      - { at: 179082us, to: orders-0 }
      - { at: 200ms, to: orders-0 }
      - { at: 250ms, to: orders-0 }
      - { at: 329082us, to: orders-0 }
      - { at: 350ms, to: orders-0 }
      - { at: 379082us, to: orders-0 }
      - { at: 400ms, to: orders-0 }
      - { at: 450ms, to: orders-0 }
      - { at: 479082us, to: orders-0 }
      - { at: 500ms, to: orders-0 }
      - { at: 650ms, to: orders-0 }
      - { at: 679082us, to: orders-0 }
      - { at: 700ms, to: orders-0 }
      - { at: 779082us, to: orders-0 }
      - { at: 829082us, to: orders-0 }
      - { at: 850ms, to: orders-0 }
      - { at: 1s, to: orders-0 }
      - { at: 1050ms, to: orders-0 }
      - { at: 1150ms, to: orders-0 }
      - { at: 1179082us, to: orders-0 }
      - { at: 1.3s, to: orders-0 }
      - { at: 1329082us, to: orders-0 }
      - { at: 1350ms, to: orders-0 }
      - { at: 1.4s, to: orders-0 }
      - { at: 1429082us, to: orders-0 }
      - { at: 1450ms, to: orders-0 }
      - { at: 1.5s, to: orders-0 }
      - { at: 1679082us, to: orders-0 }
      - { at: 2179082us, to: orders-0 }
      - { at: 2229082us, to: orders-0 }
      - { at: 2729082us, to: orders-0 }
      - { at: 2758164us, to: orders-0 }
      - { at: 2808164us, to: orders-0 }
      - { at: 2829082us, to: orders-0 }
      - { at: 2858164us, to: orders-0 }
      - { at: 2929082us, to: orders-0 }
      - { at: 2979082us, to: orders-0 }
      - { at: 3008164us, to: orders-0 }
      - { at: 3129082us, to: orders-0 }
      - { at: 3158164us, to: orders-0 }
      - { at: 3179082us, to: orders-0 }
      - { at: 3229082us, to: orders-0 }
      - { at: 3329082us, to: orders-0 }
      - { at: 3379082us, to: orders-0 }
      - { at: 3408164us, to: orders-0 }
      - { at: 3429082us, to: orders-0 }
      - { at: 3479082us, to: orders-0 }
      - { at: 4029082us, to: orders-0 }
      - { at: 4479082us, to: orders-0 }
      - { at: 4579082us, to: orders-0 }
      - { at: 4629082us, to: orders-0 }
      - { at: 5229082us, to: orders-0 }
      - { at: 5279082us, to: orders-0 }
      - { at: 5329082us, to: orders-0 }
faults:
  - { loss: b1, at: 4426933us, for: 1964ms, rate: 18.8% }
  - { kill: b1, at: 5390933us, for: 500ms }
expect:
  outside:
    - C-24
