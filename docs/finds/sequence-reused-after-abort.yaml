# npx --no -- trial run sequence-reused-after-abort --seed 1 --real --kafka 3.9 --clients java
name: sequence-reused-after-abort
description: >-
  A producer pauses during a commit until its batch has timed out, and aborts. The next transaction reuses the
  batch's sequence numbers, so its records are acknowledged without being written.
mode: kraft
kafka: 3.9
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1, transaction.state.log.num.partitions: 1 }
topics: [{ name: orders }]
transfers:
  count: 1
  rate: 4
  aborts: 0
  config: { linger.ms: 5, request.timeout.ms: 1000, delivery.timeout.ms: 1500 }
faults:
  - { delay-messages: t1, type: Produce.response, by: 3s, at: 3s, for: 500ms }
  - { pause: t1, at: 3500ms, for: 2s }
