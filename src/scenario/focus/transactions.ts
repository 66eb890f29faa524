/** Focused trials of transactions, their coordinator and their markers. */
import type { Draft, Focus, Situations } from "./draft.ts";
import { inEveryRound } from "./every-round.ts";
import { addRollout } from "./rollout.ts";

const COORDINATOR = "leader(__transaction_state-0)";

/** The commit passes verification only while a later transaction waits for its end. */
function commitInFormerGeneration(trial: Draft): void {
  const [peers, other] = trial.pick(["s1", "s2"], ["s2", "s1"]);
  const commit = { type: "TxnOffsetCommit.request", by: trial.ms(2_000, 2_500), times: 2 };
  trial.fault(0, { kill: other, for: "2800ms" });
  trial.fault(0, { "duplicate-messages": "brokers", peers, ...commit, for: "1s" });
  const end = { type: "EndTxn.request", by: "1s", times: 1 };
  trial.fault(1_700, { "delay-messages": "brokers", peers, ...end, for: "800ms" });
}

/** A transaction is complete for only a few milliseconds before it ends, so these hold it there. */
function endings(clients: readonly string[]): Situations {
  return {
    "a client dies just before it ends its transaction": (trial) => {
      const peers = trial.pick(...clients);
      trial.fault(0, { "drop-messages": "brokers", peers, type: "EndTxn.request", for: "800ms" });
      trial.fault(700, { kill: peers, for: trial.pick("100ms", "2500ms") });
    },
    "markers reach a former leader": (trial) => {
      const delay = { type: "WriteTxnMarkers.request", by: "1s", for: "800ms" };
      const partition = trial.partition();
      trial.fault(0, { "delay-messages": "brokers", ...delay });
      trial.operate(700, { reassign: partition, to: trial.random.sample(trial.brokerIds, 3) });
      trial.operate(800, { elect: "preferred", of: [partition] });
    },
  };
}

function situations(clients: readonly string[]): Situations {
  const client = (trial: Draft): string => trial.pick(...clients);
  const moment = (trial: Draft): string =>
    `transaction(${client(trial)}) ${trial.pick("grows", "is decided")}`;
  /** Whatever the situation, some requests arrive twice, at once or in a later transaction. */
  const repeat = (trial: Draft): void => {
    const api = trial.pick("EndTxn", "EndTxn", "InitProducerId", "AddPartitionsToTxn");
    const rule = {
      type: `${api}.request`,
      by: trial.pick(trial.ms(1, 8), trial.ms(10, 400), trial.ms(400, 5_000)),
    };
    trial.fault(0, { "duplicate-messages": "brokers", ...rule, times: 3, for: "2s" });
    if (clients[0] === "s1" && trial.oneIn(3)) commitInFormerGeneration(trial);
  };
  const all: Situations = {
    "a client fails in a transaction": (trial) => {
      trial.disrupt(0, client(trial));
      trial.operate(trial.random.between(0, 2_000), { describe: "transactions" });
    },
    "the coordinator fails in a transaction": (trial) => {
      trial.disrupt(0, COORDINATOR, clients[0] === "t1" ? { when: moment(trial) } : {});
      trial.operate(trial.period - 400, { elect: "preferred" });
    },
    "a leader fails while markers are late": (trial) => {
      trial.disturb("brokers", "WriteTxnMarkers.request", "WriteTxnMarkers.response");
      trial.disrupt(trial.random.between(50, 500), `leader(${trial.partition()})`);
    },
    "requests of an earlier transaction or epoch arrive late": (trial) => {
      const apis = ["EndTxn", "EndTxn", "Produce", "AddPartitionsToTxn", "InitProducerId"];
      if (clients[0] === "s1") apis.push("TxnOffsetCommit", "AddOffsetsToTxn");
      const api = trial.pick(...apis);
      trial.disturb("all", `${api}.request`, `${api}.request`, `${api}.response`);
      if (trial.oneIn(2)) trial.fault(300, { kill: client(trial), for: trial.ms(50, 400) });
    },
    "the coordinator cannot replicate": (trial) => {
      trial.fault(0, { partition: COORDINATOR, peers: "brokers", for: trial.ms(600, 2_400) });
      if (trial.oneIn(2)) trial.fault(300, { kill: client(trial), for: trial.ms(50, 400) });
    },
    "all brokers restart": (trial) => {
      trial.fault(0, { [trial.pick("kill", "stop")]: "brokers", for: trial.ms(100, 600) });
    },
    "a client or its coordinator is replaced while markers are late": (trial) => {
      const delay = { type: "WriteTxnMarkers.request", by: trial.ms(800, 2_400), for: "600ms" };
      trial.fault(0, { "delay-messages": "brokers", ...delay });
      trial.fault(0, {
        "drop-messages": "clients",
        type: "EndTxn.response",
        times: 2,
        for: "600ms",
      });
      trial.fault(500, { kill: client(trial), for: trial.ms(50, 300) });
      if (trial.oneIn(2)) trial.disrupt(550, COORDINATOR);
    },
    "an operator looks for transactions while they move or expire": (trial) => {
      const delay = { type: "DescribeTransactions.request", by: "2s", for: "500ms" };
      trial.fault(0, { "delay-messages": "brokers", ...delay });
      trial.fault(0, { pause: clients.join(", "), for: "2400ms" });
      trial.operate(100, { describe: "transactions" });
      trial.operate(600, { elect: "preferred" });
    },
    "a client returns after its transaction has timed out": (trial) => {
      const type = `${trial.pick("EndTxn", "Produce", clients[0] === "s1" ? "TxnOffsetCommit" : "EndTxn")}.request`;
      const delay = { type, by: trial.ms(1_500, 2_800), for: "600ms" };
      const name = client(trial);
      trial.fault(0, { "delay-messages": "brokers", peers: name, ...delay });
      trial.fault(400, { pause: name, for: trial.ms(1_500, 2_400) });
    },
  };
  return inEveryRound({ ...endings(clients), ...all }, repeat);
}

export const TRANSACTIONS: Focus = {
  prepare(trial) {
    Object.assign(trial.config, {
      "offsets.topic.num.partitions": 1,
      "transaction.state.log.num.partitions": 1,
      "transaction.abort.timed.out.transaction.cleanup.interval.ms": 300,
      "transaction.remove.expired.transaction.cleanup.interval.ms": 500,
      "group.consumer.session.timeout.ms": 1_500,
      "replica.lag.time.max.ms": 1_000,
      "log.cleaner.backoff.ms": 500,
      ...trial.sometimes(6, { "transaction.partition.verification.enable": false }),
      ...trial.sometimes(3, { "transactional.id.expiration.ms": 1_000 }),
      ...trial.sometimes(3, { "transaction.state.log.segment.bytes": 2_000 }),
    });
    trial.topic("orders", 2, trial.sometimes(2, { "segment.bytes": 2_000 }));
    trial.consumers.push({ topics: ["orders"], config: { "isolation.level": "read_committed" } });
    addRollout(trial);
    if (trial.setting.users === "streams" || trial.oneIn(2)) {
      trial.topic("payments", 2);
      trial.producers.push({ rate: 4, topics: ["payments"] });
      const protocol = trial.isKafka4 && !trial.oneIn(3) ? "consumer" : "classic";
      const config = {
        "producer.batch.size": 500,
        "commit.interval.ms": 200,
        ...(protocol === "classic" && { "session.timeout.ms": 1_500 }),
      };
      const window = trial.sometimes(3, { window: "2s" });
      trial.workloads["streams"] = {
        count: 2,
        from: "payments",
        to: "orders",
        ...window,
        protocol,
        config,
      };
      return situations(["s1", "s2"]);
    }
    const config = {
      "transaction.timeout.ms": trial.pick(700, 2_000, 60_000),
      ...trial.sometimes(2, { "request.timeout.ms": 500, "delivery.timeout.ms": 1_200 }),
      ...trial.sometimes(3, { "max.block.ms": 400 }),
      ...trial.sometimes(3, { retries: 1 }),
    };
    trial.workloads["transfers"] = { count: 2, rate: 3, aborts: 30, config };
    return situations(["t1", "t2"]);
  },
};
