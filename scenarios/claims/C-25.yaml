name: c-25
description: >-
  A paused controller resumes as a zombie. The pause outlasts its session, so another controller is
  elected in the meantime (C-25).
timeouts: fast
duration: 30s
topics:
  - name: orders
    config:
      min.insync.replicas: 2
producers:
  - rate: 20
consumers:
  - count: 1
faults:
  - { pause: controller, at: 5s, for: 6s }
