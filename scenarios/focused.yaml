name: focused
description: >-
  The seed chooses one subsystem, and a small cluster goes through a few of its dangerous situations
  again and again. Use this scenario next to the swarm to search for bugs.
focus: { pick: [replication, log, quorum, zookeeper, groups, transactions, producer] }
