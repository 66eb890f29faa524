name: dropped-response
description: The leader appends a record, and its response never arrives.
kafka: 4.4
timeouts: fast
duration: 10s
topics: [{ name: orders, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
faults:
  - { drop-messages: p1, type: Produce.response, times: 1, at: 3s, for: 1s }
