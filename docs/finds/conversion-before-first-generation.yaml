# npx --no -- trial run conversion-before-first-generation --seed 1 --real
name: conversion-before-first-generation
description: >-
  A member with group.protocol=consumer joins a classic group that is still in its first rebalance. The
  coordinator cannot convert a group that has no assignor yet, and responds with UNKNOWN_SERVER_ERROR.
kafka: 4.4
timeouts: fast
duration: 8s
cluster:
  controllers: 1
  config: { offsets.topic.num.partitions: 1, group.initial.rebalance.delay.ms: 3000 }
topics:
  - { name: orders, partitions: 2 }
producers:
  - rate: 3
consumers:
  - { group: billing }
  - { group: billing, protocol: consumer }
faults:
  # The classic member joins first.
  - { pause: c2, at: 0s, for: 1500ms }
