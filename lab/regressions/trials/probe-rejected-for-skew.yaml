name: probe-rejected-for-skew
description: A leader's clock rules out the timestamps of the recovery probe, so a group has nothing to read.
timeouts: fast
duration: 4s
checkRecovery: true
topics:
  - name: orders
    config:
      message.timestamp.before.max.ms: 100
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - sends:
      - { at: 100ms, to: orders-0 }
consumers:
  - group: billing
faults:
  - { clock-drift: b1, at: 500ms, for: 3s, ppm: 50000 }
