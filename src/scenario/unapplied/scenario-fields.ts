/** Finds the fields of a scenario that another field overrides or makes meaningless. */

import { KINDS } from "../../faults/kinds/index.ts";
import { formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import { plannedEnd } from "../planned-load.ts";
import { coordinatorsOf } from "../random/dense.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { ASSIGNORS } from "../settings/clients/assignors.ts";
import { harmless } from "../settings/read-settings.ts";
import { shortInternalTopics } from "../validation/internal-topics.ts";
import { isPacedBySteps } from "../written-input.ts";
import { WITHOUT_GROUP } from "./client-settings.ts";
import { type Path, type Unapplied, valueAt } from "./unapplied.ts";

/** `given` is the scenario before its defaults. The results may name fields that it does not set. */
export function* unappliedFields(scenario: ParsedScenario, given: unknown): Iterable<Unapplied> {
  yield* ofProducers(scenario);
  yield* ofConsumers(scenario, given);
  yield* ofAddedPartitions(scenario);
  yield* afterLoad(scenario, given);
  yield* ofNemesis(scenario);
  const { cluster, zones, admin, apps, focus } = scenario;
  if (focus !== undefined && focus !== "none") {
    yield { path: ["focus"], reason: "the scenario has no focus. Run the scenario named focused" };
  }
  for (const { index, setting, needed } of shortInternalTopics(scenario)) {
    const reason = `${setting} is ${needed}, so some clients would have no coordinator`;
    yield {
      path: ["topics", index, "partitions"],
      outcome: "is too low",
      reason,
      consequence: harmless("applied"),
    };
  }
  const { racks = [], brokers } = cluster;
  const empty = racks.filter((rack) => racks.indexOf(rack) >= brokers);
  if (empty.length > 0) {
    const reason = `no broker is left for ${empty.join(", ")}`;
    yield {
      path: ["cluster", "racks"],
      outcome: "is used only in part",
      reason,
      consequence: harmless("applied"),
    };
  }
  if (zones?.names.length === 1)
    yield { path: ["zones", "latency"], reason: "there is only one zone" };
  for (const [i, { unset = [] }] of admin.entries()) {
    for (const key of unset)
      yield { path: ["admin", i, "set", key], reason: "unset takes precedence" };
  }
  for (const [i, { restart, maxRestart }] of apps.entries()) {
    if (micros(maxRestart) >= micros(restart)) continue;
    const reason = "the delay is never shorter than restart";
    yield { path: ["apps", i, "maxRestart"], outcome: `is raised to ${restart}`, reason };
  }
}

function micros(duration = "0s"): Micros {
  return parseDuration(duration) as Micros;
}

function* ofProducers({
  producers,
  transfers,
  zookeeperClients,
  load,
}: ParsedScenario): Iterable<Unapplied> {
  for (const [i, { sends, key, topics, rate, throughput, padding }] of producers.entries()) {
    const at = (field: string): Path => ["producers", i, field];
    if (sends !== undefined) {
      const reason = "sends gives each record's time, partition and key";
      const replaced = ["rate", "start", "keys", "key", "partitioner"];
      if (sends.some(({ to }) => !topics?.includes(to.replace(/-\d+$/, ""))))
        replaced.push("topics");
      // A shrunk scenario keeps these beside its `sends`.
      yield* replaced.map((field) => ({
        path: at(field),
        reason,
        consequence: harmless("chosen"),
      }));
    } else if (key !== undefined) {
      yield { path: at("keys"), reason: "key gives each record's key", overriddenBy: at("key") };
    } else if (throughput !== undefined && rate !== throughput / padding) {
      yield {
        path: at("rate"),
        reason: "throughput gives the load",
        overriddenBy: at("throughput"),
      };
    }
  }
  if (
    load !== 1 &&
    transfers === undefined &&
    zookeeperClients === undefined &&
    producers.every(({ sends }) => sends !== undefined)
  ) {
    yield { path: ["load"], reason: "no producers or transfers have a rate" };
  }
}

function* ofConsumers({ consumers }: ParsedScenario, given: unknown): Iterable<Unapplied> {
  for (const [i, { group, assignor, commit, config }] of consumers.entries()) {
    const at = (...steps: string[]): Path => ["consumers", i, ...steps];
    const overridden = (field: string, key: string): Unapplied => ({
      path: at(field),
      reason: `${key} is ${config[key]}`,
      overriddenBy: at("config", key),
    });
    const protocol = valueAt(given, at("protocol"));
    if (group === undefined) {
      if (protocol !== "classic") yield { path: at("protocol"), reason: WITHOUT_GROUP };
      continue;
    }
    const chosen = valueAt(given, at("config", "group.protocol")) ?? protocol;
    if (chosen !== protocol) yield overridden("protocol", "group.protocol");
    if ((config[ASSIGNORS] ?? assignor) !== assignor) yield overridden("assignor", ASSIGNORS);
    if (valueAt(given, at("commit")) !== commit) yield overridden("commit", "enable.auto.commit");
  }
}

/** A topic also grows if it is recreated with more partitions. */
function* ofAddedPartitions({ admin, topics, consumers }: ParsedScenario): Iterable<Unapplied> {
  for (const [i, entry] of admin.entries()) {
    const field = entry["add-partitions"] === undefined ? "create-topic" : "add-partitions";
    const topic = topics.find(({ name }) => name === entry[field]);
    if (topic === undefined || (entry.count ?? entry.partitions ?? 0) <= topic.partitions) continue;
    const unaware = consumers.flatMap(({ group, count, topics: read = [topic.name] }, j) =>
      group === undefined && count > 0 && read.includes(topic.name) ? [`consumers[${j}]`] : [],
    );
    if (unaware.length === 0) continue;
    yield {
      path: ["admin", i, field],
      outcome: `adds partitions that ${unaware.join(", ")} will never read`,
      reason: WITHOUT_GROUP,
      consequence: { bearsOn: ["skip", "lag"], remedy: `Give ${unaware.join(", ")} a group` },
    };
  }
}

/** The trial itself reports the faults and the operator's actions that never start. */
function* afterLoad(scenario: ParsedScenario, given: unknown): Iterable<Unapplied> {
  const { producers, consumers, nemesis, faults } = scenario;
  // A rollout extends the load by a time that is not known yet.
  if (scenario.rollout !== undefined) return;
  const isOpen = valueAt(given, ["duration"]) === undefined && !isPacedBySteps(scenario);
  const end = Math.max(micros(scenario.duration), isOpen ? plannedEnd(scenario) : 0);
  const duration = isOpen ? formatDuration(end) : scenario.duration;
  const reason = `the load ends after ${duration}`;
  const consequence = { remedy: "Raise duration", isOnceEnough: true } as const;
  const late = (path: Path, time: string | undefined): Unapplied[] =>
    micros(time) >= end ? [{ path, outcome: "is never reached", reason, consequence }] : [];
  for (const [i, { sends, start }] of producers.entries()) {
    if (sends === undefined) yield* late(["producers", i, "start"], start);
    const unsent = sends?.filter(({ at }) => micros(at) > end).length ?? 0;
    if (unsent === 0) continue;
    const outcome = `has ${unsent} ${unsent === 1 ? "record that is" : "records that are"} never sent`;
    yield { path: ["producers", i, "sends"], outcome, reason, consequence };
  }
  for (const [i, consumer] of consumers.entries()) {
    for (const field of ["reassignEvery", "resubscribeEvery"] as const) {
      // An interval that is longer than the load applies as it is written.
      for (const value of late(["consumers", i, field], consumer[field]))
        yield { ...value, consequence: harmless("applied") };
    }
  }
  // A nemesis keeps to the default duration, however long the plan makes the load.
  if (micros(nemesis?.after) >= micros(scenario.duration)) {
    const ends = `the ${isOpen ? "nemesis" : "load"} ends after ${scenario.duration}`;
    yield { path: ["nemesis", "after"], outcome: "is never reached", reason: ends, consequence };
  }
  for (const [i, fault] of faults.entries()) {
    const left = end - fault.at - (fault.when?.after ?? 0);
    if (left <= 0 || (fault.duration ?? 0) <= left) continue;
    const outcome = `is cut to ${fault.when === undefined ? "" : "at most "}${formatDuration(left)}`;
    yield {
      path: ["faults", i, "for"],
      outcome,
      reason: `all faults end with the load, after ${duration}`,
      consequence: harmless("required-elsewhere"),
    };
  }
}

function* ofNemesis(scenario: ParsedScenario): Iterable<Unapplied> {
  const { nemesis, producers, consumers, transfers, streams, apps, services } = scenario;
  if (nemesis === undefined) return;
  for (const field of nemesis.dense ? ["intensity", "reactive"] : []) {
    yield {
      path: ["nemesis", field],
      reason: "the faults are dense",
      overriddenBy: ["nemesis", "dense"],
    };
  }
  if (nemesis.dense === "coordinators" && coordinatorsOf(scenario).length === 0) {
    const reason = "the scenario has no group and no transactions";
    yield { path: ["nemesis", "dense"], outcome: "targets a partition instead", reason };
  }
  const excluded = (nemesis.kinds ?? []).filter(
    (kind) => !nemesis.dataLoss && KINDS[kind].losesData,
  );
  if (excluded.length > 0) {
    yield {
      path: ["nemesis", "kinds"],
      outcome: `is used without ${excluded.join(", ")}`,
      reason: "dataLoss is false",
      overriddenBy: ["nemesis", "dataLoss"],
    };
  }
  const clients = [
    ...producers,
    ...consumers,
    transfers,
    streams,
    ...apps,
    scenario.zookeeperClients,
  ];
  if (nemesis.clients && services.length === 0 && !clients.some((client) => client?.count)) {
    yield {
      path: ["nemesis", "clients"],
      outcome: "matches no node",
      reason: "the scenario has no clients",
    };
  }
  if (nemesis.load && !(nemesis.clients && apps.length > 0)) {
    yield { path: ["nemesis", "load"], reason: "it needs apps and nemesis.clients" };
  }
}
