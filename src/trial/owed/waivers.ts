/** Only the documented limits that a trial names, or that its settings ask for, may excuse a finding. */
import { isUnder, type WaiverId } from "../../checks/waivers/table.ts";
import { type FaultKind, KINDS } from "../../faults/plan.ts";
import { PROBE_TOPIC_PREFIX } from "../../observe/probes.ts";
import { brokerConfigs } from "../../scenario/facts.ts";
import { distinctBy } from "../../util/group-by.ts";
import type { Evidence, Promised } from "./promise.ts";

/** Each of these opens only after it has verified a setting or an operation that the user chose. */
const CHOSEN: readonly string[] = [
  "two-leaders",
  "first-copy-removed",
  "sent-again",
  "overtaken-retry",
  "abandoned-send",
  "key-moved",
  "producer-expired",
  "misconfigured",
  "not-handed-out",
  "offsets-reopened",
  "compacted",
  "compacted-unread",
  "deleted-unread",
  "skipped-by-reset",
  "misrouted-fetch",
] satisfies WaiverId[];

const BROKER = /^b\d+$/;
const losesData = (kind: FaultKind): boolean => KINDS[kind].losesData === true;

/** A known bug is a finding in its own right, so it keeps its name. */
export const unlistedWaivers: Promised = (trial, except) => {
  const listed = trial.scenario.owed?.waivers ?? "any";
  if (listed === "any") return [];
  if (!isRedundant(trial)) {
    except("the waivers, because the settings keep too few copies for these faults");
    return [];
  }
  // Kafka trusts no replica after a crash, even if its disk is intact.
  const crashed = struck(trial, BROKER, (kind, name) =>
    KINDS[kind].effects.node?.shutdown === "graceful"
      ? trial.killed.includes(name)
      : KINDS[kind].effects.node?.shutdown === "crash" || losesData(kind),
  );
  const allowedIn = (topic = ""): readonly string[] => {
    // A probe's topic may have a single replica, whatever the scenario's topics have.
    const copies = topic.startsWith(PROBE_TOPIC_PREFIX) ? 1 : copiesOf(trial);
    return crashed < copies ? listed : [...listed, "last-known-leader" satisfies WaiverId];
  };
  const unlisted = trial.waived
    .filter(({ kind, waiver }) => kind === "by-design" && !CHOSEN.includes(waiver))
    .filter((finding) => !allowedIn(finding.topic).some((code) => isUnder(finding, code)));
  return distinctBy(unlisted, ({ waiver }) => waiver).map(({ at, check, waiver, because }) => ({
    at,
    observed: `${check} failed under the waiver ${waiver}, which this trial gives no reason for: ${because}`,
  }));
};

/** A list of waivers assumes that every record and all metadata have a copy that no fault destroys. */
function isRedundant(trial: Evidence): boolean {
  const { scenario, facts } = trial;
  const { topics, producers, features } = facts;
  const mayDiverge =
    facts.uncleanLeaderElection ||
    features.truncation === "hw" ||
    topics.some((one) => one.uncleanLeaderElection) ||
    producers.some(({ acks }) => acks !== -1);
  const { zookeeper, controllers = zookeeper, voters = controllers, combined } = scenario.cluster;
  return (
    !mayDiverge &&
    struck(trial, BROKER, losesData) < copiesOf(trial) &&
    2 * struck(trial, combined ? /^(b|ctl)\d+$/ : /^(zk|ctl)\d+$/, losesData) < voters
  );
}

/** The fewest copies that an acknowledged record may have. */
function copiesOf({ scenario, facts }: Evidence): number {
  const hasOffsets = facts.streams !== undefined || scenario.consumers.some(({ group }) => group);
  return Math.min(
    ...facts.topics.flatMap((one) => [one.minInsyncReplicas, one.replicationFactor]),
    ...brokerConfigs(scenario).flatMap((config) => [
      ...(hasOffsets
        ? [config["offsets.topic.replication.factor"], config["min.insync.replicas"]]
        : []),
      ...(facts.transactions ? [config["transaction.state.log.min.isr"]] : []),
    ]),
  );
}

/** Counts the nodes with such a name that had such a fault. */
function struck(
  { faults }: Evidence,
  names: RegExp,
  matches: (kind: FaultKind, node: string) => boolean,
): number {
  const nodes = faults.flatMap(({ kind, targets }) =>
    targets.filter((name) => matches(kind, name)),
  );
  return new Set(nodes.filter((name) => names.test(name))).size;
}
