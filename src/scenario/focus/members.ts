/** The consumers of a focused trial of groups. Each draws its own settings and behavior. */
import { STRATEGY_NAMES } from "../../model/clients/consumer/group/strategies.ts";
import { MIGRATION_POLICIES } from "../../model/kafka/coordinator/consumer/migration.ts";
import type { Fields } from "../fields.ts";
import type { Draft } from "./draft.ts";

type Protocol = "classic" | "consumer" | "migrating";

export function member(trial: Draft, protocol: Protocol, assignor: string): Fields {
  const seeks = trial.oneIn(3);
  const resets = ["earliest", seeks ? "none" : "earliest", "latest"];
  if (trial.isKafka4) resets.push("by_duration:PT2S");
  const fields = {
    static: trial.oneIn(2),
    commit: trial.pick("auto", "auto", "after", "before", "async"),
    processing: trial.pick("0ms", "10ms"),
    seeks,
  };
  const config = {
    "metadata.max.age.ms": 2_000,
    "max.poll.interval.ms": trial.pick(1_500, 5_000),
    "auto.commit.interval.ms": trial.pick(400, 1_200),
    "max.poll.records": 20,
    "auto.offset.reset": trial.pick(...resets),
    ...trial.sometimes(3, { "default.api.timeout.ms": 700 }),
  };
  if (protocol === "classic") {
    const own = {
      "session.timeout.ms": 1_500,
      "heartbeat.interval.ms": 400,
      "partition.assignment.strategy": assignor,
    };
    return { ...fields, config: { ...config, ...own } };
  }
  const remote = trial.sometimes(4, { "group.remote.assignor": "range" });
  const migrates = protocol === "migrating";
  return { ...fields, migrates, config: { ...config, "group.protocol": "consumer", ...remote } };
}

function addGroup(
  trial: Draft,
  group: string,
  protocols: readonly Protocol[],
  isLimited: boolean,
): void {
  // On the classic protocol, a migrating member supports only Kafka's default assignors. Real Kafka
  // throws if it upgrades a group while a member joins that lacks the group's current one.
  const assignor = protocols.includes("migrating")
    ? trial.pick("range", trial.setting.isReal ? "range" : "cooperative-sticky")
    : trial.pick(...STRATEGY_NAMES);
  const usual = trial.pick("names", "regex");
  // Whichever members a group admits must read all of its topics.
  const isUneven = !isLimited && trial.oneIn(2);
  for (const [i, protocol] of protocols.entries()) {
    const subscribe = isUneven ? trial.pick("names", "pattern", "regex") : usual;
    const own = member(trial, protocol, isLimited ? trial.pick(assignor, "roundrobin") : assignor);
    // A static member of a classic group causes no rebalance if it restarts with other topics.
    const changing = { resubscribeEvery: trial.ms(700, 4_000), static: false };
    const topics = trial.pick<Fields>({ topics: [trial.pick("orders", "payments")] }, changing);
    trial.consumers.push({ group, subscribe, ...own, ...(isUneven && i > 0 && topics) });
  }
}

/** Makes the coordinator keep some members out. */
function limitGroups(trial: Draft): void {
  trial.config["group.max.size"] = 2;
  if (!trial.isKafka4) return;
  trial.config["group.consumer.max.size"] = 2;
  trial.config["group.consumer.migration.policy"] = trial.pick(...MIGRATION_POLICIES);
}

/** Adds a group of three members and one of two, and sometimes a consumer that only stores offsets. */
export function addMembers(trial: Draft, large: string, small: string): void {
  const drawn = (...choices: Protocol[]): Protocol =>
    trial.isKafka4 ? trial.pick(...choices) : "classic";
  const any = (): Protocol => drawn("classic", "consumer", "consumer", "migrating");
  const isLimited = trial.oneIn(trial.setting.isReal ? 10 : 4);
  if (isLimited) limitGroups(trial);
  addGroup(trial, large, [any(), any(), drawn("consumer")], isLimited);
  addGroup(trial, small, ["classic", drawn("classic", "migrating", "migrating")], isLimited);
  if (!trial.oneIn(3)) return;
  const protocol = drawn("classic", "consumer");
  const config = { "group.id": trial.pick(small, "export"), "group.protocol": protocol };
  trial.consumers.push({ topics: ["payments"], assign: true, config });
}
