name: clicks-forgotten
description: >-
  An unreplicated changelog loses counts. The changelog's only broker loses power. The counts stay
  correct in the member's memory until the member dies too. Its successor restores from a changelog
  that is missing clicks (C-2, C-60).
timeouts: fast
duration: 25s
topics:
  - { name: clicks }
  - { name: clicks-per-page }
  - { name: streams-counts-changelog, replicationFactor: 1, config: { cleanup.policy: compact } }
producers:
  - { rate: 40, keys: 4, topics: [clicks] }
streams: { count: 1, from: clicks, to: clicks-per-page, window: 10s }
faults:
  - { power-off: leader(streams-counts-changelog-0), at: 8s, for: 1s, unsynced: lost }
  - { kill: s1, at: 8s, for: 2s }
expect:
  outside: [C-2, C-55]
