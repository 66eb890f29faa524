/**
 * Orders the shrinking passes. Those that make trials cheaper run first, then the rest repeat until
 * nothing more can be removed. Finally each fault is removed individually, also under other seeds.
 */
import type { Fault } from "../../faults/plan.ts";
import type { Micros } from "../../sim/index.ts";
import { withFaults } from "./case.ts";
import {
  cutConsumers,
  cutRecords,
  cutTransfers,
  cutZooKeeperClients,
  plainClients,
} from "./clients.ts";
import { withExplicitReplicas, withExplicitSends, withSingleConsumers } from "./explicit.ts";
import { cutInstances } from "./instances.ts";
import { lowerLimits } from "./limits.ts";
import { cutOperations } from "./operations.ts";
import { cutSteps } from "./rollout.ts";
import { type Best, leaveOut, type Search, tryCase } from "./search.ts";
import { cutSettings, type KeptSettings } from "./settings.ts";
import { settle } from "./settle.ts";
import {
  cutLoad,
  findDuringLoad,
  roundDuration,
  roundTimes,
  shortenTimes,
  trim,
  waitInFull,
  waitLess,
} from "./times.ts";
import { READABLE_PLAN } from "./timings.ts";
import { cutTopology, withOnlyPartitionOf } from "./topology.ts";

/** Maximum rounds through all passes. A round with no change ends the loop. */
const ROUNDS = 4;
/** The number of additional seeds to try for a small case. */
const OTHERS = 3;
/** From this size on, the load decides what a trial costs. */
const MANY_OPERATIONS = 10_000;

export function* shrinkPasses(best: Best, keeps: KeptSettings): Search {
  yield* cutSteps(best);
  yield* leapToPartition(best);
  yield* makeExplicit(best, OTHERS);
  yield* cutLoad(best);
  yield* findDuringLoad(best);
  const { converge } = best.case.scenario;
  yield* waitLess(best);
  yield* trim(best);
  yield* cutUnmentionedFaults(best);
  yield* cutTransfers(best);
  yield* cutConsumers(best);
  yield* cutTopology(best, 0);
  for (let round = 0; round < ROUNDS; round++) {
    let changed = yield* cutFaults(best, 0);
    if (yield* cutSteps(best)) changed = true;
    if (yield* cutTransfers(best)) changed = true;
    if (yield* cutInstances(best)) changed = true;
    if (yield* cutOperations(best, 0)) changed = true;
    if (yield* trim(best)) changed = true;
    if (yield* makeExplicit(best, OTHERS)) changed = true;
    if (yield* cutRecords(best, 0)) changed = true;
    if (yield* cutZooKeeperClients(best)) changed = true;
    if (yield* lowerLimits(best)) changed = true;
    if (round > 0 && (yield* cutConsumers(best))) changed = true;
    if (yield* shortenTimes(best)) changed = true;
    if (yield* cutTopology(best, OTHERS)) changed = true;
    if (yield* cutSettings(best, keeps)) changed = true;
    if (yield* plainClients(best)) changed = true;
    if (yield* trim(best)) changed = true;
    if (!changed) break;
  }
  yield* cutFaults(best, OTHERS);
  yield* cutOperations(best, OTHERS);
  yield* cutRecords(best, OTHERS);
  yield* plainFaults(best);
  yield* roundTimes(best);
  yield* roundDuration(best);
  yield* waitInFull(best, converge);
  yield* settle(best);
  yield* trim(best);
  // Try removing each fault individually, so every remaining fault is necessary.
  yield* cutFaults(best, OTHERS);
  return true;
}

/** The usual steps would each rerun a large trial with its whole load before they get to its partitions. */
function* leapToPartition({ case: from, outcome }: Best): Search {
  if (outcome.operations < MANY_OPERATIONS) return false;
  const explicit = withExplicitSends(
    withExplicitReplicas(withSingleConsumers(from), outcome),
    outcome,
  );
  const focused = withOnlyPartitionOf(outcome.finding, explicit);
  return focused !== null && (yield* tryCase(focused));
}

/** Makes random choices explicit. A step that fails now may succeed once the case is smaller. */
function* makeExplicit(best: Best, others: number): Search {
  const { topics, producers } = best.case.scenario;
  const placed = topics.every(({ replicas }) => replicas !== undefined);
  const listed = producers.every(({ sends }) => sends !== undefined);
  if (placed && listed) return false;
  const { outcome } = best;
  const from = withSingleConsumers(best.case);
  const both = withExplicitSends(withExplicitReplicas(from, outcome), outcome);
  if (yield* tryCase(both, others)) return true;
  if (!placed && (yield* tryCase(withExplicitReplicas(from, outcome), others))) return true;
  return !listed && (yield* tryCase(withExplicitSends(from, outcome), others));
}

/** Simplifies network faults by dropping peers that add no information. */
function* plainFaults(best: Best): Search {
  const plain = withFaults(best.case, (fault) => {
    if (!("peers" in fault) || fault.peers === null) return fault;
    const own = fault.target.split(", ");
    const others = fault.peers.split(", ").filter((name) => !own.includes(name));
    return others.length === 0 ? fault : ({ ...fault, peers: others.join(", ") } as Fault);
  });
  if (JSON.stringify(plain) === JSON.stringify(best.case)) return false;
  return yield* tryCase(plain);
}

/** Removes the faults that the finding's story does not mention, or else those after the harm. */
function* cutUnmentionedFaults(best: Best): Search {
  const { faults } = best.case.scenario;
  if (faults.length <= READABLE_PLAN) return false;
  const { mentioned, harmAt } = best.outcome.leads();
  const last = Math.max(harmAt, ...mentioned);
  for (const isKept of [(at: Micros) => mentioned.has(at), (at: Micros) => at <= last]) {
    const fewer = withFaults(best.case, (fault) => (isKept(fault.at) ? fault : null));
    if (fewer.origins.length < faults.length && (yield* tryCase(fewer))) return true;
  }
  return false;
}

function* cutFaults(best: Best, others: number): Search {
  const origin = best.case;
  const all = origin.scenario.faults.map((_, i) => i);
  return yield* leaveOut(
    all,
    (kept) => {
      const base = { ...origin, seed: best.case.seed };
      return withFaults(base, (fault, i) => (kept.includes(i) ? fault : null));
    },
    others,
  );
}
