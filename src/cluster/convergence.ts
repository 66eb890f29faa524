/** Waits for a healed cluster to converge. */

import type { Finding } from "../checks/finding.ts";
import { type Micros, parseDuration, type World } from "../sim/index.ts";
import type { Liveness, LogEnds, Pending } from "./liveness.ts";

/**
 * The subjects that stayed pending throughout the last quarter of a wait. Once one has stalled, the wait ends
 * at an arbitrary moment, at which a healthy one may have a commit or a rebalance in flight.
 */
export class Stalls {
  readonly #liveness: Pick<Liveness, "pendingByLevel">;
  #subjects: ReadonlySet<string> | null = null;
  #ends: LogEnds | undefined;

  constructor(liveness: Pick<Liveness, "pendingByLevel">) {
    this.#liveness = liveness;
  }

  sample(ends: LogEnds): void {
    this.#ends = ends;
    const subjects = this.#liveness.pendingByLevel(ends).flat().map(subjectOf);
    this.#subjects = new Set(subjects.filter((subject) => this.#hasStalled(subject)));
  }

  /** The other stalls at the level of `first`. Those at a later level may be its effects. */
  besides(first: Subject, except: Iterable<Subject> = []): Pending[] {
    const judged = new Set([first, ...except].map(subjectOf));
    const level = this.#liveness
      .pendingByLevel(this.#ends)
      .find((all) => all.some((one) => subjectOf(one) === subjectOf(first)));
    return (level ?? []).filter(
      (one) => this.#hasStalled(subjectOf(one)) && !judged.has(subjectOf(one)),
    );
  }

  ofPartitions(): Pending[] {
    const [level = []] = this.#liveness.pendingByLevel(this.#ends);
    return level.filter((one) => this.#hasStalled(subjectOf(one)));
  }

  #hasStalled(subject: string): boolean {
    return this.#subjects?.has(subject) ?? true;
  }
}

type Subject = Pick<Pending, "group" | "topic" | "partition">;

function subjectOf({ group, topic, partition }: Subject): string {
  return `${group} ${topic} ${partition}`;
}

/**
 * Returns a finding if something is still pending after `limit`, and otherwise null. The limit is
 * extended where Kafka is known to need longer.
 */
export function convergence(
  world: World,
  liveness: Liveness,
  limit: string,
  stopped: () => boolean,
  stalls?: Stalls,
): Finding | null {
  const { now: healed } = world;
  const until = healed + (parseDuration(limit) as Micros);
  // If replication is slower than a client that keeps writing, one write is always in flight.
  const lastQuarter = until - (until - healed) / 4;
  let ends: LogEnds | undefined;
  const done = (): boolean => {
    if (world.now >= lastQuarter) {
      ends ??= liveness.logEnds();
      stalls?.sample(ends);
    }
    return stopped() || liveness.pending() === null;
  };
  world.runUntilCondition(every(100, done), until);
  const { blockedFor, heldUpUntil } = liveness;
  // A clock that is still behind is reported as a cause in its own right, so it earns no extension.
  const heldUpFor = heldUpUntil > world.now ? 0 : heldUpUntil - healed;
  const slowFor = liveness.groups?.pending() ? liveness.groups.slowFor : 0;
  const more = done() ? 0 : Math.max(blockedFor, heldUpFor, slowFor);
  if (more > 0) world.runUntilCondition(every(100, done), until + more);
  const pending =
    liveness.pending(liveness.held, ends) ??
    hangingTransaction(world, liveness, until - healed, stopped);
  return pending === null ? null : notConverged(pending, world.now, limit);
}

/**
 * An application may keep a transaction open until it times out. The cluster's limit for aborting it starts
 * then.
 */
function hangingTransaction(
  world: World,
  { held }: Liveness,
  limit: Micros,
  stopped: () => boolean,
): Pending | null {
  const { now: from } = world;
  for (const transaction of [...held]) {
    const done = () => stopped() || !held.has(transaction);
    if (!done()) world.runUntilCondition(done, Math.max(from, transaction.abortDueAt) + limit);
    if (!done()) {
      const reason = `the transaction of ${transaction.id} timed out and is still open`;
      return { detail: "transaction", reason };
    }
  }
  return null;
}

/** The finding for something that is still pending `limit` after the cluster was healed. */
export function notConverged({ reason, ...where }: Pending, at: Micros, limit: string): Finding {
  return {
    check: "Convergence",
    at,
    description: "The cluster converges after all faults have ended",
    observed: `${reason}, ${limit} after everything was healed`,
    ...where,
  };
}

/** Wraps an expensive condition so that it is evaluated only on every `count`th event. */
export function every(count: number, condition: () => boolean): () => boolean {
  let calls = 0;
  return () => calls++ % count === 0 && condition();
}
