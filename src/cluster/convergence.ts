/** Waits until a healed cluster is as it should be. */
import type { Finding } from "../checks/finding.ts";
import { type Micros, parseDuration, type World } from "../sim/index.ts";
import type { Liveness } from "./liveness.ts";

/**
 * What is still pending when `limit` is over, and more where something lawfully takes longer;
 * null: nothing.
 */
export function convergence(
  world: World,
  liveness: Liveness,
  limit: string,
  stopped: () => boolean,
): Finding | null {
  const { now: healed } = world;
  const until = healed + (parseDuration(limit) as Micros);
  const done = () => stopped() || liveness.pending() === null;
  world.runUntilCondition(every(100, done), until);
  const { blockedFor, heldUpUntil } = liveness;
  // A clock that is behind even now is a reason of its own.
  const heldUpFor = heldUpUntil > world.now ? 0 : heldUpUntil - healed;
  const more = done() ? 0 : Math.max(blockedFor, heldUpFor);
  if (more > 0) world.runUntilCondition(every(100, done), until + more);
  const pending = liveness.pending();
  if (pending === null) return null;
  const { reason, ...where } = pending;
  return {
    check: "Convergence",
    at: world.now,
    description: "When all faults have ended, the cluster converges",
    observed: `${reason}, ${limit} after everything was healed`,
    ...where,
  };
}

/** Tests an expensive condition once in so many events. */
export function every(count: number, condition: () => boolean): () => boolean {
  let calls = 0;
  return () => calls++ % count === 0 && condition();
}
