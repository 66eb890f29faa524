/** Witnesses for consumer group behavior that is allowed, so no check reports it. */
import { TIMEOUTS } from "../../scenario/cluster/timeouts.ts";
import { formatTime } from "../../sim/index.ts";
import type { Witness } from "./witness.ts";

function keyReadOutOfOrder(): Witness {
  return () => (result) =>
    result.outside.find(({ waiver }) => waiver === "key-moved")?.observed ?? null;
}

function groupSkipped(): Witness {
  return () => (result) => {
    const account = result.groups?.find(({ skipped }) => skipped > 0);
    const gap = account?.gaps[0];
    if (account === undefined || gap === undefined) return null;
    const { topic, partition, from, to, description } = gap;
    return `${account.group} never processed ${topic}-${partition}@${from} to ${to}: ${description}`;
  };
}

function unreadForLong(): Witness {
  return (trial) => {
    const { timeouts } = trial.scenario;
    const sessionMs = TIMEOUTS[timeouts].consumer["session.timeout.ms"] ?? 45_000;
    return (result) => {
      const unread = result.groups?.[0]?.unread;
      if (unread === undefined || unread === null) return null;
      const { topic, partition, from, to } = unread;
      if (to - from < sessionMs * 1000 * 1.5) return null;
      const time = ((to - from) / (sessionMs * 1000)).toFixed(1);
      return `${topic}-${partition} went unread for ${time} times session.timeout.ms, starting at ${formatTime(from)}`;
    };
  };
}

/** A commit that never got a response takes effect after a failover [GRP-51]. */
function unacknowledgedCommitCounts(): Witness {
  return (trial) => {
    const answered = new Set<string>();
    let found: string | null = null;
    const { observers } = trial.world;
    observers.on("OffsetCommitAnswered", (o) => {
      if (o.errorCode === 0) answered.add(`${o.home}@${o.appendedAt}`);
    });
    observers.on("OffsetsServed", (o, _node, at) => {
      if (found !== null || o.appendedAt < 0 || answered.has(`${o.home}@${o.appendedAt}`)) return;
      found =
        `${o.client} started ${o.topic}-${o.partition} at offset ${o.offset} at ${formatTime(at)}, although the commit of ` +
        "that offset never got a response";
    });
    return () => found;
  };
}

export const GROUP_WITNESSES = {
  "key read out of order": keyReadOutOfOrder(),
  "a group never processed records": groupSkipped(),
  "unread for longer than a session": unreadForLong(),
  "unanswered commit counts": unacknowledgedCommitCounts(),
} as const satisfies { readonly [name: string]: Witness };
