name: quotas-and-acls
description: A migration copies quotas, ACLs and a topic setting that the model lacks.
timeouts: fast
duration: 1s
converge: 10s
cluster: { zookeeper: 1, brokers: 1 }
topics: [{ name: orders, replicationFactor: 1, config: { segment.jitter.ms: 7, compression.type: zstd } }]
producers: [{ rate: 5 }]
rollout:
  controllers: 1
  patience: 5s
  steps:
    - { create-znode: /config/users/alice }
    - { create-znode: /config/users/alice/clients }
    - { create-znode: /config/users/alice/clients/<default> }
    - { set-znode: /config/users/alice/clients/<default>, data: '{"version":1,"config":{"request_percentage":"12.5"}}' }
    - { create-znode: /config/clients/billing }
    - { set-znode: /config/clients/billing, data: '{"version":1,"config":{"consumer_byte_rate":"1000000"}}' }
    - { create-znode: /kafka-acl }
    - { create-znode: /kafka-acl/Topic }
    - { create-znode: /kafka-acl/Topic/orders }
    - set-znode: /kafka-acl/Topic/orders
      data: '{"version":1,"acls":[{"principal":"User:alice","permissionType":"Allow","operation":"DescribeConfigs","host":"*"}]}'
    - { start: controllers }
    - { roll: brokers, mode: migration }
    - { until: dual-write }
