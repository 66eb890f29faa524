/** Decides `--fail-on`. An unknown value counts only if it could change the answer. */

import { brokenBy, type FailOn, harmOf } from "../../src/trial/failure/conditions.ts";
import type { Guess } from "../settings-files/system/guess.ts";
import type { Audit } from "./audit.ts";
import { canCause } from "./ensemble-failures.ts";
import { type Impact, provesNothing } from "./impact.ts";
import type { Incident } from "./incidents.ts";
import type { System } from "./system.ts";
import type { Impacts } from "./trials.ts";

export interface Gate {
  /** The conditions that are met under every reading, with the worst trial of each incident. */
  readonly failures: readonly string[];
  /** True if some condition depends on an unknown value. */
  readonly isOpen: boolean;
  /** The unknown values on which those conditions may depend. */
  readonly open: readonly Guess[];
}

/** With `isStrict`, the unread resources that only refer to Kafka count too. */
export function gateOf(
  failOn: readonly FailOn[],
  { system, impacts, ifUnsafe = impacts }: Audit,
  isStrict = false,
): Gate {
  const unbounded = system.guesses.filter(
    ({ readings, onlyRefers }) => !readings && (isStrict || !onlyRefers),
  );
  const affects = ({ onlyIf }: Guess, [incident, { worst }]: [Incident, Impact]): boolean =>
    onlyIf === undefined || canCause(onlyIf, incident, worst.attack, system);
  const relevant = unbounded.filter(
    (guess) => guess.onlyIf === undefined || [...impacts].some((entry) => affects(guess, entry)),
  );
  const bounded = system.guesses.filter(({ readings }) => readings);
  const isUnproven = ifUnsafe !== impacts && [...ifUnsafe.values()].some(boundsNothing);
  const gates = failOn.map((condition): Omit<Gate, "isOpen"> => {
    const failures = unmet(condition, impacts);
    const failsIfUnsafe = unmet(condition, ifUnsafe).length > 0;
    const standing = [...impacts].filter(
      (entry) =>
        !relevant.some(
          (guess) =>
            affects(guess, entry) &&
            mayPrevent(guess, entry[0], system) &&
            mayCause(guess, condition),
        ),
    );
    const certain =
      failsIfUnsafe && !restsOnAssumedTopic(system) ? unmet(condition, new Map(standing)) : [];
    if (failures.length > 0 && certain.length > 0) return { failures: certain, open: [] };
    const bearing = relevant.filter((guess) => mayCause(guess, condition));
    const differs = failsIfUnsafe !== failures.length > 0 || isUnproven;
    const open = [...(differs ? bounded : []), ...bearing];
    // A doubt always rests on some unknown value, such as the list of topics.
    const isUnexplained = open.length === 0 && (differs || failures.length > 0);
    return { failures: [], open: isUnexplained ? system.guesses : open };
  });
  const open = [...new Set(gates.flatMap((gate) => gate.open))];
  return { failures: gates.flatMap(({ failures }) => failures), isOpen: open.length > 0, open };
}

/** A reading under which no write succeeds loses nothing, although a value between the two readings might. */
function boundsNothing({ status, runs }: Impact): boolean {
  return provesNothing(status) || runs.some(({ trial }) => trial.outcome?.acknowledged === 0);
}

function isOfClient({ key }: Guess): boolean {
  return /^(producers|consumers)\[/.test(key ?? "");
}

/**
 * Of a client's settings, only those with two readings decide whether an acknowledged record survives.
 * ZooKeeper's timeouts and snapshot sizes do not.
 */
function mayCause(guess: Guess, condition: FailOn): boolean {
  const isTuning = guess.key?.startsWith("cluster.zookeeperConfig.") ?? false;
  return harmOf(condition) !== "loss" || !(isOfClient(guess) || isTuning) || guess.isUnsafe;
}

function mayPrevent({ key, onlyAdds }: Guess, { aim }: Incident, { deployment }: System): boolean {
  // A log directory that is not known is already taken to be durable.
  if (onlyAdds || key === "topics" || key === "cluster.config.log.dirs") return false;
  // No file changes what a running cluster has reported.
  if (key === null) return !deployment.isLive;
  return aim === "zones" || (key !== "cluster.racks" && key !== "cluster.brokers");
}

/** True if the files have topics, but none is known for certain. */
function restsOnAssumedTopic({ topics, guesses }: System): boolean {
  return (
    topics.every(({ origins }) => origins.length === 0) &&
    guesses.some(({ key }) => key?.startsWith("topics"))
  );
}

function unmet(condition: FailOn, impacts: Impacts): string[] {
  return [...impacts].flatMap(([{ title }, { worst, runs }]) =>
    [worst, ...runs]
      .flatMap(({ trial, attack }) => {
        const broken = brokenBy(condition, trial);
        return broken === null ? [] : `${title}: ${broken} (${attack.target})`;
      })
      .slice(0, 1),
  );
}
