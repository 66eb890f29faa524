name: stored-trace
description: A correct service
duration: 6s
topics: [{ name: orders }, { name: invoices }]
services: [{ redis: 7, engine: embedded }]
apps: [{ module: ./shop.cjs, name: shop, env: { TAG: stored-trace } }]
producers: [{ topics: [orders], rate: 3, key: "{{id}}", value: '{"id":"{{id}}"}' }]
effects: learn
faults: [{ kill: shop1, at: 4500ms, for: 1s }]
