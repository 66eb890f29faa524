/** Lessons about controllers, consumer groups and delivery semantics. */
import type { Chapter } from "./lesson.ts";

export const CONTROLLERS: Chapter = {
  id: "controllers",
  lessons: [
    {
      id: "controller",
      story: "quorum",
      steps: [
        {
          acts: [
            [0.2, "kill ctl1"],
            [0.3, "send p1 orders d"],
          ],
          lasts: 6,
          right: "yes",
          fact: (seen) =>
            seen.took("d") < 0.01 &&
            seen.frame.controller !== "ctl1" &&
            seen.frame.controller !== null,
        },
      ],
    },
    {
      id: "controller-majority",
      story: "minority",
      steps: [
        {
          acts: [
            [0.2, "kill ctl2 ctl3"],
            [3, "send p1 orders d"],
          ],
          lasts: 1,
          fact: (seen) => seen.outcome("d") === "acknowledged",
        },
        {
          acts: [[0.5, "kill b1"]],
          lasts: 20,
          right: "nobody",
          fact: (seen) => seen.partition().leader === 1 && seen.frame.lives["b1"] === "down",
        },
        {
          acts: [[1, "start ctl2"]],
          lasts: 14,
          fact: (seen) => seen.partition().leader === 2,
        },
      ],
    },
    {
      id: "zookeeper",
      story: "controller-and-zookeeper-outage",
      settings: { mode: "zookeeper" },
      steps: [
        {
          acts: [
            [0.2, "kill zk2 zk3"],
            [2, "send p1 orders d"],
          ],
          lasts: 1,
          right: "works",
          fact: (seen) => seen.outcome("d") === "acknowledged",
        },
        {
          acts: [[0.5, "kill b2"]],
          lasts: 20,
          fact: (seen) => seen.partition().isr.includes(2),
        },
        {
          acts: [[1, "start zk2 zk3"]],
          lasts: 40,
          fact: (seen) => !seen.partition().isr.includes(2),
        },
      ],
    },
  ],
};

export const GROUPS: Chapter = {
  id: "groups",
  lessons: [
    {
      id: "group-shares",
      story: "rebalance",
      settings: { partitions: 4 },
      stage: { first: [] },
      steps: [
        {
          acts: [[0.2, "member c2 orders group=billing"]],
          lasts: 8,
          right: "two-each",
          fact: (seen) => seen.shareOf("c1").length === 2 && seen.shareOf("c2").length === 2,
        },
        {
          acts: [[1, "stop c1"]],
          lasts: 6,
          fact: (seen) => seen.shareOf("c2").length === 4,
        },
      ],
    },
    {
      id: "more-members",
      settings: { partitions: 2, members: 2 },
      stage: { first: [] },
      steps: [
        {
          acts: [[0.2, "member c3 orders group=billing"]],
          lasts: 8,
          right: "idle",
          fact: (seen) =>
            ["c1", "c2", "c3"]
              .map((one) => seen.shareOf(one).length)
              .sort()
              .join() === "0,1,1",
        },
      ],
    },
    {
      id: "lag",
      story: "commits-and-work",
      steps: [
        {
          acts: [
            [0.2, "stop c1"],
            [1, "send p1 orders d e f"],
          ],
          lasts: 1,
          fact: (seen) =>
            seen.frame.groups[0]?.committed["orders-0"] === 3 && seen.replica(1).end === 6,
        },
        {
          acts: [[0.5, "start c1"]],
          lasts: 6,
          right: "committed-offset",
          fact: (seen) =>
            seen.processed("a").length === 1 &&
            seen.processed("d").length === 1 &&
            seen.frame.groups[0]?.committed["orders-0"] === 6,
        },
      ],
    },
    {
      id: "read-twice",
      story: "commits-and-work",
      settings: { members: 1 },
      stage: { member: "work=2s session.timeout.ms=10000", first: [] },
      steps: [
        {
          acts: [
            [0.2, "send p1 orders a b"],
            [3, "kill c1"],
          ],
          lasts: 1,
          fact: (seen) =>
            seen.processed("a").length === 1 && !seen.frame.groups[0]?.committed["orders-0"],
        },
        {
          acts: [[0.5, "member c2 orders group=billing work=2s session.timeout.ms=10000"]],
          lasts: 20,
          right: "again",
          fact: (seen) => seen.processed("a").length === 2,
        },
      ],
    },
    {
      id: "slow-member",
      story: "poll-interval",
      scenario: "slow-processing",
      stage: { member: "work=8s max.poll.interval.ms=5000", first: [] },
      steps: [
        {
          acts: [
            [0.2, "send p1 orders a"],
            [0.3, "member c2 orders group=billing"],
          ],
          lasts: 20,
          right: "twice",
          fact: (seen) => seen.processed("a").length === 2,
        },
      ],
    },
    {
      id: "consumer-protocol",
      settings: { partitions: 2 },
      stage: {
        cluster: "kafka=4.4",
        member: "group.protocol=consumer work=20s",
        first: [],
        needs: { mode: "kraft" },
      },
      steps: [
        {
          acts: [
            [0.2, "send p1 orders a"],
            [0.5, "member c2 orders group=billing group.protocol=consumer"],
          ],
          lasts: 10,
          right: "waits",
          fact: (seen) => seen.shareOf("c1").length === 2 && seen.shareOf("c2").length === 0,
        },
        {
          acts: [[0.2, "send p1 orders-1 b"]],
          lasts: 16,
          fact: (seen) =>
            seen.shareOf("c2").join() === "orders-1" &&
            ["a", "b"].every((word) => seen.processed(word).length === 1),
        },
        {
          acts: [
            [0.5, "kill c1"],
            [0.5, "send p1 orders c"],
            [0.1, "send p1 orders-1 d"],
          ],
          lasts: 20,
          right: "one-waits",
          fact: (seen) => seen.processed("c").length === 0 && seen.processed("d").length === 1,
        },
        {
          acts: [[0.2, "send p1 orders-1 e"]],
          lasts: 32,
          fact: (seen) => seen.shareOf("c2").length === 2 && seen.processed("c").length === 1,
        },
      ],
    },
  ],
};

export const ONCE: Chapter = {
  id: "once",
  lessons: [
    {
      id: "duplicates",
      story: "idempotence",
      stage: { producer: "enable.idempotence=false request.timeout.ms=2000" },
      steps: [
        {
          acts: [
            [0.2, "drop Produce.response from=b1 times=1"],
            [0.1, "send p1 orders d"],
          ],
          lasts: 5,
          right: "twice",
          fact: (seen) => seen.log(1) === "a b c d d" && seen.outcome("d") === "acknowledged",
        },
      ],
    },
    {
      id: "idempotence",
      story: "gaps-of-idempotence",
      stage: { producer: "request.timeout.ms=2000" },
      steps: [
        {
          acts: [
            [0.2, "drop Produce.response from=b1 times=1"],
            [0.1, "send p1 orders d"],
          ],
          lasts: 5,
          right: "once",
          fact: (seen) => seen.log(1) === "a b c d" && seen.attempts("d") === 2,
        },
      ],
    },
    {
      id: "exactly-once",
      story: "late-markers",
      scenario: "clicks-counted",
      stage: {
        cluster: "transaction.state.log.num.partitions=1",
        needs: { acks: "all", brokers: 3 },
        producer: "transactional.id=till",
        member: "isolation.level=read_committed",
        first: [
          "topic __transaction_state replicas=1,2,3 cleanup.policy=compact min.insync.replicas=2",
          "transaction p1 init",
        ],
      },
      steps: [
        {
          acts: [
            [0.2, "transaction p1 begin"],
            [0.1, "send p1 orders a"],
          ],
          lasts: 1,
          right: "hidden",
          fact: (seen) =>
            seen.log(1) === "a" &&
            seen.replica(1).highWatermark === 1 &&
            seen.processed("a").length === 0,
        },
        {
          acts: [[0.5, "transaction p1 commit"]],
          lasts: 1,
          fact: (seen) => seen.processed("a").length === 1,
        },
        {
          acts: [
            [0.5, "transaction p1 begin"],
            [0.1, "send p1 orders b"],
            [0.5, "transaction p1 abort"],
          ],
          lasts: 1,
          fact: (seen) =>
            seen.log(1).startsWith("a (commit) b") && seen.processed("b").length === 0,
        },
      ],
    },
  ],
};
