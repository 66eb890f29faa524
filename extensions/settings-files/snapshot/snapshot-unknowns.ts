/** Reports what a snapshot leaves unknown. */

import { groupBy } from "../../../src/util/group-by.ts";
import { plural } from "../../../src/util/numbers.ts";
import type { FileContents } from "../contents.ts";
import {
  BROKER_SETTINGS,
  MORE_PARTS,
  MORE_TOPICS,
  topicSettings,
  type Unknown,
} from "../unknown.ts";
import { DOWN, isUnread, type Snapshot } from "./snapshot.ts";

const MIN_ISR = "min.insync.replicas";
const UNCLEAN = "unclean.leader.election.enable";

export function addUnknowns(
  snapshot: Snapshot,
  voters: readonly number[],
  contents: FileContents,
): void {
  const { kafka, quorum, topics, hiddenTopics, reassigning } = snapshot;
  const ifUnread = (value: unknown, values: Unknown, what: string): void => {
    if (isUnread(value)) contents.unknown(values, null, `cannot read ${what} (${value.unknown})`);
  };
  ifUnread(kafka, { keys: ["kafka"] }, "the release");
  if (quorum.mode === "kraft")
    ifUnread(quorum.voters, { keys: ["cluster.controllers"] }, "the voters");
  else ifUnread(quorum.servers, { keys: ["cluster.zookeeper"] }, "the number of ZooKeeper servers");
  addUnknownSettings(snapshot, voters, contents);
  for (const group of unreadByReason(topics)) {
    const [{ name, config }] = group;
    const keys = group.flatMap((topic) => topicSettings(topic.name).keys);
    const others = group.length > 1 ? ` and ${plural(group.length - 1, "other topic")}` : "";
    ifUnread(config, { keys }, `the settings of ${name}${others}`);
  }
  ifUnread(
    hiddenTopics,
    { ...MORE_TOPICS, remedy: vouching("hiddenTopics", "this user sees every topic") },
    "the log directories, so ACLs may hide some topics",
  );
  if (!isUnread(hiddenTopics) && hiddenTopics > 0)
    contents.unknown(
      { ...MORE_TOPICS, remedy: "grant Describe on all topics" },
      null,
      `cannot describe ${plural(hiddenTopics, "topic")}`,
    );
  ifUnread(
    reassigning,
    { ...MORE_PARTS, remedy: vouching("reassigning", "no partition is moving") },
    "the reassignments, so some replicas may be temporary",
  );
  if (!isUnread(reassigning) && reassigning > 0)
    contents.remark(
      null,
      `the replicas that are being added to ${plural(reassigning, "partition")} are left out until they are in sync`,
      "only-adds-harm",
    );
}

/** A hosted service may reject a request whatever the ACLs are. */
function vouching(field: keyof Snapshot, fact: string): string {
  return `grant Describe on the cluster. If you cannot, and ${fact}, save a --snapshot, set "${field}": 0 in it, and audit that file`;
}

function unreadByReason<Item extends { readonly config: object }>(
  items: readonly Item[],
): [Item, ...Item[]][] {
  const unread = items.filter(({ config }) => isUnread(config));
  return [...groupBy(unread, ({ config }) => JSON.stringify(config)).values()];
}

/** A leader applies its own min.insync.replicas, and the active controller decides on unclean elections. */
function addUnknownSettings(
  { brokers, quorum, clusterWide }: Snapshot,
  voters: readonly number[],
  contents: FileContents,
): void {
  const keysOf = (...names: string[]): string[] =>
    names.filter((name) => !clusterWide.includes(name)).map((name) => `cluster.config.${name}`);
  for (const group of unreadByReason(brokers)) {
    const ids = group.map(({ id }) => id);
    const mayControl = quorum.mode === "zookeeper" || ids.some((id) => voters.includes(id));
    const keys = mayControl ? keysOf(MIN_ISR, UNCLEAN) : keysOf(MIN_ISR);
    const text = `cannot read the settings of broker${ids.length > 1 ? "s" : ""} ${ids.join(", ")} (${group[0].config.unknown})`;
    // A broker that is down stays down in the incidents, so its settings decide nothing.
    const isDown = group[0].config.unknown === DOWN.unknown;
    contents.unknown(keys.length > 0 && !isDown ? { keys } : undefined, null, text);
  }
  // A hosted service may describe only a few settings.
  if (!brokers.some(({ config }) => MIN_ISR in config && UNCLEAN in config)) {
    contents.unknown(BROKER_SETTINGS, null, "no broker describes all of its settings");
  }
  const isCombined =
    voters.length > 0 && voters.every((voter) => brokers.some(({ id }) => id === voter));
  if (quorum.mode === "zookeeper" || isCombined) return;
  const [key] = keysOf(UNCLEAN);
  const text = "brokers do not describe the settings of dedicated controllers";
  if (key === undefined) contents.warn(null, text);
  else
    contents.unknown(
      { keys: [key] },
      null,
      `${text}. If they have Kafka's default, use --set ${key}=false`,
      undefined,
      { remedy: `Add --set ${key}=false, or the controllers' own value` },
    );
}
