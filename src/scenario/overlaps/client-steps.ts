/** The steps of producers, consumers and transactional clients. */

import { APPLICATION } from "../clients/streams.ts";
import type { Fields } from "../fields.ts";
import {
  KAFKA_4,
  type Mark,
  mark,
  ms,
  type Need,
  type Operation,
  ORDERS,
  type Script,
  type Site,
  START,
} from "./operation.ts";

export const MEMBER: Fields = {
  group: "billing",
  topics: ["orders"],
  pollTimeout: "100ms",
  config: { "max.poll.interval.ms": 5_000 },
};

export const OFFSETS_WRITTEN: Mark = mark("LogAppended", {
  topic: "__consumer_offsets",
  asLeader: true,
});
export const OFFSETS_COMMITTED: Mark = mark("OffsetsCommitted", { error: null });
const TRANSACTION_TIMEOUT: Fields = { "transaction.timeout.ms": 1_500 };

export function transaction(to: string): Mark {
  return mark("TransactionChanged", { to });
}

/** `aborts` is a percentage. */
export function transfers(
  aborts: number,
  { homes }: Site,
): Pick<Script, "scenario" | "targets" | "takes"> {
  return {
    scenario: {
      transfers: { count: 1, rate: 4, aborts, config: TRANSACTION_TIMEOUT },
      consumers: [{ config: { "isolation.level": "read_committed" } }],
    },
    targets: {
      coordinator: `leader(__transaction_state-${homes.__transaction_state})`,
      client: "t1",
    },
    takes: 1_200,
  };
}

/** A second member starts, and takes over a partition. */
function joining(protocol: string, begins: Mark): Script {
  const topics = ["orders", "payments"];
  return {
    scenario: {
      topics: [{ name: "payments", partitions: 2 }],
      consumers: [{ ...MEMBER, topics, count: 2, protocol }],
    },
    faults: [{ kill: "c2", at: "0ms", for: ms(START) }],
    targets: { client: "c1" },
    begins,
    ends: mark("AssignmentChanged", {
      consumer: "c2",
      change: "assigned",
      "partitions.topic": "*",
    }),
    takes: 1_500,
  };
}

function speaks(protocol: string): Need {
  return ({ groupProtocol }) =>
    (groupProtocol ?? protocol) === protocol ? null : `it needs group.protocol=${protocol}`;
}

const REVOKED = mark("AssignmentChanged", { consumer: "c1", change: "revoked" });

export const CLIENT_STEPS: readonly Operation[] = [
  {
    name: "produce",
    roles: ["leader", "follower", "client"],
    script: () => ({
      begins: mark("LogAppended", ORDERS),
      ends: mark("RecordAcknowledged"),
      targets: { client: "p1" },
    }),
  },
  {
    name: "fetch",
    roles: ["leader", "client"],
    script: () => ({
      cue: mark("LogAppended", { ...ORDERS, asLeader: false }),
      begins: mark("FetchServed", ORDERS),
      ends: mark("RecordsPolled"),
    }),
  },
  {
    name: "join-classic",
    roles: ["coordinator", "client"],
    needs: [speaks("classic")],
    script: () => joining("classic", REVOKED),
  },
  {
    name: "join-consumer",
    roles: ["coordinator", "client"],
    needs: [KAFKA_4, speaks("consumer")],
    script: () => joining("consumer", REVOKED),
  },
  {
    name: "commit-offsets",
    roles: ["coordinator", "client"],
    script: () => ({
      scenario: { consumers: [{ ...MEMBER, commit: "after" }] },
      cue: mark("RecordsPolled"),
      begins: OFFSETS_WRITTEN,
      ends: OFFSETS_COMMITTED,
    }),
  },
  {
    name: "init-transactions",
    roles: ["coordinator"],
    script: (site) => ({
      ...transfers(0, site),
      // The next process has to abort the transaction that this kill leaves open.
      faults: [{ kill: "t1", when: "transaction(t1) grows", at: ms(START - 400), for: "500ms" }],
      cue: mark("NodeStarted"),
      begins: transaction("PrepareAbort"),
      ends: mark("ProducerIdAssigned", { producer: "t1" }),
    }),
  },
  {
    name: "begin-transaction",
    roles: ["leader", "coordinator", "client"],
    script: (site) => ({
      ...transfers(0, site),
      cue: mark("TransactionCalled", { call: "begin" }),
      begins: transaction("Ongoing"),
      ends: mark("RecordAcknowledged", { producer: "t1" }),
    }),
  },
  {
    name: "commit-transaction",
    roles: ["leader", "coordinator", "client"],
    script: (site) => ({
      ...transfers(0, site),
      // A commit first waits for the transaction's records.
      cue: mark("RecordAcknowledged", { producer: "t1" }),
      begins: transaction("PrepareCommit"),
      ends: transaction("CompleteCommit"),
    }),
  },
  {
    name: "abort-transaction",
    roles: ["leader", "coordinator"],
    script: (site) => ({
      ...transfers(100, site),
      cue: mark("TransactionCalled", { call: "abort" }),
      begins: transaction("PrepareAbort"),
      ends: transaction("CompleteAbort"),
    }),
  },
  {
    name: "send-offsets",
    roles: ["coordinator", "client"],
    script: () => ({
      scenario: {
        topics: [{ name: "results" }],
        streams: {
          count: 1,
          from: "orders",
          to: "results",
          config: TRANSACTION_TIMEOUT,
        },
        consumers: [],
      },
      targets: { client: "s1", coordinator: `coordinator(${APPLICATION})` },
      // No earlier transaction is still open at the start.
      sendsAt: (time) => time < START - 400 || time >= START,
      cue: mark("ResultMade"),
      begins: OFFSETS_WRITTEN,
      ends: transaction("CompleteCommit"),
      takes: 500,
    }),
  },
];
