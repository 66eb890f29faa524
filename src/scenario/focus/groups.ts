/** Focused trials of consumer groups and their coordinator. */
import type { Fields } from "../fields.ts";
import type { Draft, Focus, Situations } from "./draft.ts";

const GROUP = "billing";
const COORDINATOR = `coordinator(${GROUP})`;
const MEMBERS = ["c1", "c2", "c3"];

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
    const apis = ["JoinGroup", "SyncGroup", "Heartbeat", "OffsetCommit", "OffsetFetch"];
    if (trial.isKafka4) apis.push("ConsumerGroupHeartbeat", "ConsumerGroupHeartbeat");
    const api = trial.pick(...apis);
    trial.disturb("all", `${api}.request`, `${api}.response`);
    disruptMember(trial, 50);
  },
  "the coordinator cannot replicate": (trial) => {
    trial.fault(0, { clog: COORDINATOR, peers: "brokers", for: trial.ms(600, 2_400) });
    disruptMember(trial, trial.random.between(0, 500));
  },
  "an operator changes the offsets of a stopped group": (trial) => {
    const stopped = trial.oneIn(4) ? "c1" : MEMBERS.join(", ");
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
    trial.operate(1_900, { describe: "groups" });
    if (trial.oneIn(2)) trial.fault(2_000, { stop: COORDINATOR, for: "300ms" });
  },
  "a topic gets more partitions": (trial) => {
    const count = 4 + Math.floor(trial.now / trial.period / 2);
    trial.operate(100, { "add-partitions": "orders", count });
    disruptMember(trial, trial.random.between(0, 1_000));
  },
  "a stopped group's offsets reach their retention": (trial) => {
    trial.fault(0, { stop: trial.pick("c1", MEMBERS.join(", ")), for: "2500ms" });
    trial.fault(1_000, { "clock-jump": "brokers", by: "+2m" });
  },
};

function member(trial: Draft, protocol: string, common: Fields, assignor: string): Fields {
  const config = {
    "metadata.max.age.ms": 1_000,
    "max.poll.interval.ms": trial.pick(1_500, 5_000),
    "max.poll.records": 20,
    "auto.offset.reset": trial.pick("earliest", "earliest", "latest"),
  };
  if (protocol === "classic") {
    return { ...common, assignor, config: { ...config, "session.timeout.ms": 1_500 } };
  }
  const remote = trial.sometimes(3, { "group.remote.assignor": "range" });
  return { ...common, config: { ...config, "group.protocol": "consumer", ...remote } };
}

function protocols(trial: Draft): string[] {
  const classic = ["classic", "classic", "classic"];
  if (!trial.isKafka4) return classic;
  const others = [
    ["consumer", "consumer", "consumer"],
    ["classic", "classic", "consumer"],
    ["classic", "consumer", "consumer"],
  ];
  return trial.pick(
    others[0] as string[],
    ...others,
    ...(trial.setting.users === "consumer protocol" ? [] : [classic]),
  );
}

export const GROUPS: Focus = {
  prepare(trial) {
    Object.assign(trial.config, {
      "offsets.topic.num.partitions": trial.pick(1, 2),
      "offsets.retention.minutes": 1,
      "offsets.retention.check.interval.ms": 1_000,
      "group.consumer.regex.refresh.interval.ms": 10_000,
      "group.consumer.session.timeout.ms": 1_500,
      ...trial.sometimes(3, {
        "offsets.topic.segment.bytes": 2_000,
        "log.cleaner.backoff.ms": 500,
      }),
    });
    trial.topic("orders", 3);
    trial.topic("payments", 2);
    trial.producers.push({ rate: 10, config: { "metadata.max.age.ms": 1_000 } });
    const assignor = trial.pick("range", "roundrobin", "sticky", "cooperative-sticky");
    const common = {
      group: GROUP,
      static: trial.oneIn(2),
      commit: trial.pick("auto", "after", "before", "async"),
      ...trial.sometimes(4, { subscribe: "pattern" }),
      processing: trial.pick("0ms", "10ms"),
    };
    const isUneven = trial.oneIn(2);
    for (const [i, protocol] of protocols(trial).entries()) {
      const topics = isUneven && i > 0 ? { topics: [trial.pick("orders", "payments")] } : {};
      trial.consumers.push(member(trial, protocol, { ...common, ...topics }, assignor));
    }
    return SITUATIONS;
  },
};
