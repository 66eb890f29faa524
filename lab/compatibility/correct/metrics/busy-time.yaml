name: busy-time
description: A correct service
duration: 6s
topics: [{ name: orders }]
services: [{ redis: 7, engine: embedded }]
apps: [{ module: ./shop.cjs, name: shop }]
producers: [{ topics: [orders], rate: 3, key: "{{id}}", value: '{"id":"{{id}}"}' }]
effects: learn
faults: [{ kill: shop1, at: 4500ms, for: 1s }]
