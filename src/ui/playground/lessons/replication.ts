/** Lessons about replication: leaders, the ISR and acknowledgments. */
import type { Chapter } from "./lesson.ts";

export const ACKNOWLEDGED: Chapter = {
  id: "acks",
  lessons: [
    {
      id: "acks-all",
      story: "high-watermark",
      steps: [
        {
          acts: [[0.2, "send p1 orders d"]],
          lasts: 0.6,
          fact: (seen) => seen.took("d") < 0.002,
        },
        {
          acts: [
            [1, "pause b3"],
            [0.5, "send p1 orders e"],
          ],
          lasts: 12,
          right: "waits",
          fact: (seen) => seen.took("e") > 5 && seen.partition().isr.join() === "1,2",
        },
      ],
    },
    {
      id: "acks-1",
      story: "acks-1",
      settings: { acks: "1" },
      steps: [
        {
          acts: [
            [0.2, "cut b1 from b2,b3"],
            [0.3, "send p1 orders d"],
          ],
          lasts: 0.6,
          fact: (seen) => seen.outcome("d") === "acknowledged" && seen.log(2) === "a b c",
        },
        {
          acts: [[0.5, "kill b1"]],
          lasts: 14,
          right: "lost",
          fact: (seen) => seen.partition().leader === 2 && seen.log(2) === "a b c",
        },
        {
          acts: [
            [0.5, "heal"],
            [0.2, "start b1"],
          ],
          lasts: 6,
          fact: (seen) => seen.log(1) === "a b c" && seen.course.of("truncated").length === 1,
        },
      ],
    },
    {
      id: "acks-0",
      story: "acks-0-and-fsync",
      settings: { acks: "0" },
      steps: [
        {
          acts: [
            [0.2, "cut b1"],
            [0.3, "send p1 orders d"],
          ],
          lasts: 0.8,
          right: "success",
          fact: (seen) => seen.outcome("d") === "acknowledged" && seen.log(1) === "a b c",
        },
      ],
    },
    {
      id: "second-broker",
      story: "missing-replicas",
      scenario: "leader-crash",
      steps: [
        {
          acts: [[0.2, "send p1 orders d"]],
          lasts: 0.8,
          fact: (seen) => seen.took("d") < 0.002,
        },
        {
          acts: [
            [1, "kill b3"],
            [12, "send p1 orders e"],
          ],
          lasts: 1,
          fact: (seen) => seen.took("e") < 0.01 && seen.partition().isr.join() === "1,2",
        },
        {
          acts: [
            [1, "kill b2"],
            [1, "send p1 orders f"],
          ],
          lasts: 32,
          right: "nothing",
          fact: (seen) => seen.outcome("f") === "waiting" && seen.attempts("f") > 1,
        },
        {
          acts: [[1, "start b2"]],
          lasts: 6,
          fact: (seen) => seen.outcome("f") === "acknowledged" && seen.log(1) === "a b c d e f",
        },
      ],
    },
    {
      id: "high-watermark",
      story: "high-watermark",
      steps: [
        {
          acts: [
            [0.2, "pause b3"],
            [0.3, "send p1 orders d"],
          ],
          lasts: 1,
          right: "nobody",
          fact: (seen) =>
            seen.replica(1).end === 4 &&
            seen.replica(1).highWatermark === 3 &&
            seen.processed("d").length === 0,
        },
        {
          acts: [[0.5, "resume b3"]],
          lasts: 2,
          fact: (seen) => seen.replica(1).highWatermark === 4 && seen.processed("d").length === 1,
        },
      ],
    },
    {
      id: "more-replicas",
      settings: { brokers: 5, replicas: 5 },
      steps: [
        {
          acts: [[0.2, "send p1 orders d"]],
          lasts: 0.8,
          right: "five-times",
          fact: (seen) => {
            const copies = seen.course.flights.filter(
              ({ kind, value, to }) => kind === "data" && value === "d" && /^b/.test(to),
            );
            return copies.length === 4 && seen.outcome("d") === "acknowledged";
          },
        },
        {
          acts: [
            [0.5, "pause b5"],
            [0.3, "send p1 orders e"],
          ],
          lasts: 12,
          fact: (seen) => seen.took("e") > 5,
        },
      ],
    },
  ],
};

export const REPLICAS: Chapter = {
  id: "replicas",
  lessons: [
    {
      id: "leader-dies",
      scenario: "leader-crash",
      steps: [
        {
          acts: [
            [0.2, "kill b1"],
            [0.5, "send p1 orders d"],
          ],
          lasts: 14,
          right: "eight-seconds",
          fact: (seen) => seen.partition().leader === 2 && seen.took("d") > 5,
        },
        {
          acts: [[1, "start b1"]],
          lasts: 6,
          fact: (seen) => seen.partition().leader === 2 && seen.replica(1).role === "follower",
        },
      ],
    },
    {
      id: "replication-factor",
      settings: { replicas: 1, min: 1 },
      steps: [
        {
          acts: [
            [0.2, "kill b1"],
            [12, "send p1 orders d"],
          ],
          lasts: 4,
          right: "waits",
          fact: (seen) => seen.partition().leader === -1 && seen.outcome("d") === "waiting",
        },
        {
          acts: [[1, "start b1"]],
          lasts: 8,
          fact: (seen) => seen.outcome("d") === "acknowledged",
        },
      ],
    },
    {
      id: "who-may-lead",
      story: "last-replica-standing",
      settings: { min: 1 },
      steps: [
        {
          acts: [
            [0.2, "kill b2 b3"],
            [12, "send p1 orders d"],
          ],
          lasts: 1,
          fact: (seen) =>
            seen.partition().isr.join() === "1" && seen.outcome("d") === "acknowledged",
        },
        {
          acts: [
            [0.5, "kill b1"],
            [1, "start b2"],
          ],
          lasts: 14,
          right: "no",
          fact: (seen) => seen.partition().leader === -1 && seen.frame.lives["b2"] === "up",
        },
        {
          acts: [[1, "start b1"]],
          lasts: 8,
          fact: (seen) => seen.partition().leader === 1 && seen.log(2) === "a b c d",
        },
      ],
    },
    {
      id: "unclean-election",
      story: "unclean-election",
      settings: { min: 1 },
      stage: { topic: "unclean.leader.election.enable=true" },
      steps: [
        {
          acts: [
            [0.2, "kill b2 b3"],
            [12, "send p1 orders d"],
          ],
          lasts: 1,
          fact: (seen) => seen.processed("d").length === 1,
        },
        {
          acts: [
            [0.5, "kill b1"],
            [1, "start b2"],
          ],
          lasts: 16,
          right: "lost",
          fact: (seen) => seen.partition().leader === 2 && seen.log(2) === "a b c",
        },
      ],
    },
    {
      id: "two-leaders",
      story: "zombie-leader",
      steps: [
        {
          acts: [[0.2, "cut b1 from b2,b3,ctl1,ctl2,ctl3"]],
          lasts: 12,
          right: "still-leads",
          fact: (seen) =>
            seen.partition().leader === 2 &&
            seen.replica(1).role === "leader" &&
            seen.replica(2).role === "leader",
        },
        {
          acts: [
            [1, "send p1 orders d"],
            [1, "heal"],
          ],
          lasts: 12,
          fact: (seen) =>
            seen.replica(1).role === "follower" && seen.outcome("d") === "acknowledged",
        },
      ],
    },
  ],
};
