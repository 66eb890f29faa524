/** Trials that fast-check found, each with the planted bugs that it exposes. */
import type { TrialArbitraries } from "kafka-trial/fast-check";

interface Counterexample {
  readonly variants: readonly string[];
  readonly trial: TrialArbitraries;
}

export const COUNTEREXAMPLES: readonly Counterexample[] = [
  {
    variants: ["offset-commit-before-replication"],
    trial: {
      faults: [
        { kill: "c1", at: "300ms", for: "2.6s" },
        { partition: "leader(orders-0)", at: "2.7s", for: "4.4s" },
        { loss: "leader(orders-0)", at: "2s", for: "1.6s", direction: "out", rate: "28.2%" },
        { loss: "c1", at: "2.9s", for: "3.9s", rate: "25.9%" },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 3,
        quorum: 3,
        partitions: 3,
        replicationFactor: 3,
      },
      settings: { "linger.ms": 50, "batch.size": 200 },
      workload: {
        duration: "8s",
        producers: [{ count: 2, rate: 5, keys: 20 }],
        consumers: [{ count: 2, group: "billing", commit: "after" }],
      },
      seed: 49894,
    },
  },
  {
    variants: ["committed-offset-ignored"],
    trial: {
      faults: [
        { partition: "c1", at: "1.9s", for: "2.8s" },
        { kill: "c1", at: "3s", for: "3.5s" },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 3,
        quorum: 3,
        partitions: 1,
        replicationFactor: 3,
      },
      settings: { "linger.ms": 50, "batch.size": 200 },
      workload: {
        duration: "8s",
        producers: [{ count: 1, rate: 5, keys: 5 }],
        consumers: [{ count: 2, group: "billing", commit: "after" }],
      },
      seed: 26571,
    },
  },
  {
    variants: ["no-duplicate-detection", "producer-state-not-rebuilt"],
    trial: {
      faults: [
        { kill: "any(followers(orders-0))", at: "300ms", for: "2.6s" },
        { partition: "isr(orders-0)", at: "2.7s", for: "4.4s", peers: "servers" },
        {
          "duplicate-messages": "isr(orders-0)",
          at: "2s",
          for: "1.6s",
          type: "UpdateMetadata.request",
          rate: "5%",
          by: "219ms",
        },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 3,
        quorum: 3,
        partitions: 2,
        replicationFactor: 3,
      },
      settings: { "linger.ms": 50 },
      workload: {
        duration: "8s",
        producers: [{ count: 2, rate: 20, keys: 1 }],
        consumers: [{ count: 2 }],
      },
      seed: 49408,
    },
  },
  {
    variants: ["leader-reuses-offset", "expose-uncommitted"],
    trial: {
      faults: [
        { kill: "any(followers(orders-0))", at: "300ms", for: "2.6s" },
        { clog: "isr(orders-0)", at: "2.7s", for: "4.4s", peers: "servers" },
        { loss: "isr(orders-0)", at: "2s", for: "1.6s", direction: "out", rate: "28.2%" },
        {
          loss: "any(brokers)",
          when: "log(orders-0) reaches 100",
          for: "5.9s",
          direction: "in",
          rate: "43.5%",
        },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 4,
        quorum: 1,
        partitions: 3,
        replicationFactor: 3,
      },
      settings: { "linger.ms": 50, "batch.size": 200, "max.in.flight.requests.per.connection": 1 },
      workload: {
        duration: "8s",
        producers: [{ count: 2, rate: 5, keys: 1 }],
        consumers: [{ count: 1 }],
      },
      seed: 41737,
    },
  },
  {
    variants: ["acknowledge-before-commit", "leader-truncates-to-high-watermark"],
    trial: {
      faults: [
        { pause: "any(followers(orders-0))", at: "300ms", for: "2.6s" },
        { partition: "isr(orders-0)", at: "2.7s", for: "4.4s", peers: "servers" },
        { loss: "isr(orders-0)", at: "2s", for: "1.6s", direction: "out", rate: "28.2%" },
        {
          loss: "any(brokers)",
          when: "log(orders-0) reaches 100",
          for: "5.9s",
          direction: "in",
          rate: "43.5%",
        },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 4,
        quorum: 1,
        partitions: 3,
        replicationFactor: 3,
      },
      settings: {
        "linger.ms": 50,
        "batch.size": 200,
        "max.in.flight.requests.per.connection": 1,
        acks: "all",
        "min.insync.replicas": 2,
      },
      workload: {
        duration: "8s",
        producers: [{ count: 2, rate: 5, keys: 1 }],
        consumers: [{ count: 1 }],
      },
      seed: 41737,
    },
  },
  {
    variants: ["retry-reorders", "sequence-gap-accepted"],
    trial: {
      faults: [
        { partition: "p1", at: "2s", for: "4750ms" },
        { partition: "brokers", at: "1.8s", for: "1.6s", shape: "halves" },
        { kill: "isr(orders-0)", at: "5.4s", for: "4.9s" },
        { kill: "any(followers(orders-0))", at: "2.8s", for: "5.9s" },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 3,
        quorum: 1,
        partitions: 1,
        replicationFactor: 3,
      },
      settings: {
        "linger.ms": 50,
        "batch.size": 200,
        "max.in.flight.requests.per.connection": 5,
        "min.insync.replicas": 2,
      },
      workload: {
        duration: "12750ms",
        producers: [{ count: 1, rate: 20, keys: 1 }],
        consumers: [{ count: 1 }],
      },
      seed: 8652,
    },
  },
  {
    variants: ["unanswered-control-request-dropped"],
    trial: {
      faults: [
        { stop: "any(followers(orders-0))", at: "200ms", for: "2.5s" },
        { pause: "isr(orders-0)", at: "2.6s", for: "4s" },
        { "session-expiry": "isr(orders-0)", at: "1.7s", for: "1.7s" },
      ],
      cluster: {
        kafka: "3.9",
        mode: "zookeeper",
        brokers: 4,
        quorum: 1,
        partitions: 3,
        replicationFactor: 3,
      },
      settings: { "max.in.flight.requests.per.connection": 1 },
      workload: {
        duration: "8s",
        producers: [{ count: 2, rate: 20, keys: 20 }],
        consumers: [{ count: 2 }],
      },
      seed: 75045,
    },
  },
  {
    variants: ["election-waits-for-lost-leader"],
    trial: {
      faults: [
        { pause: "any(followers(orders-0))", at: "300ms", for: "2.6s" },
        { clog: "isr(orders-0)", at: "2.7s", for: "4.4s", peers: "servers" },
        { "session-expiry": "isr(orders-0)", at: "2s", for: "1.6s" },
        { pause: "zk-leader", when: "high-watermark(orders-0) reaches 100", for: "5.6s" },
      ],
      cluster: {
        kafka: "3.9",
        mode: "zookeeper",
        brokers: 4,
        quorum: 3,
        partitions: 2,
        replicationFactor: 3,
      },
      settings: { "linger.ms": 50, "batch.size": 200 },
      workload: {
        duration: "8s",
        producers: [{ count: 2, rate: 5, keys: 20 }],
        consumers: [{ count: 1 }],
      },
      seed: 53781,
    },
  },
  {
    variants: ["last-stable-offset-ignored", "aborted-transactions-not-listed"],
    trial: {
      faults: [
        { stop: "b2", at: "1.5s", for: "2.6s" },
        { kill: "b2", at: "3.9s", for: "4s" },
      ],
      cluster: {
        kafka: "4.4",
        mode: "kraft",
        brokers: 3,
        quorum: 1,
        partitions: 3,
        replicationFactor: 3,
      },
      settings: { "linger.ms": 50, "batch.size": 200 },
      workload: {
        duration: "8s",
        transfers: { count: 1, rate: 5 },
        consumers: [{ count: 2, config: { "isolation.level": "read_committed" } }],
      },
      seed: 2929,
    },
  },
];
