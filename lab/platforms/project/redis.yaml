name: redis
description: Redis counts every increment.
duration: 3s
topics:
  - { name: counts, partitions: 1 }
services:
  - { redis: 7, engine: real, config: { appendonly: true } }
apps:
  - { module: ./count.cjs }
