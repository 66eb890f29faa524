/** Focused trials of consumer groups and their coordinator. */
import type { Fields } from "../fields.ts";
import type { Draft, Focus, Situations } from "./draft.ts";
import { inEveryRound } from "./every-round.ts";
import { addMembers } from "./members.ts";
import { addRollout } from "./rollout.ts";

const GROUP = "billing";
const COORDINATOR = `coordinator(${GROUP})`;
const MEMBERS = ["c1", "c2", "c3"];
const AUDIT = "audit";
const AUDITORS = ["c4", "c5"];
const EVERYONE = [...MEMBERS, ...AUDITORS].join(", ");

function anyApi(trial: Draft): string {
  const apis = [
    "JoinGroup",
    "JoinGroup",
    "SyncGroup",
    "Heartbeat",
    "LeaveGroup",
    "OffsetCommit",
    "OffsetFetch",
  ];
  if (trial.isKafka4) apis.push("ConsumerGroupHeartbeat", "ConsumerGroupHeartbeat");
  return trial.pick(...apis);
}

function disruptMember(trial: Draft, offset: number): void {
  trial.disrupt(offset, trial.pick(...MEMBERS));
}

const SITUATIONS: Situations = {
  "members come and go": (trial) => {
    disruptMember(trial, 0);
    disruptMember(trial, trial.random.between(0, 1_500));
    trial.operate(trial.random.between(0, 2_000), { describe: "groups" });
  },
  "the coordinator fails during a rebalance": (trial) => {
    trial.fault(0, { stop: trial.pick(...MEMBERS), for: trial.ms(100, 600) });
    trial.disrupt(trial.random.between(0, 900), COORDINATOR);
    trial.operate(trial.period - 400, { elect: "preferred" });
  },
  "the group's requests are late": (trial) => {
    const api = anyApi(trial);
    trial.disturb("all", `${api}.request`, `${api}.response`);
    disruptMember(trial, 50);
  },
  "the coordinator cannot replicate": (trial) => {
    trial.fault(0, { clog: COORDINATOR, peers: "brokers", for: trial.ms(600, 2_400) });
    disruptMember(trial, trial.random.between(0, 500));
  },
  "an operator changes the offsets of a stopped group": (trial) => {
    const stopped = trial.oneIn(4) ? "c1" : EVERYONE;
    trial.fault(0, { stop: stopped, for: "2200ms" });
    const target = trial.pick<Fields>(
      { position: trial.pick<unknown>("earliest", "latest", 5) },
      { shift: trial.pick(-5, 5) },
      { ago: "2s" },
    );
    const operation = trial.pick<Fields>(
      { "reset-offsets": GROUP, ...target },
      { "reset-offsets": GROUP, ...target, of: ["orders-0"] },
      { "delete-offsets": GROUP },
      { "delete-group": GROUP },
    );
    trial.operate(1_700, operation);
    for (const offset of [1_600, 2_050]) {
      trial.operate(offset, { [trial.pick("delete-group", "delete-offsets")]: AUDIT });
    }
    trial.operate(1_900, { describe: "groups" });
    if (trial.oneIn(2)) trial.fault(2_000, { stop: COORDINATOR, for: "300ms" });
  },
  "members return to a group that has expelled them": (trial) => {
    trial.fault(0, { [trial.pick("pause", "partition")]: EVERYONE, for: trial.ms(1_900, 2_500) });
    trial.operate(1_000, { "delete-records": trial.partition() });
    trial.operate(1_800, { "delete-group": trial.pick(GROUP, AUDIT) });
  },
  "members stop one by one, and return in the same order": (trial) => {
    const kind = trial.pick("stop", "stop", "pause");
    trial.fault(0, { [kind]: "c1, c4", for: "2300ms" });
    trial.fault(300, { stop: "c2, c3, c5", for: "2600ms" });
    trial.operate(2_320, { describe: "groups" });
  },
  "the coordinator moves away and back": (trial) => {
    const api = trial.pick("OffsetFetch", "OffsetFetch", anyApi(trial));
    const delay = { type: `${api}.request`, by: trial.ms(800, 2_000), for: "1500ms" };
    trial.fault(0, { "delay-messages": "brokers", ...delay });
    trial.fault(0, { stop: COORDINATOR, for: "100ms" });
    trial.fault(100, {
      stop: `${trial.pick(...MEMBERS)}, ${trial.pick(...AUDITORS)}`,
      for: "300ms",
    });
    for (const offset of [1_000, 2_200]) {
      trial.operate(offset, { elect: "preferred" });
      trial.operate(offset + trial.random.below(30), { describe: "groups" });
    }
  },
  "members restart twice while their joins are being replicated": (trial) => {
    const kill = `${trial.pick(...MEMBERS)}, ${trial.pick(...AUDITORS)}`;
    const delay = { type: "Fetch.request", by: trial.ms(200, 700), for: "1500ms" };
    trial.fault(0, { "delay-messages": COORDINATOR, peers: "brokers", ...delay });
    for (const offset of [300, trial.random.between(450, 800)]) {
      trial.fault(offset, { kill, for: "50ms" });
    }
  },
  "a subscribed topic is deleted and created again": (trial) => {
    trial.operate(100, { "delete-topic": "payments" });
    disruptMember(trial, trial.random.between(0, 500));
    // With fewer partitions than before, the known bug `sticky-group` would stop a group for good.
    const topic = { partitions: 3, config: { "min.insync.replicas": 2 } };
    trial.operate(trial.random.between(400, 1_800), { "create-topic": "payments", ...topic });
  },
  "a topic gets more partitions": (trial) => {
    const count = 4 + Math.floor(trial.now / trial.period / 2);
    trial.operate(100, { "add-partitions": "orders", count });
    disruptMember(trial, trial.random.between(0, 1_000));
  },
};

/** Healing sets the clocks back. On KRaft, `quorum-clock-set-back` then waives the recovery of the groups. */
const RETENTION: Situations = {
  "a stopped group's offsets reach their retention": (trial) => {
    trial.fault(0, { stop: trial.pick("c1", EVERYONE), for: "2500ms" });
    trial.fault(1_000, { "clock-jump": "brokers", by: "+2m" });
  },
};

/** Whatever the situation, a member restarts while one kind of request is late or repeated. */
function unsettle(trial: Draft): void {
  const offset = trial.random.between(300, 1_200);
  // Each restart of c5 may convert its group to the other protocol.
  const name = trial.pick(...MEMBERS, ...AUDITORS, "c5");
  const kind = trial.pick(
    "delay-messages",
    "duplicate-messages",
    "duplicate-messages",
    "reorder-messages",
  );
  const rule = {
    type: `${anyApi(trial)}.request`,
    by: trial.pick(trial.ms(1, 20), trial.ms(200, 2_500)),
  };
  trial.fault(offset, { [kind]: "brokers", ...rule, times: 4, for: "1200ms" });
  trial.fault(offset + 50, { [trial.pick("stop", "kill")]: name, for: trial.ms(50, 600) });
  if (trial.oneIn(2)) {
    // A request of the former process reaches the coordinator after its successor has joined.
    const type = `${trial.pick("Heartbeat", "OffsetCommit")}.request`;
    const late = { peers: name, type, by: trial.ms(800, 2_000), for: "350ms" };
    trial.fault(offset - 300, { "delay-messages": "brokers", ...late });
  } else {
    // The others' commits straddle the rebalance.
    const type = `OffsetCommit.${trial.pick("request", "response")}`;
    trial.fault(offset, { "delay-messages": "all", type, by: trial.ms(200, 700), for: "1500ms" });
  }
}

export const GROUPS: Focus = {
  prepare(trial) {
    Object.assign(trial.config, {
      "offsets.topic.num.partitions": trial.pick(1, 2),
      "offsets.retention.minutes": 1,
      "offsets.retention.check.interval.ms": 1_000,
      "group.consumer.regex.refresh.interval.ms": 10_000,
      "group.consumer.session.timeout.ms": 1_500,
      "group.consumer.heartbeat.interval.ms": 400,
      ...trial.sometimes(2, { "min.insync.replicas": 2, "replica.lag.time.max.ms": 1_000 }),
      ...trial.sometimes(3, {
        "offsets.topic.segment.bytes": 2_000,
        "log.cleaner.backoff.ms": 500,
      }),
    });
    trial.topic("orders", 2);
    trial.operate(trial.random.between(2_000, 9_000), { "add-partitions": "orders", count: 3 });
    trial.topic("payments", trial.pick(2, 3));
    trial.producers.push({ rate: 4, config: { "metadata.max.age.ms": 1_000 } });
    addMembers(trial, GROUP, AUDIT);
    const jumps = !trial.isKRaft || trial.oneIn(3);
    addRollout(trial, { expires: !jumps });
    return inEveryRound({ ...SITUATIONS, ...(jumps && RETENTION) }, unsettle);
  },
};
