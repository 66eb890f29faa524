name: epochs-forgotten
description: A broker that has lost metadata leads in an epoch that is older than its records.
timeouts: fast
kafka: "4.4"
duration: 17s
converge: 1m
cluster:
  zookeeper: 0
  controllers: 3
  config:
    transaction.version: 1
    controller.quorum.retry.backoff.ms: 60
    metadata.max.idle.interval.ms: 0
    metadata.log.max.record.bytes.between.snapshots: 20971520
    auto.leader.rebalance.enable: true
    leader.imbalance.check.interval.seconds: 1
    auto.create.topics.enable: false
    replica.fetch.max.bytes: 1048576
    replica.high.watermark.checkpoint.interval.ms: 500
    log.segment.bytes: 600
    log.retention.ms: 604800000
    log.retention.check.interval.ms: 300000
    log.initial.task.delay.ms: 5000
    log.flush.interval.messages: 1
    log.flush.offset.checkpoint.interval.ms: 60000
    log.cleaner.backoff.ms: 5000
    offsets.topic.num.partitions: 1
    transaction.state.log.num.partitions: 50
    transaction.abort.timed.out.transaction.cleanup.interval.ms: 10000
    feature.fetchesOneMetadataBatch: true
topics:
  - name: orders
    replicationFactor: 2
    config:
      min.insync.replicas: 1
      unclean.leader.election.enable: false
    replicas: [ [ 2, 3 ] ]
  - name: payments
    config:
      min.insync.replicas: 2
      cleanup.policy: delete
      min.cleanable.dirty.ratio: 0.5
    replicas: [ [ 1, 2, 3 ] ]
producers:
  - keys: 0
    maxOpen: 100
    config:
      linger.ms: 0
      acks: "1"
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 8881us, to: orders-0 }
      - { at: 28881us, to: payments-0 }
      - { at: 68881us, to: payments-0 }
      - { at: 108881us, to: payments-0 }
      - { at: 148881us, to: payments-0 }
      - { at: 168881us, to: orders-0 }
      - { at: 188881us, to: payments-0 }
      - { at: 228881us, to: payments-0 }
      - { at: 268881us, to: payments-0 }
      - { at: 308881us, to: payments-0 }
      - { at: 328881us, to: orders-0 }
      - { at: 348881us, to: payments-0 }
      - { at: 388881us, to: payments-0 }
      - { at: 428881us, to: payments-0 }
      - { at: 468881us, to: payments-0 }
      - { at: 488881us, to: orders-0 }
      - { at: 508881us, to: payments-0 }
      - { at: 548881us, to: payments-0 }
      - { at: 588881us, to: payments-0 }
      - { at: 628881us, to: payments-0 }
      - { at: 648881us, to: orders-0 }
      - { at: 668881us, to: payments-0 }
      - { at: 708881us, to: payments-0 }
      - { at: 748881us, to: payments-0 }
      - { at: 788881us, to: payments-0 }
      - { at: 808881us, to: orders-0 }
      - { at: 828881us, to: payments-0 }
      - { at: 868881us, to: payments-0 }
      - { at: 908881us, to: payments-0 }
      - { at: 948881us, to: payments-0 }
      - { at: 968881us, to: orders-0 }
      - { at: 988881us, to: payments-0 }
      - { at: 1028881us, to: payments-0 }
      - { at: 1068881us, to: payments-0 }
      - { at: 1108881us, to: payments-0 }
      - { at: 1128881us, to: orders-0 }
      - { at: 1148881us, to: payments-0 }
      - { at: 1188881us, to: payments-0 }
      - { at: 1228881us, to: payments-0 }
      - { at: 1268881us, to: payments-0 }
      - { at: 1288881us, to: orders-0 }
      - { at: 1308881us, to: payments-0 }
      - { at: 1348881us, to: payments-0 }
      - { at: 1388881us, to: payments-0 }
      - { at: 1428881us, to: payments-0 }
      - { at: 1448881us, to: orders-0 }
      - { at: 1468881us, to: payments-0 }
      - { at: 1508881us, to: payments-0 }
      - { at: 1548881us, to: payments-0 }
      - { at: 1588881us, to: payments-0 }
      - { at: 1608881us, to: orders-0 }
      - { at: 1628881us, to: payments-0 }
      - { at: 1668881us, to: payments-0 }
      - { at: 1708881us, to: payments-0 }
      - { at: 1748881us, to: payments-0 }
      - { at: 1768881us, to: orders-0 }
      - { at: 1788881us, to: payments-0 }
      - { at: 1828881us, to: payments-0 }
      - { at: 1868881us, to: payments-0 }
      - { at: 1908881us, to: payments-0 }
      - { at: 1928881us, to: orders-0 }
      - { at: 1948881us, to: payments-0 }
      - { at: 1988881us, to: payments-0 }
      - { at: 2028881us, to: payments-0 }
      - { at: 2068881us, to: payments-0 }
      - { at: 2088881us, to: orders-0 }
      - { at: 2108881us, to: payments-0 }
      - { at: 2148881us, to: payments-0 }
      - { at: 2188881us, to: payments-0 }
      - { at: 2228881us, to: payments-0 }
      - { at: 2248881us, to: orders-0 }
      - { at: 2268881us, to: payments-0 }
      - { at: 2308881us, to: payments-0 }
      - { at: 2348881us, to: payments-0 }
      - { at: 2388881us, to: payments-0 }
      - { at: 2408881us, to: orders-0 }
      - { at: 2428881us, to: payments-0 }
      - { at: 2468881us, to: payments-0 }
      - { at: 2508881us, to: payments-0 }
      - { at: 2548881us, to: payments-0 }
      - { at: 2568881us, to: orders-0 }
      - { at: 2588881us, to: payments-0 }
      - { at: 2628881us, to: payments-0 }
      - { at: 2668881us, to: payments-0 }
      - { at: 2708881us, to: payments-0 }
      - { at: 2728881us, to: orders-0 }
      - { at: 2748881us, to: payments-0 }
      - { at: 2788881us, to: payments-0 }
      - { at: 2828881us, to: payments-0 }
      - { at: 2868881us, to: payments-0 }
      - { at: 2888881us, to: orders-0 }
      - { at: 2908881us, to: payments-0 }
      - { at: 2948881us, to: payments-0 }
      - { at: 2988881us, to: payments-0 }
      - { at: 3028881us, to: payments-0 }
      - { at: 3048881us, to: orders-0 }
      - { at: 3068881us, to: payments-0 }
      - { at: 3108881us, to: payments-0 }
      - { at: 3148881us, to: payments-0 }
      - { at: 3188881us, to: payments-0 }
      - { at: 3208881us, to: orders-0 }
      - { at: 3228881us, to: payments-0 }
      - { at: 3268881us, to: payments-0 }
      - { at: 3308881us, to: payments-0 }
      - { at: 3348881us, to: payments-0 }
      - { at: 3368881us, to: orders-0 }
      - { at: 3388881us, to: payments-0 }
      - { at: 3428881us, to: payments-0 }
      - { at: 3468881us, to: payments-0 }
      - { at: 3508881us, to: payments-0 }
      - { at: 3528881us, to: orders-0 }
      - { at: 3548881us, to: payments-0 }
      - { at: 3588881us, to: payments-0 }
      - { at: 3628881us, to: payments-0 }
      - { at: 3668881us, to: payments-0 }
      - { at: 3688881us, to: orders-0 }
      - { at: 3708881us, to: payments-0 }
      - { at: 3748881us, to: payments-0 }
      - { at: 3788881us, to: payments-0 }
      - { at: 3828881us, to: payments-0 }
      - { at: 3848881us, to: orders-0 }
      - { at: 3868881us, to: payments-0 }
      - { at: 3908881us, to: payments-0 }
      - { at: 3948881us, to: payments-0 }
      - { at: 3988881us, to: payments-0 }
      - { at: 4008881us, to: orders-0 }
      - { at: 4028881us, to: payments-0 }
      - { at: 4068881us, to: payments-0 }
      - { at: 4108881us, to: payments-0 }
      - { at: 4148881us, to: payments-0 }
      - { at: 4168881us, to: orders-0 }
      - { at: 4188881us, to: payments-0 }
      - { at: 4228881us, to: payments-0 }
      - { at: 4268881us, to: payments-0 }
      - { at: 4308881us, to: payments-0 }
      - { at: 4328881us, to: orders-0 }
      - { at: 4348881us, to: payments-0 }
      - { at: 4388881us, to: payments-0 }
      - { at: 4428881us, to: payments-0 }
      - { at: 4468881us, to: payments-0 }
      - { at: 4488881us, to: orders-0 }
      - { at: 4508881us, to: payments-0 }
      - { at: 4548881us, to: payments-0 }
      - { at: 4588881us, to: payments-0 }
      - { at: 4628881us, to: payments-0 }
      - { at: 4648881us, to: orders-0 }
      - { at: 4668881us, to: payments-0 }
      - { at: 4708881us, to: payments-0 }
      - { at: 4748881us, to: payments-0 }
      - { at: 4788881us, to: payments-0 }
      - { at: 4808881us, to: orders-0 }
      - { at: 4828881us, to: payments-0 }
      - { at: 4868881us, to: payments-0 }
      - { at: 4908881us, to: payments-0 }
      - { at: 4948881us, to: payments-0 }
      - { at: 4968881us, to: orders-0 }
      - { at: 4988881us, to: payments-0 }
      - { at: 5028881us, to: payments-0 }
      - { at: 5068881us, to: payments-0 }
      - { at: 5108881us, to: payments-0 }
      - { at: 5128881us, to: orders-0 }
      - { at: 5148881us, to: payments-0 }
      - { at: 5188881us, to: payments-0 }
      - { at: 5228881us, to: payments-0 }
      - { at: 5268881us, to: payments-0 }
      - { at: 5288881us, to: orders-0 }
      - { at: 5308881us, to: payments-0 }
      - { at: 5348881us, to: payments-0 }
      - { at: 5388881us, to: payments-0 }
      - { at: 5428881us, to: payments-0 }
      - { at: 5448881us, to: orders-0 }
      - { at: 5468881us, to: payments-0 }
      - { at: 5508881us, to: payments-0 }
      - { at: 5548881us, to: payments-0 }
      - { at: 5588881us, to: payments-0 }
      - { at: 5608881us, to: orders-0 }
      - { at: 5628881us, to: payments-0 }
      - { at: 5668881us, to: payments-0 }
      - { at: 5708881us, to: payments-0 }
      - { at: 5748881us, to: payments-0 }
      - { at: 5768881us, to: orders-0 }
      - { at: 5788881us, to: payments-0 }
      - { at: 5828881us, to: payments-0 }
      - { at: 5868881us, to: payments-0 }
      - { at: 5908881us, to: payments-0 }
      - { at: 5928881us, to: orders-0 }
      - { at: 5948881us, to: payments-0 }
      - { at: 5988881us, to: payments-0 }
      - { at: 6028881us, to: payments-0 }
      - { at: 6068881us, to: payments-0 }
      - { at: 6088881us, to: orders-0 }
      - { at: 6108881us, to: payments-0 }
      - { at: 6148881us, to: payments-0 }
      - { at: 6188881us, to: payments-0 }
      - { at: 6228881us, to: payments-0 }
      - { at: 6248881us, to: orders-0 }
      - { at: 6268881us, to: payments-0 }
      - { at: 6308881us, to: payments-0 }
      - { at: 6348881us, to: payments-0 }
      - { at: 6388881us, to: payments-0 }
      - { at: 6408881us, to: orders-0 }
      - { at: 6428881us, to: payments-0 }
      - { at: 6468881us, to: payments-0 }
      - { at: 6508881us, to: payments-0 }
      - { at: 6548881us, to: payments-0 }
      - { at: 6568881us, to: orders-0 }
      - { at: 8008881us, to: orders-0 }
      - { at: 8028881us, to: payments-0 }
      - { at: 8068881us, to: payments-0 }
      - { at: 8308881us, to: payments-0 }
      - { at: 8328881us, to: orders-0 }
      - { at: 8348881us, to: payments-0 }
      - { at: 8388881us, to: payments-0 }
      - { at: 8428881us, to: payments-0 }
      - { at: 8468881us, to: payments-0 }
      - { at: 8488881us, to: orders-0 }
      - { at: 8508881us, to: payments-0 }
      - { at: 8548881us, to: payments-0 }
      - { at: 8588881us, to: payments-0 }
      - { at: 8628881us, to: payments-0 }
      - { at: 8648881us, to: orders-0 }
      - { at: 8668881us, to: payments-0 }
      - { at: 8708881us, to: payments-0 }
      - { at: 8748881us, to: payments-0 }
      - { at: 8788881us, to: payments-0 }
      - { at: 8808881us, to: orders-0 }
      - { at: 8828881us, to: payments-0 }
      - { at: 8868881us, to: payments-0 }
      - { at: 8908881us, to: payments-0 }
      - { at: 8948881us, to: payments-0 }
      - { at: 9228881us, to: payments-0 }
      - { at: 9268881us, to: payments-0 }
      - { at: 9668881us, to: payments-0 }
      - { at: 9708881us, to: payments-0 }
      - { at: 9748881us, to: payments-0 }
      - { at: 9768881us, to: orders-0 }
      - { at: 9788881us, to: payments-0 }
      - { at: 9828881us, to: payments-0 }
      - { at: 9868881us, to: payments-0 }
      - { at: 9908881us, to: payments-0 }
      - { at: 9928881us, to: orders-0 }
      - { at: 9948881us, to: payments-0 }
      - { at: 9988881us, to: payments-0 }
      - { at: 10028881us, to: payments-0 }
      - { at: 10068881us, to: payments-0 }
      - { at: 10088881us, to: orders-0 }
      - { at: 10108881us, to: payments-0 }
      - { at: 10148881us, to: payments-0 }
      - { at: 10188881us, to: payments-0 }
      - { at: 10228881us, to: payments-0 }
      - { at: 10248881us, to: orders-0 }
      - { at: 10268881us, to: payments-0 }
      - { at: 10308881us, to: payments-0 }
      - { at: 10348881us, to: payments-0 }
      - { at: 10388881us, to: payments-0 }
      - { at: 10408881us, to: orders-0 }
      - { at: 10428881us, to: payments-0 }
      - { at: 10468881us, to: payments-0 }
      - { at: 10508881us, to: payments-0 }
      - { at: 10548881us, to: payments-0 }
      - { at: 10568881us, to: orders-0 }
      - { at: 10588881us, to: payments-0 }
      - { at: 10628881us, to: payments-0 }
      - { at: 10668881us, to: payments-0 }
      - { at: 10708881us, to: payments-0 }
      - { at: 10728881us, to: orders-0 }
      - { at: 10748881us, to: payments-0 }
      - { at: 10788881us, to: payments-0 }
      - { at: 10828881us, to: payments-0 }
      - { at: 10868881us, to: payments-0 }
      - { at: 10888881us, to: orders-0 }
      - { at: 10908881us, to: payments-0 }
      - { at: 10948881us, to: payments-0 }
      - { at: 10988881us, to: payments-0 }
      - { at: 11028881us, to: payments-0 }
      - { at: 11048881us, to: orders-0 }
      - { at: 11068881us, to: payments-0 }
      - { at: 11108881us, to: payments-0 }
      - { at: 11148881us, to: payments-0 }
      - { at: 11188881us, to: payments-0 }
      - { at: 11208881us, to: orders-0 }
      - { at: 11228881us, to: payments-0 }
      - { at: 11268881us, to: payments-0 }
      - { at: 11308881us, to: payments-0 }
      - { at: 11348881us, to: payments-0 }
      - { at: 11368881us, to: orders-0 }
      - { at: 11388881us, to: payments-0 }
      - { at: 11428881us, to: payments-0 }
      - { at: 11468881us, to: payments-0 }
      - { at: 11508881us, to: payments-0 }
      - { at: 11528881us, to: orders-0 }
      - { at: 11548881us, to: payments-0 }
      - { at: 11588881us, to: payments-0 }
      - { at: 11628881us, to: payments-0 }
      - { at: 11668881us, to: payments-0 }
      - { at: 11688881us, to: orders-0 }
      - { at: 11708881us, to: payments-0 }
      - { at: 11748881us, to: payments-0 }
      - { at: 11788881us, to: payments-0 }
      - { at: 11828881us, to: payments-0 }
      - { at: 11848881us, to: orders-0 }
      - { at: 11868881us, to: payments-0 }
      - { at: 11908881us, to: payments-0 }
      - { at: 11948881us, to: payments-0 }
      - { at: 11988881us, to: payments-0 }
      - { at: 12008881us, to: orders-0 }
      - { at: 12028881us, to: payments-0 }
      - { at: 12068881us, to: payments-0 }
      - { at: 12108881us, to: payments-0 }
      - { at: 12148881us, to: payments-0 }
      - { at: 12168881us, to: orders-0 }
      - { at: 12188881us, to: payments-0 }
      - { at: 12228881us, to: payments-0 }
      - { at: 12268881us, to: payments-0 }
      - { at: 12308881us, to: payments-0 }
      - { at: 12328881us, to: orders-0 }
      - { at: 12348881us, to: payments-0 }
      - { at: 12388881us, to: payments-0 }
      - { at: 12428881us, to: payments-0 }
      - { at: 12468881us, to: payments-0 }
      - { at: 12488881us, to: orders-0 }
      - { at: 12508881us, to: payments-0 }
      - { at: 12548881us, to: payments-0 }
      - { at: 12588881us, to: payments-0 }
      - { at: 12628881us, to: payments-0 }
      - { at: 12648881us, to: orders-0 }
      - { at: 12668881us, to: payments-0 }
      - { at: 12708881us, to: payments-0 }
      - { at: 12748881us, to: payments-0 }
      - { at: 12788881us, to: payments-0 }
      - { at: 12808881us, to: orders-0 }
      - { at: 12828881us, to: payments-0 }
      - { at: 12868881us, to: payments-0 }
      - { at: 12908881us, to: payments-0 }
      - { at: 12948881us, to: payments-0 }
      - { at: 12968881us, to: orders-0 }
      - { at: 12988881us, to: payments-0 }
      - { at: 13028881us, to: payments-0 }
      - { at: 13068881us, to: payments-0 }
      - { at: 13108881us, to: payments-0 }
      - { at: 13128881us, to: orders-0 }
      - { at: 13148881us, to: payments-0 }
      - { at: 13188881us, to: payments-0 }
      - { at: 13228881us, to: payments-0 }
      - { at: 13268881us, to: payments-0 }
      - { at: 13288881us, to: orders-0 }
      - { at: 13668881us, to: payments-0 }
      - { at: 13708881us, to: payments-0 }
      - { at: 13748881us, to: payments-0 }
      - { at: 13768881us, to: orders-0 }
      - { at: 13788881us, to: payments-0 }
      - { at: 13828881us, to: payments-0 }
      - { at: 13988881us, to: payments-0 }
      - { at: 14028881us, to: payments-0 }
      - { at: 14068881us, to: payments-0 }
      - { at: 14088881us, to: orders-0 }
      - { at: 14108881us, to: payments-0 }
      - { at: 14148881us, to: payments-0 }
      - { at: 14308881us, to: payments-0 }
      - { at: 14348881us, to: payments-0 }
      - { at: 14388881us, to: payments-0 }
  - keys: 0
    maxOpen: 100
    config:
      linger.ms: 0
      acks: "1"
      max.in.flight.requests.per.connection: 1
    sends:
      - { at: 4315us, to: orders-0 }
      - { at: 24315us, to: payments-0 }
      - { at: 64315us, to: payments-0 }
      - { at: 104315us, to: payments-0 }
      - { at: 144315us, to: payments-0 }
      - { at: 164315us, to: orders-0 }
      - { at: 184315us, to: payments-0 }
      - { at: 224315us, to: payments-0 }
      - { at: 264315us, to: payments-0 }
      - { at: 304315us, to: payments-0 }
      - { at: 324315us, to: orders-0 }
      - { at: 344315us, to: payments-0 }
      - { at: 384315us, to: payments-0 }
      - { at: 424315us, to: payments-0 }
      - { at: 464315us, to: payments-0 }
      - { at: 484315us, to: orders-0 }
      - { at: 504315us, to: payments-0 }
      - { at: 544315us, to: payments-0 }
      - { at: 584315us, to: payments-0 }
      - { at: 624315us, to: payments-0 }
      - { at: 644315us, to: orders-0 }
      - { at: 664315us, to: payments-0 }
      - { at: 704315us, to: payments-0 }
      - { at: 744315us, to: payments-0 }
      - { at: 784315us, to: payments-0 }
      - { at: 804315us, to: orders-0 }
      - { at: 824315us, to: payments-0 }
      - { at: 864315us, to: payments-0 }
      - { at: 904315us, to: payments-0 }
      - { at: 944315us, to: payments-0 }
      - { at: 964315us, to: orders-0 }
      - { at: 984315us, to: payments-0 }
      - { at: 1024315us, to: payments-0 }
      - { at: 1064315us, to: payments-0 }
      - { at: 1104315us, to: payments-0 }
      - { at: 1124315us, to: orders-0 }
      - { at: 1144315us, to: payments-0 }
      - { at: 1184315us, to: payments-0 }
      - { at: 1224315us, to: payments-0 }
      - { at: 1264315us, to: payments-0 }
      - { at: 1284315us, to: orders-0 }
      - { at: 1304315us, to: payments-0 }
      - { at: 1344315us, to: payments-0 }
      - { at: 1384315us, to: payments-0 }
      - { at: 1424315us, to: payments-0 }
      - { at: 1444315us, to: orders-0 }
      - { at: 1464315us, to: payments-0 }
      - { at: 1504315us, to: payments-0 }
      - { at: 1544315us, to: payments-0 }
      - { at: 1584315us, to: payments-0 }
      - { at: 1604315us, to: orders-0 }
      - { at: 1624315us, to: payments-0 }
      - { at: 1664315us, to: payments-0 }
      - { at: 1704315us, to: payments-0 }
      - { at: 1744315us, to: payments-0 }
      - { at: 1764315us, to: orders-0 }
      - { at: 1784315us, to: payments-0 }
      - { at: 1824315us, to: payments-0 }
      - { at: 1864315us, to: payments-0 }
      - { at: 1904315us, to: payments-0 }
      - { at: 1924315us, to: orders-0 }
      - { at: 1944315us, to: payments-0 }
      - { at: 1984315us, to: payments-0 }
      - { at: 2024315us, to: payments-0 }
      - { at: 2064315us, to: payments-0 }
      - { at: 2084315us, to: orders-0 }
      - { at: 2104315us, to: payments-0 }
      - { at: 2144315us, to: payments-0 }
      - { at: 2184315us, to: payments-0 }
      - { at: 2224315us, to: payments-0 }
      - { at: 2244315us, to: orders-0 }
      - { at: 2264315us, to: payments-0 }
      - { at: 2304315us, to: payments-0 }
      - { at: 2344315us, to: payments-0 }
      - { at: 2384315us, to: payments-0 }
      - { at: 2404315us, to: orders-0 }
      - { at: 2424315us, to: payments-0 }
      - { at: 2464315us, to: payments-0 }
      - { at: 2504315us, to: payments-0 }
      - { at: 2544315us, to: payments-0 }
      - { at: 2564315us, to: orders-0 }
      - { at: 2584315us, to: payments-0 }
      - { at: 2624315us, to: payments-0 }
      - { at: 2664315us, to: payments-0 }
      - { at: 2704315us, to: payments-0 }
      - { at: 2724315us, to: orders-0 }
      - { at: 2744315us, to: payments-0 }
      - { at: 2784315us, to: payments-0 }
      - { at: 2824315us, to: payments-0 }
      - { at: 2864315us, to: payments-0 }
      - { at: 2884315us, to: orders-0 }
      - { at: 2904315us, to: payments-0 }
      - { at: 2944315us, to: payments-0 }
      - { at: 2984315us, to: payments-0 }
      - { at: 3024315us, to: payments-0 }
      - { at: 3044315us, to: orders-0 }
      - { at: 3064315us, to: payments-0 }
      - { at: 3104315us, to: payments-0 }
      - { at: 3144315us, to: payments-0 }
      - { at: 3184315us, to: payments-0 }
      - { at: 3204315us, to: orders-0 }
      - { at: 3224315us, to: payments-0 }
      - { at: 3264315us, to: payments-0 }
      - { at: 3304315us, to: payments-0 }
      - { at: 3344315us, to: payments-0 }
      - { at: 3364315us, to: orders-0 }
      - { at: 3384315us, to: payments-0 }
      - { at: 3424315us, to: payments-0 }
      - { at: 3464315us, to: payments-0 }
      - { at: 3504315us, to: payments-0 }
      - { at: 3524315us, to: orders-0 }
      - { at: 3544315us, to: payments-0 }
      - { at: 3584315us, to: payments-0 }
      - { at: 3624315us, to: payments-0 }
      - { at: 3664315us, to: payments-0 }
      - { at: 3684315us, to: orders-0 }
      - { at: 3704315us, to: payments-0 }
      - { at: 3744315us, to: payments-0 }
      - { at: 3784315us, to: payments-0 }
      - { at: 3824315us, to: payments-0 }
      - { at: 3844315us, to: orders-0 }
      - { at: 3864315us, to: payments-0 }
      - { at: 3904315us, to: payments-0 }
      - { at: 3944315us, to: payments-0 }
      - { at: 3984315us, to: payments-0 }
      - { at: 4004315us, to: orders-0 }
      - { at: 4024315us, to: payments-0 }
      - { at: 4064315us, to: payments-0 }
      - { at: 4104315us, to: payments-0 }
      - { at: 4144315us, to: payments-0 }
      - { at: 4164315us, to: orders-0 }
      - { at: 4184315us, to: payments-0 }
      - { at: 4224315us, to: payments-0 }
      - { at: 4264315us, to: payments-0 }
      - { at: 4304315us, to: payments-0 }
      - { at: 4324315us, to: orders-0 }
      - { at: 4344315us, to: payments-0 }
      - { at: 4384315us, to: payments-0 }
      - { at: 4424315us, to: payments-0 }
      - { at: 4464315us, to: payments-0 }
      - { at: 4484315us, to: orders-0 }
      - { at: 4504315us, to: payments-0 }
      - { at: 4544315us, to: payments-0 }
      - { at: 4584315us, to: payments-0 }
      - { at: 4624315us, to: payments-0 }
      - { at: 4644315us, to: orders-0 }
      - { at: 4664315us, to: payments-0 }
      - { at: 4704315us, to: payments-0 }
      - { at: 4744315us, to: payments-0 }
      - { at: 4784315us, to: payments-0 }
      - { at: 4804315us, to: orders-0 }
      - { at: 4824315us, to: payments-0 }
      - { at: 4864315us, to: payments-0 }
      - { at: 4904315us, to: payments-0 }
      - { at: 4944315us, to: payments-0 }
      - { at: 4964315us, to: orders-0 }
      - { at: 4984315us, to: payments-0 }
      - { at: 5024315us, to: payments-0 }
      - { at: 5064315us, to: payments-0 }
      - { at: 5104315us, to: payments-0 }
      - { at: 5124315us, to: orders-0 }
      - { at: 5144315us, to: payments-0 }
      - { at: 5184315us, to: payments-0 }
      - { at: 5224315us, to: payments-0 }
      - { at: 5264315us, to: payments-0 }
      - { at: 5284315us, to: orders-0 }
      - { at: 5304315us, to: payments-0 }
      - { at: 5344315us, to: payments-0 }
      - { at: 5384315us, to: payments-0 }
      - { at: 5424315us, to: payments-0 }
      - { at: 5444315us, to: orders-0 }
      - { at: 5464315us, to: payments-0 }
      - { at: 5504315us, to: payments-0 }
      - { at: 5544315us, to: payments-0 }
      - { at: 5584315us, to: payments-0 }
      - { at: 5604315us, to: orders-0 }
      - { at: 5624315us, to: payments-0 }
      - { at: 5664315us, to: payments-0 }
      - { at: 5704315us, to: payments-0 }
      - { at: 5744315us, to: payments-0 }
      - { at: 5764315us, to: orders-0 }
      - { at: 5784315us, to: payments-0 }
      - { at: 5824315us, to: payments-0 }
      - { at: 5864315us, to: payments-0 }
      - { at: 5904315us, to: payments-0 }
      - { at: 5924315us, to: orders-0 }
      - { at: 5944315us, to: payments-0 }
      - { at: 5984315us, to: payments-0 }
      - { at: 6024315us, to: payments-0 }
      - { at: 6064315us, to: payments-0 }
      - { at: 6084315us, to: orders-0 }
      - { at: 6104315us, to: payments-0 }
      - { at: 6144315us, to: payments-0 }
      - { at: 6184315us, to: payments-0 }
      - { at: 6224315us, to: payments-0 }
      - { at: 6244315us, to: orders-0 }
      - { at: 6264315us, to: payments-0 }
      - { at: 6304315us, to: payments-0 }
      - { at: 6344315us, to: payments-0 }
      - { at: 6384315us, to: payments-0 }
      - { at: 6404315us, to: orders-0 }
      - { at: 6424315us, to: payments-0 }
      - { at: 6464315us, to: payments-0 }
      - { at: 6504315us, to: payments-0 }
      - { at: 6544315us, to: payments-0 }
      - { at: 6564315us, to: orders-0 }
      - { at: 6584315us, to: payments-0 }
      - { at: 8004315us, to: orders-0 }
      - { at: 8024315us, to: payments-0 }
      - { at: 8064315us, to: payments-0 }
      - { at: 8304315us, to: payments-0 }
      - { at: 8324315us, to: orders-0 }
      - { at: 8344315us, to: payments-0 }
      - { at: 8384315us, to: payments-0 }
      - { at: 8424315us, to: payments-0 }
      - { at: 8464315us, to: payments-0 }
      - { at: 8484315us, to: orders-0 }
      - { at: 8504315us, to: payments-0 }
      - { at: 8544315us, to: payments-0 }
      - { at: 8584315us, to: payments-0 }
      - { at: 8624315us, to: payments-0 }
      - { at: 8644315us, to: orders-0 }
      - { at: 8664315us, to: payments-0 }
      - { at: 8704315us, to: payments-0 }
      - { at: 8744315us, to: payments-0 }
      - { at: 8784315us, to: payments-0 }
      - { at: 8804315us, to: orders-0 }
      - { at: 8824315us, to: payments-0 }
      - { at: 8864315us, to: payments-0 }
      - { at: 8904315us, to: payments-0 }
      - { at: 8944315us, to: payments-0 }
      - { at: 9224315us, to: payments-0 }
      - { at: 9264315us, to: payments-0 }
      - { at: 9284315us, to: orders-0 }
      - { at: 10384315us, to: payments-0 }
      - { at: 10404315us, to: orders-0 }
      - { at: 10424315us, to: payments-0 }
      - { at: 10464315us, to: payments-0 }
      - { at: 10504315us, to: payments-0 }
      - { at: 10664315us, to: payments-0 }
      - { at: 10704315us, to: payments-0 }
      - { at: 10724315us, to: orders-0 }
      - { at: 10744315us, to: payments-0 }
      - { at: 10784315us, to: payments-0 }
      - { at: 10824315us, to: payments-0 }
      - { at: 10864315us, to: payments-0 }
      - { at: 10884315us, to: orders-0 }
      - { at: 10904315us, to: payments-0 }
      - { at: 10944315us, to: payments-0 }
      - { at: 10984315us, to: payments-0 }
      - { at: 11024315us, to: payments-0 }
      - { at: 11044315us, to: orders-0 }
      - { at: 11064315us, to: payments-0 }
      - { at: 11104315us, to: payments-0 }
      - { at: 11144315us, to: payments-0 }
      - { at: 11184315us, to: payments-0 }
      - { at: 11204315us, to: orders-0 }
      - { at: 11224315us, to: payments-0 }
      - { at: 11264315us, to: payments-0 }
      - { at: 11304315us, to: payments-0 }
      - { at: 11344315us, to: payments-0 }
      - { at: 11364315us, to: orders-0 }
      - { at: 11384315us, to: payments-0 }
      - { at: 11424315us, to: payments-0 }
      - { at: 11464315us, to: payments-0 }
      - { at: 11504315us, to: payments-0 }
      - { at: 11524315us, to: orders-0 }
      - { at: 11544315us, to: payments-0 }
      - { at: 11584315us, to: payments-0 }
      - { at: 11624315us, to: payments-0 }
      - { at: 11664315us, to: payments-0 }
      - { at: 11684315us, to: orders-0 }
      - { at: 11704315us, to: payments-0 }
      - { at: 11744315us, to: payments-0 }
      - { at: 11784315us, to: payments-0 }
      - { at: 11824315us, to: payments-0 }
      - { at: 11844315us, to: orders-0 }
      - { at: 11864315us, to: payments-0 }
      - { at: 11904315us, to: payments-0 }
      - { at: 11944315us, to: payments-0 }
      - { at: 11984315us, to: payments-0 }
      - { at: 12004315us, to: orders-0 }
      - { at: 12024315us, to: payments-0 }
      - { at: 12064315us, to: payments-0 }
      - { at: 12104315us, to: payments-0 }
      - { at: 12144315us, to: payments-0 }
      - { at: 12164315us, to: orders-0 }
      - { at: 12184315us, to: payments-0 }
      - { at: 12224315us, to: payments-0 }
      - { at: 12264315us, to: payments-0 }
      - { at: 12304315us, to: payments-0 }
      - { at: 12324315us, to: orders-0 }
      - { at: 12344315us, to: payments-0 }
      - { at: 12384315us, to: payments-0 }
      - { at: 12424315us, to: payments-0 }
      - { at: 12464315us, to: payments-0 }
      - { at: 12484315us, to: orders-0 }
      - { at: 12504315us, to: payments-0 }
      - { at: 12544315us, to: payments-0 }
      - { at: 12584315us, to: payments-0 }
      - { at: 12624315us, to: payments-0 }
      - { at: 12644315us, to: orders-0 }
      - { at: 12664315us, to: payments-0 }
      - { at: 12704315us, to: payments-0 }
      - { at: 12744315us, to: payments-0 }
      - { at: 12784315us, to: payments-0 }
      - { at: 12804315us, to: orders-0 }
      - { at: 12824315us, to: payments-0 }
      - { at: 12864315us, to: payments-0 }
      - { at: 12904315us, to: payments-0 }
      - { at: 12944315us, to: payments-0 }
      - { at: 12964315us, to: orders-0 }
      - { at: 12984315us, to: payments-0 }
      - { at: 13024315us, to: payments-0 }
      - { at: 13064315us, to: payments-0 }
      - { at: 13104315us, to: payments-0 }
      - { at: 13124315us, to: orders-0 }
      - { at: 13144315us, to: payments-0 }
      - { at: 13184315us, to: payments-0 }
      - { at: 13224315us, to: payments-0 }
      - { at: 13264315us, to: payments-0 }
      - { at: 13284315us, to: orders-0 }
      - { at: 13304315us, to: payments-0 }
      - { at: 13344315us, to: payments-0 }
      - { at: 13384315us, to: payments-0 }
      - { at: 13424315us, to: payments-0 }
      - { at: 13444315us, to: orders-0 }
      - { at: 13464315us, to: payments-0 }
      - { at: 13664315us, to: payments-0 }
      - { at: 13704315us, to: payments-0 }
      - { at: 13744315us, to: payments-0 }
      - { at: 13764315us, to: orders-0 }
      - { at: 13784315us, to: payments-0 }
      - { at: 13824315us, to: payments-0 }
      - { at: 13984315us, to: payments-0 }
      - { at: 14024315us, to: payments-0 }
      - { at: 14064315us, to: payments-0 }
      - { at: 14084315us, to: orders-0 }
      - { at: 14104315us, to: payments-0 }
      - { at: 14144315us, to: payments-0 }
      - { at: 14184315us, to: payments-0 }
      - { at: 14224315us, to: payments-0 }
      - { at: 14244315us, to: orders-0 }
      - { at: 14264315us, to: payments-0 }
      - { at: 14304315us, to: payments-0 }
      - { at: 14344315us, to: payments-0 }
      - { at: 14384315us, to: payments-0 }
      - { at: 14404315us, to: orders-0 }
      - { at: 14424315us, to: payments-0 }
      - { at: 14464315us, to: payments-0 }
      - { at: 14504315us, to: payments-0 }
streams:
  count: 2
  from: payments
  to: orders
  grace: 0ms
  config:
    processing.guarantee: exactly_once_v2
    producer.batch.size: 500
consumers:
  - reassignEvery: 3s
    config:
      isolation.level: read_committed
      metadata.max.age.ms: 5000
  - group: billing
    commit: after
    processing: 10ms
    config:
      max.poll.records: 50
      isolation.level: read_committed
      metadata.max.age.ms: 20000
      group.protocol: consumer
      group.remote.assignor: range
      max.poll.interval.ms: 1500
  - group: billing
    commit: after
    processing: 10ms
    config:
      max.poll.records: 50
      isolation.level: read_committed
      metadata.max.age.ms: 20000
      group.protocol: consumer
      group.remote.assignor: range
      max.poll.interval.ms: 1500
faults:
  - { power-off: b3, at: 66033us, for: 440ms }
  - { clog: b1, at: 424794us, for: 1089ms, peers: "p1, p2, s1, s2, c1, c2, c3" }
  - { latency: b3, at: 548019us, for: 555ms, peers: "b1, b2, b3", by: 2s, jitter: 2s }
  - { slow-disk: b1, at: 1s, for: 14s, by: 300ms }
  - { slow-disk: b2, at: 1s, for: 14s, by: 300ms }
  - { slow-disk: b3, at: 1s, for: 14s, by: 300ms }
  - { latency: ctl2, at: 1s, for: 5024670us, direction: out, by: 200ms }
  - { latency: b1, at: 1s, for: 5024670us, peers: "b1, b2, b3", by: 200ms }
  - {
      delay-messages: ctl2,
      at: 1621160us,
      for: 2176ms,
      type: FetchMetadata.response,
      rate: 5%,
      times: 3,
      by: 1993ms
    }
  - { partition: b1, at: 2s, for: 3s, peers: "ctl1, ctl2, ctl3, b1, b2, b3" }
  - { partition: b2, at: 2205187us, for: 720ms, peers: "p1, p2, s1, s2, c1, c2, c3" }
  - { reset: b1, at: 2585985us, peers: "p1, p2, s1, s2, c1, c2, c3" }
  - { pause: ctl2, at: 3165954us, for: 462ms }
  - { partition: ctl2, at: 3594752us, for: 686ms }
  - { partition: b2, at: 4s, for: 3s, peers: "ctl1, ctl2, ctl3, b1, b2, b3" }
  - { latency: ctl3, at: 4547ms, for: 2164ms, by: 20ms }
  - { power-off: b2, at: 4580216us, for: 436ms }
  - { clog: b2, at: 5034410us, for: 791ms, peers: "p1, p2, s1, s2, c1, c2, c3" }
  - { power-off: ctl1, at: 5398672us, for: 2202ms }
  - { latency: ctl3, at: 6024670us, for: 784536us, direction: in, by: 200ms }
  - { latency: b1, at: 6024670us, for: 784536us, peers: "b1, b2, b3", direction: in, by: 200ms }
  - { partition: b1, at: 6031525us, for: 1929ms, peers: "p1, p2, s1, s2, c1, c2, c3" }
  - { clog: ctl2, at: 6107ms, for: 534ms, peers: "ctl1, ctl2, ctl3", direction: out }
  - { clog: b3, at: 6587ms, for: 680ms }
  - { latency: b2, at: 6809206us, for: 8190794us, peers: "ctl1, ctl2, ctl3", by: 2ms }
  - { latency: ctl2, at: 6809206us, for: 8190794us, peers: "b1, b2, b3", direction: out, by: 10ms }
  - { pause: b1, at: 7409988us, for: 1823ms }
  - { clog: b1, at: 7461ms, for: 612ms, peers: "b1, b2, b3" }
  - { clog: b2, at: 7514538us, for: 162ms, direction: out }
  - { partition: b2, at: 7683954us, for: 2022ms, peers: "b1, b2, b3", direction: out }
  - { reset: ctl3, at: 7721ms, peers: "p1, p2, s1, s2, c1, c2, c3" }
  - { pause: b2, at: 9234902us, for: 1826ms }
  - { kill: ctl3, at: 9263630us, for: 194ms }
  - { loss: b1, at: 9442ms, for: 378ms, rate: 41.8% }
  - { kill: ctl2, at: 9462069us, for: 462ms }
  - { power-off: b3, at: 9545641us, for: 345ms }
  - { pause: ctl3, at: 9734741us, for: 722ms }
  - {
      partition: b3,
      at: 9957850us,
      for: 1477ms,
      peers: "p1, p2, s1, s2, c1, c2, c3",
      direction: out
    }
  - { kill: ctl1, at: 10242565us, for: 158ms }
  - { kill: ctl2, at: 10242565us, for: 158ms }
  - { kill: ctl3, at: 10242565us, for: 158ms }
  - { power-off: b2, at: 10446895us, for: 416ms }
  - { pause: c2, at: 10944ms, for: 1004ms }
  - { partition: b1, at: 11432291us, for: 936693us, peers: "ctl1, ctl2, ctl3" }
  - { partition: b3, at: 11436483us, for: 224ms, direction: out }
  - { stop: b3, at: 11889044us, for: 1656ms }
  - { partition: b2, at: 11936182us, for: 1565ms }
  - { reset: b1, at: 12367984us, peers: "ctl1, ctl2, ctl3" }
  - { pause: b1, at: 13043963us, for: 620ms }
  - { partition: b1, at: 13067412us, for: 736ms, peers: "ctl1, ctl2, ctl3" }
  - { partition: b3, at: 13579868us, for: 912ms, peers: "b1, b2, b3" }
  - { pause: ctl2, at: 13597428us, for: 1402572us }
  - { pause: ctl3, at: 14091505us, for: 77ms }
  - { kill: b1, at: 14455412us, for: 544588us }
  - { clog: b2, at: 14616239us, for: 383761us, peers: "p1, p2, s1, s2, c1, c2, c3", direction: out }
  - { power-off: b3, at: 14842151us, for: 157849us }
  - { power-off: b1, at: 14913706us, for: 86294us, torn: always }
  - { power-off: b2, at: 14913706us, for: 86294us, torn: always }
  - { power-off: b3, at: 14913706us, for: 86294us, torn: always }
admin:
  - { at: 2595ms, remove-voter: ctl2 }
  - { at: 3671ms, add-voter: ctl2 }
  - { at: 6560ms, remove-voter: ctl3 }
  - { at: 10934ms, add-voter: ctl3 }
