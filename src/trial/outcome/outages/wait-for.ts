/**
 * A wait-for chain: the producer waits for the leader, which waits for a follower, which is down.
 *
 * The modules in `waits` build it. They start at a request that was pending or had just failed, and end
 * at a fault that was seen to stop a process, or to hold up a message or a sync, on that path.
 */

import type { Micros } from "../../../sim/index.ts";
import type { OpenTransaction } from "./open-transactions.ts";
import { formatRoot, isWeak, type RootCause, rankOf } from "./root-causes.ts";

/** Takes the place of the root cause in an explanation that has none. */
export const NO_ROOT = "cause unknown";

/** One step in the chain that a client waited for. */
export interface Wait {
  readonly on:
    | "election"
    | "leader"
    | "former-leader"
    | "isr"
    | "catch-up"
    | "min-isr"
    | "control-plane"
    | "broker"
    | "producer-id"
    | "transaction"
    | "group";
  readonly nodes: readonly string[];
  /** A predicate whose subject is the previous step, such as `waited for b1 in the ISR`. */
  readonly description: string;
}

export interface WaitChain {
  /** From the client to the root. */
  readonly waits: readonly Wait[];
  readonly root: RootCause | null;
  /** The error with which the client's request was rejected. */
  readonly error?: string | undefined;
  /** The operator's action at which the chain ends. */
  readonly operation?: { readonly at: Micros; readonly description: string };
  /** The open transaction that the client waited for. */
  readonly transaction?: OpenTransaction;
  /** The partition whose marker a coordinator needed to complete a transaction. */
  readonly unmarked?: string;
  /** It needs no fault, because Kafka or the application works that way. */
  readonly isOrdinary?: true;
  /** The request has ended, and its obstacle is gone. */
  readonly isPast?: true;
  /** A clause that stands in for the waits. */
  readonly statement?: string;
}

export function wait(on: Wait["on"], nodes: readonly string[], description: string): Wait {
  return { on, nodes, description };
}

export function rootOnly(root: RootCause | null): WaitChain {
  return { waits: [], root };
}

/** An explanation that involves no faulty node. */
export function stated(statement: string): WaitChain {
  return { waits: [], root: null, isOrdinary: true, statement };
}

/** Puts steps before a chain. An error further down is not the client's, so it is left out. */
export function through(steps: readonly Wait[], rest: WaitChain | null): WaitChain {
  return { root: null, ...rest, error: undefined, waits: [...steps, ...(rest?.waits ?? [])] };
}

export function isUnknown({ root, operation, isOrdinary }: WaitChain): boolean {
  return root === null && operation === undefined && isOrdinary !== true;
}

/** True if the chain ends at something that is enough for an outage. */
export function isExplained(chain: WaitChain | null): boolean {
  return chain !== null && !isUnknown(chain) && (chain.isOrdinary === true || !isWeak(chain.root));
}

/** Returns the first chain that explains the wait, or else the one that comes closest. */
export function firstExplained(chains: Iterable<WaitChain | null>): WaitChain | null {
  let best: WaitChain | null = null;
  for (const chain of chains) {
    if (isExplained(chain)) return chain;
    if (chain === null || (chain.root === null && chain.waits.length === 0)) continue;
    const gain = best === null ? 1 : rankOf(best.root) - rankOf(chain.root);
    if (gain > 0 || (gain === 0 && chain.error !== undefined && best?.error === undefined))
      best = chain;
  }
  return best;
}

/** Tells the root and the steps in one sentence. `subject` is the client, such as `the producer`. */
export function formatChain(subject: string, chain: WaitChain): string {
  const { root } = chain;
  const effect = formatEffect(subject, chain);
  if (isUnknown(chain))
    return `${NO_ROOT}: ${effect || `no request of ${subject} was seen to wait or fail`}`;
  return root === null ? effect : formatRoot(root) + formatConsequence(root, effect);
}

/** Returns what follows a root's description in a sentence. */
export function formatConsequence({ kind }: RootCause, effect: string): string {
  if (effect === "") return "";
  // The description of a lost quorum already has its own "so".
  return `, ${kind === "quorum" ? "and" : "so"} ${effect}`;
}

/** Tells the steps without the root. */
export function formatEffect(subject: string, { waits, statement = "" }: WaitChain): string {
  let steps = "";
  let waiter = subject;
  for (const { on, nodes, description } of waits) {
    // A leader may be the coordinator too, and then sends its request to itself.
    if (on === "leader" && waiter === nodes[0]) continue;
    if (steps === "") steps = `${waiter} ${description}`;
    else
      steps += steps.endsWith(` ${waiter}`)
        ? `, which ${description}`
        : `, and ${waiter} ${description}`;
    waiter = nodes.join(", ");
  }
  return [steps, statement].filter(Boolean).join(", and ");
}
