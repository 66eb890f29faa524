/** Lessons about records, brokers, partitions, keys and retention. */
import type { Chapter } from "./lesson.ts";

export const RECORDS: Chapter = {
  id: "records",
  lessons: [
    {
      id: "first-record",
      story: "high-watermark",
      steps: [
        {
          acts: [[0.2, "send p1 orders d"]],
          lasts: 0.6,
          right: "fetched",
          fact: (seen) =>
            seen.outcome("d") === "acknowledged" && [1, 2, 3].every((b) => /d$/.test(seen.log(b))),
        },
        {
          acts: [
            [1, "kill b3"],
            [0.5, "send p1 orders e"],
          ],
          lasts: 10,
          fact: (seen) => seen.outcome("e") === "acknowledged" && seen.log(3) === "a b c d",
        },
      ],
    },
    {
      id: "partitions",
      settings: { partitions: 3 },
      stage: { first: [] },
      steps: [
        {
          acts: [
            [0.2, "send p1 orders-0 a"],
            [0.3, "send p1 orders-1 b"],
            [0.3, "send p1 orders-2 c"],
          ],
          lasts: 0.6,
          fact: (seen) => seen.frame.partitions.map(({ leader }) => leader).join() === "1,2,3",
        },
        {
          acts: [[0.5, "send p1 orders-1 d"]],
          lasts: 0.6,
          right: "offset-1",
          fact: (seen) => seen.replica(2, 1).log.at(-1)?.[0] === 1 && seen.log(1, 0) === "a",
        },
      ],
    },
    {
      id: "keys",
      settings: { partitions: 3 },
      stage: { producer: "metadata.max.age.ms=1000", first: [] },
      scenario: "partition-increase",
      steps: [
        {
          acts: [
            [0.2, "send p1 orders ann:1"],
            [0.3, "send p1 orders bob:2"],
            [0.3, "send p1 orders cem:3"],
            [0.3, "send p1 orders bob:4"],
          ],
          lasts: 0.6,
          fact: (seen) => seen.log(1, 0) === "bob:2 bob:4" && seen.log(1, 2) === "ann:1",
        },
        {
          acts: [
            [0.5, "partitions orders 4 within=0s"],
            [3, "send p1 orders bob:5"],
          ],
          lasts: 1,
          right: "different",
          fact: (seen) => seen.log(1, 0) === "bob:2 bob:4" && seen.log(1, 2) === "ann:1 bob:5",
        },
      ],
    },
    {
      id: "offsets",
      steps: [
        {
          acts: [[0.2, "send p1 orders d"]],
          lasts: 0.8,
          fact: (seen) => seen.replica(1).log.at(-1)?.[0] === 3,
        },
        {
          acts: [
            [1, "kill b1"],
            [12, "send p1 orders e"],
          ],
          lasts: 2,
          right: "next",
          fact: (seen) => {
            const log = seen.replica(2).log.map(([offset, word]) => `${offset}${word}`);
            return seen.partition().leader === 2 && log.join(" ") === "0a 1b 2c 3d 4e";
          },
        },
      ],
    },
    {
      id: "retention",
      story: "deleted-by-time",
      stage: {
        cluster: "log.retention.check.interval.ms=1000 log.initial.task.delay.ms=1000",
        topic: "retention.ms=20000 segment.ms=10000",
      },
      steps: [
        {
          acts: [[0.2, "send p1 orders d"]],
          lasts: 2,
          right: "kept",
          fact: (seen) => seen.processed("d").length === 1 && seen.log(1) === "a b c d",
        },
        {
          acts: [[11, "send p1 orders e"]],
          lasts: 12,
          fact: (seen) => seen.replica(1).start === 4 && seen.log(1) === "e",
        },
      ],
    },
    {
      id: "compaction",
      story: "compaction",
      stage: {
        cluster: "log.cleaner.backoff.ms=1000",
        topic: "cleanup.policy=compact segment.bytes=150 min.cleanable.dirty.ratio=0",
        first: ["produce orders ann:1 bob:2"],
      },
      steps: [
        {
          acts: [
            [0.2, "send p1 orders ann:3"],
            [0.3, "send p1 orders cem:4"],
            [0.3, "send p1 orders bob:5"],
          ],
          lasts: 4,
          right: "gap",
          fact: (seen) => {
            const log = seen.replica(1).log.map(([offset, word]) => `${offset}=${word}`);
            return !log.includes("0=ann:1") && log.includes("2=ann:3");
          },
        },
      ],
    },
  ],
};
