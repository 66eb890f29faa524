name: clicks-too-late
description: >-
  Late events are dropped from closed windows. Windows use event time, and one producer's clock is
  six seconds slow. A `grace` of ten seconds would accept its clicks.
timeouts: fast
duration: 25s
topics:
  - { name: clicks, partitions: 2 }
  - { name: clicks-per-page }
producers:
  - { count: 2, rate: 20, keys: 4, topics: [clicks] }
streams: { count: 1, from: clicks, to: clicks-per-page, window: 5s }
faults:
  - { clock-offset: p2, at: 5s, by: "-6s", for: 10s }
