/** What the narrator collects: one sentence about an event, and how much that event usually matters. */
import { brokerName } from "../../observe/state/roles.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import type { NarratedEvent } from "../events.ts";

/** A short story starts with the lowest priorities, and leaves out what is minor even if it has room. */
export const PRIORITY = {
  essential: 0,
  input: 2,
  major: 3,
  useful: 6,
  background: 8,
  minor: 20,
} as const;

/** The same event on several nodes or partitions within this time gets one sentence. */
export const TOGETHER: Micros = 100 * MILLISECOND;

export interface Sentence
  extends Partial<
    Pick<NarratedEvent, "faults" | "lost" | "decision" | "isWritten" | "isRelevant" | "brief">
  > {
  readonly at: Micros;
  readonly kind: NarratedEvent["kind"];
  readonly description: string;
  readonly priority: number;
  /** The only partition that the event concerns. */
  readonly partition?: string | undefined;
  /** How a short story says that the same happened to several partitions at once, such as `have no leader`. */
  readonly ofSeveral?: string;
  /** Set for a fault. */
  readonly struck?: Struck;
  /** The nodes that this change took a role from, such as a partition's former leader. */
  readonly displaced?: readonly string[];
  /** Set for what an operator would see in the logs. A short story has one event for each such name. */
  readonly symptom?: string;
}

interface Struck {
  /** The fault's targets, and the peers that it names. */
  readonly nodes: readonly string[];
  readonly until: Micros;
  /** True if a short story tells the changes that it caused. */
  readonly isFollowed: boolean;
}

export function formatBrokers(ids: readonly number[]): string {
  return ids.length === 0 ? "(empty)" : ids.map(brokerName).join(", ");
}

/** Keeps one of the sentences that say the same at the same time. */
export function distinct(sentences: readonly Sentence[]): Sentence[] {
  return [
    ...new Map(
      sentences.map((sentence) => [`${sentence.at} ${sentence.description}`, sentence]),
    ).values(),
  ];
}

/** A short story names this many nodes in one sentence. */
const NODES_NAMED = 4;

/** Returns a list such as `b1, b2 and 7 more`, or null if it would have all names. */
export function fewNames(names: readonly string[]): string | null {
  if (names.length <= NODES_NAMED) return null;
  return `${names.slice(0, 2).join(", ")} and ${names.length - 2} more`;
}
