/**
 * Detects the goals for consumer groups and key placement, such as expired sessions, coordinator
 * moves and zombie members. None of them is a check.
 */

import type { MemberBeliefs } from "../observe/state/member-beliefs.ts";
import type { Observers } from "../sim/index.ts";
import type { Reach } from "./administration-goals.ts";

const ILLEGAL_GENERATION = 22;
const UNKNOWN_MEMBER_ID = 25;

export function watchGroupGoals(observers: Observers, beliefs: MemberBeliefs, reach: Reach): void {
  watchKeys(observers, reach);
  watchCoordinators(observers, reach);
  watchMembers(observers, reach);
  watchOwners(observers, beliefs, reach);
}

/** A key can map to a different partition after partitions are added [C-41]. */
function watchKeys(observers: Observers, reach: Reach): void {
  const topics = new Map<string, Map<string, number>>();
  let last = "";
  let partitions = new Map<string, number>();
  let isReached = false;
  observers.on("RecordSent", ({ topic, partition, key, attempt }, _node, at) => {
    if (key === null || isReached || attempt > 1) return;
    if (topic !== last) {
      last = topic;
      partitions = topics.get(topic) ?? new Map();
      topics.set(topic, partitions);
    }
    const before = partitions.get(key);
    if (before === partition) return;
    partitions.set(key, partition);
    if (before === undefined) return;
    isReached = true;
    reach("key went to another partition", at);
  });
}

function watchCoordinators(observers: Observers, reach: Reach): void {
  observers.on("CoordinatorLoaded", ({ groups }, _node, at) => {
    if (groups.length > 0) reach("another broker took a group over", at);
  });
  observers.on("OffsetCommitAnswered", (o, _node, at) => {
    const former = o.errorCode === ILLEGAL_GENERATION || o.errorCode === UNKNOWN_MEMBER_ID;
    if (former && o.memberGeneration >= 0) reach("commit of a former member refused", at);
  });
}

function watchMembers(observers: Observers, reach: Reach): void {
  /** Client ids. */
  const staticMembers = new Set<string>();
  observers.on("GroupAssigned", ({ members }) => {
    for (const { clientId, groupInstanceId } of members) {
      if (groupInstanceId !== null) staticMembers.add(clientId);
    }
  });
  observers.on("MemberRemoved", ({ reason }, _node, at) => {
    if (reason === "session expired") reach("member's session expired", at);
    if (reason === "did not join") reach("rebalance went on without a member", at);
    if (reason === "replaced") reach("static member took its place again", at);
  });
  observers.on("RebalanceBegan", ({ client }, _node, at) => {
    if (client !== null && staticMembers.has(client)) {
      reach("static member caused a rebalance", at);
    }
  });
}

function watchOwners(observers: Observers, beliefs: MemberBeliefs, reach: Reach): void {
  const owners = new Map<string, string>();
  const placeOf = (o: { group: string; topic: string; partition: number }) =>
    `${o.group}/${o.topic}-${o.partition}`;
  beliefs.onReading((change) => {
    const place = placeOf(change);
    if (change.reads) owners.set(place, change.consumer);
    else if (owners.get(place) === change.consumer) owners.delete(place);
  });
  observers.on("RecordsProcessed", (o, _node, at) => {
    const owner = owners.get(placeOf(o));
    if (owner !== undefined && owner !== o.consumer) reach("former owner went on processing", at);
  });
  /** The partitions that each consumer last lost, by node. */
  const givenUp = new Map<number, ReadonlySet<string>>();
  observers.on("NodeStarted", (_fact, node) => {
    givenUp.delete(node);
  });
  observers.on("AssignmentChanged", (o, node, at) => {
    const places = o.partitions.map(({ topic, partition }) => `${topic}-${partition}`);
    if (o.change !== "assigned") {
      givenUp.set(node, new Set(places));
      return;
    }
    const before = givenUp.get(node);
    if (places.some((place) => before?.has(place))) reach("partition given up and taken back", at);
    givenUp.delete(node);
  });
}
