name: deleted-topic-led-again
description: A broker that has not registered yet commits a record of a topic that has been recreated.
duration: 13545899us
converge: 6m
cluster:
  zookeeper: 0
  controllers: 1
  config:
    eligible.leader.replicas.enable: false
    log.flush.interval.messages: 9007199254740991
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
    replicas: [ [ 3, 1, 2 ] ]
producers:
  - config:
      acks: all
      max.in.flight.requests.per.connection: 5
    sends:
      - { at: 125ms, to: orders-0 }
faults:
  - { kill: b1, at: 185871us, for: 6977787us }
  - { kill: b3, at: 572271us, for: 6043592us }
  - { fast-restart: b2, at: 3387455us, for: 179ms }
  - { session-expiry: b2, at: 3399277us, for: 7114509us }
admin:
  - { at: 8109094us, delete-topic: orders }
