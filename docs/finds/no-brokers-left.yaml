name: no-brokers-left
description: >-
  The controller misses the heartbeats of all brokers and fences them, so their Metadata responses list no
  broker. A librdkafka consumer that gets one drops every broker, and may not reconnect.
kafka: 4.4
clients: librdkafka
timeouts: fast
duration: 20s
cluster: { controllers: 1 }
topics:
  - { name: orders, partitions: 2 }
producers:
  - { rate: 2 }
consumers:
  - { group: billing }
  - { group: shipping }
  - { group: search }
  - { group: audit }
faults:
  - { drop-messages: ctl1, type: BrokerHeartbeat.request, at: 3s, for: 3s }
  - { drop-messages: ctl1, type: BrokerHeartbeat.request, at: 9s, for: 3s }
  - { drop-messages: ctl1, type: BrokerHeartbeat.request, at: 15s, for: 3s }
