/** Finds the settings of producers, consumers and transfers that their clients do not apply as written. */

import { CONSUMER_DEFAULTS, PRODUCER_DEFAULTS, withDefaults } from "../../model/clients/config.ts";
import { releaseOfScenario, withClientDefaults } from "../cluster/kafka-release.ts";
import { TIMEOUTS } from "../cluster/timeouts.ts";
import type { Fields } from "../fields.ts";
import type { ParsedScenario } from "../schema/scenario-schema.ts";
import { TIMING } from "../settings/names/bearing.ts";
import { harmless, mistake } from "../settings/read-settings.ts";
import { missingInRelease } from "./releases.ts";
import { AS_IN_KAFKA, type Path, type UnappliedSetting } from "./unapplied.ts";

const DEFAULTS: { readonly [owner in "producer" | "consumer"]: Fields } = {
  producer: PRODUCER_DEFAULTS,
  consumer: CONSUMER_DEFAULTS,
};

/** The times that grow exponentially, and their limits. */
const LIMITS: { readonly [key: string]: string } = {
  "retry.backoff.ms": "retry.backoff.max.ms",
  "reconnect.backoff.ms": "reconnect.backoff.max.ms",
  "socket.connection.setup.timeout.ms": "socket.connection.setup.timeout.max.ms",
};

const OF_MEMBERS: readonly string[] = [
  "group.protocol",
  "group.remote.assignor",
  "group.instance.id",
  "session.timeout.ms",
  "heartbeat.interval.ms",
  "max.poll.interval.ms",
  "partition.assignment.strategy",
];
const OF_COMMITS: readonly string[] = ["enable.auto.commit", "auto.commit.interval.ms"];

export const WITHOUT_GROUP = 'the consumers are not members of a group. Add "group"';

export function* unappliedClientSettings(scenario: ParsedScenario): Iterable<UnappliedSetting> {
  const { producers, consumers, transfers, streams } = scenario;
  for (const [i, { config }] of producers.entries()) {
    yield* ofClient(scenario, "producer", ["producers", i, "config"], config);
  }
  for (const [i, consumer] of consumers.entries()) {
    yield* ofClient(scenario, "consumer", ["consumers", i, "config"], consumer.config);
    yield* ofGroup(consumer, ["consumers", i]);
  }
  if (transfers !== undefined) {
    const section = ["transfers", "config"];
    yield* ofClient(scenario, "producer", section, transfers.config);
    const reason = "transfers choose their own partitions and transactional IDs";
    for (const key of ["transactional.id", "partitioner.ignore.keys"]) {
      if (transfers.config[key])
        yield { path: [...section, key], reason, consequence: harmless("chosen") };
    }
  }
  if (streams?.config["processing.guarantee"] === "at_least_once") {
    yield {
      path: ["streams", "config", "transaction.timeout.ms"],
      reason: "at_least_once uses no transactions",
      consequence: AS_IN_KAFKA,
      overriddenBy: ["streams", "config", "processing.guarantee"],
    };
  }
  if (streams?.config["processing.guarantee"] === "exactly_once_v2")
    yield* expiringTransactions(streams.config);
}

/** Finds a commit interval with which no transaction of a stream application can ever commit. */
function* expiringTransactions(config: Fields): Iterable<UnappliedSetting> {
  const [interval, timeout] = ["commit.interval.ms", "transaction.timeout.ms"];
  const limit = Number(config[timeout] ?? DEFAULTS.producer[timeout]);
  if (Number(config[interval] ?? 0) <= limit) return;
  yield {
    path: ["streams", "config", timeout in config ? timeout : interval],
    outcome: "makes transactions time out before they commit",
    reason: `Kafka Streams does not start if ${interval}=${config[interval]} exceeds ${timeout}=${limit}`,
    consequence: mistake(`Lower ${interval}`),
  };
}

function* ofClient(
  scenario: ParsedScenario,
  owner: keyof typeof DEFAULTS,
  section: Path,
  own: Fields,
): Iterable<UnappliedSetting> {
  // A real library has its own version and defaults, and its driver reports what it ignores.
  if (scenario.clients !== undefined) return;
  const release = releaseOfScenario(scenario);
  const preset = TIMEOUTS[scenario.timeouts][owner];
  const inherited: Fields = { ...release[owner], ...preset };
  const config = withDefaults(DEFAULTS[owner], withClientDefaults(inherited, own));
  for (const [key, value] of Object.entries(own)) {
    const path = [...section, key];
    const isDefault = value === (inherited[key] ?? DEFAULTS[owner][key]);
    if (!isDefault) yield* missingInRelease(release, path, value);
    const limit = LIMITS[key];
    if (limit === undefined || Number(value) <= Number(config[limit])) continue;
    const origin = limit in preset && !(limit in own) ? ` with timeouts: ${scenario.timeouts}` : "";
    const isAsOnKafka = origin === "" || value === DEFAULTS[owner][key];
    yield {
      path,
      outcome: `is lowered to ${config[limit]}`,
      reason: `that is ${limit}${origin}`,
      consequence: isAsOnKafka ? AS_IN_KAFKA : { bearsOn: TIMING, remedy: "Set timeouts: default" },
    };
  }
}

function* ofGroup(
  { group, commit, config }: ParsedScenario["consumers"][number],
  entry: Path,
): Iterable<UnappliedSetting> {
  const changed = (keys: readonly string[]): Path[] =>
    keys
      .filter((key) => key in config && config[key] !== DEFAULTS.consumer[key])
      .map((key) => [...entry, "config", key]);
  const id = config["group.id"];
  const path = [...entry, "config", "group.id"];
  if (group === undefined) {
    const unused = changed(id ? OF_MEMBERS : [...OF_MEMBERS, ...OF_COMMITS]);
    yield* unused.map((path) => ({ path, reason: WITHOUT_GROUP, consequence: AS_IN_KAFKA }));
    return;
  }
  if (id !== group) {
    const consequence = mistake("Remove one of them");
    yield { path, reason: `group is ${group}`, overriddenBy: [...entry, "group"], consequence };
  }
  // With `enable.auto.commit=false` next to it, the interval is unused in Kafka too.
  if (commit === "auto" || config["enable.auto.commit"] === false) return;
  for (const path of changed(["auto.commit.interval.ms"])) {
    yield {
      path,
      reason: `commit is ${commit}`,
      overriddenBy: [...entry, "commit"],
      consequence: AS_IN_KAFKA,
    };
  }
}
