/**
 * OperationsTakeEffect: the outcome of an operator's request agrees with the metadata that was committed at
 * some moment between the request and the response.
 *
 * A deposed controller responds from stale metadata, so a success counts only if there was none. An error can
 * also come from a stale cache or from another request, so it counts only for a lone request before the
 * first fault.
 */
import type { MetadataOperation } from "../../../observe/operations.ts";
import { type Micros, SECOND, formatTime as time } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { failure } from "../../problem.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { onDisturbance, QuietPeriod } from "../quiet-period.ts";
import { METADATA_KEPT, trackMetadata } from "../steps/partition-states.ts";
import { evaluate } from "../steps/step-rule.ts";
import { explainedBy, NEEDED } from "./operation-outcomes.ts";

export const OPERATIONS = {
  guarantees: {
    OperationsTakeEffect: {
      description:
        "A change of topics, replicas, leaders or voters that succeeds is in the committed metadata. Before the first fault, an error has the reason that it names, and a healthy quorum lets no change of voters time out.",
      source: "[CTL-82], [CTL-90], [QCT-2], [QCT-40], [KRA-28]",
      promisedWhen: `one controller is active throughout the request, and ${METADATA_KEPT}`,
      clauses: [],
    },
  },
  watch: watchOperations,
} satisfies Invariants;

const SUCCESSES: readonly string[] = ["NONE", "ELECTION_NOT_NEEDED"];
const NEVER = Number.POSITIVE_INFINITY;
/** A change of voters takes a few round trips. */
const VOTER_CHANGE = 15 * SECOND;

interface Attempt {
  readonly since: Micros;
  /** By outcome: whether any state so far explains it. */
  readonly explained: Map<string, boolean>;
  isAlone: boolean;
}

function watchOperations(context: CheckContext): void {
  const { observers } = context;
  const { view } = context.kafka;
  const check = context.check("OperationsTakeEffect");
  const isMetadataKept = trackMetadata(context);
  const soleControllerSince = trackSoleController(context);
  const attempts = new Map<object, Attempt>();
  /** The operations of those attempts. A plan may have thousands. */
  const byPartition = new Map<string | null, Set<object>>();
  watchVoterTimeouts(context, () => (isMetadataKept() ? soleControllerSince() : NEVER));
  let isCalm = true;
  onDisturbance(observers, () => {
    isCalm = false;
  });

  function review(operations: Iterable<object>): void {
    for (const operation of operations) {
      const { explained } = attempts.get(operation) as Attempt;
      for (const [outcome, is] of Object.entries(explainedBy(view, operation as MetadataOperation)))
        explained.set(outcome, is || explained.get(outcome) === true);
    }
  }
  const reviewFor = ({ name }: { readonly name: string }): void => {
    review(byPartition.get(name) ?? []);
    review(byPartition.get(null) ?? []);
  };
  view.onAssigned(reviewFor);
  view.onState(reviewFor);
  view.onRegistration(() => review(attempts.keys()));
  observers.on("QuorumVotersChanged", () => review(attempts.keys()));

  observers.onStep("OperationAttempted", ({ operation, description, outcome }, _node, at) => {
    const alike = getOrCreate(
      byPartition,
      partitionOf(operation as MetadataOperation),
      () => new Set(),
    );
    if (outcome === null) {
      attempts.set(operation, { since: at, explained: new Map(), isAlone: true });
      alike.add(operation);
      // Only the oldest attempt can have been alone so far.
      const [oldest] = attempts.values();
      for (const attempt of [oldest, attempts.get(operation)] as Attempt[])
        attempt.isAlone &&= attempts.size === 1;
    }
    review([operation]);
    if (outcome === null) return;
    const { since, explained, isAlone } = attempts.get(operation) as Attempt;
    alike.delete(operation);
    attempts.delete(operation);
    if (!explained.has(outcome) || !isMetadataKept() || soleControllerSince() > since) return;
    if (!SUCCESSES.includes(outcome) && !(isCalm && isAlone)) return;
    check.evaluated++;
    const isNeedless = outcome === "NONE" && isCalm && isAlone && explained.get(NEEDED) === false;
    if (explained.get(outcome) && !isNeedless) return;
    const result = outcome === "NONE" ? "succeeded" : `returned ${outcome}`;
    const observed = `"${description}" ${result}, but the committed metadata has contradicted that since the request at ${time(since)}`;
    check.fail(at, failure(`${operation.kind}:${outcome}`, observed));
  });
}

/** Returns null if the outcome can depend on more than one partition. */
function partitionOf(operation: MetadataOperation): string | null {
  const isOfOne = operation.kind === "reassign" || operation.kind === "cancel-reassignment";
  return isOfOne ? `${operation.of.topic}-${operation.of.partition}` : null;
}

/** The client retries a change of voters until it times out, which a healthy quorum must not let happen. */
function watchVoterTimeouts(
  { observers, effectsOf, kafka, check }: CheckContext,
  ledSince: () => Micros,
): void {
  const { quorum } = kafka.view;
  const quiet = new QuietPeriod(observers);
  let lastStart: Micros = 0;
  // A request can name a disk that is gone, and the quorum's timers go by the wall clock [KRA-8].
  let isExcused = false;
  observers.on("FaultStarted", ({ fault }) => {
    const { disk, clock } = effectsOf(fault);
    isExcused ||= disk?.loses === "everything" || clock !== undefined;
  });
  observers.onStep("OperationAttempted", ({ operation, description, outcome }, _node, at) => {
    if (!operation.kind.endsWith("-voter") || isExcused) return;
    if (outcome === null) lastStart = at;
    const healthyFor = at - Math.max(lastStart, quiet.since, ledSince());
    if (outcome !== "TIMEOUT" || healthyFor < VOTER_CHANGE) return;
    const { leader, voters } = quorum;
    const areAllFollowing = [...voters.values()].every(
      (one) => one.hasRole && one.leader === leader?.id && one.epoch === leader.epoch,
    );
    if (!areAllFollowing || leader?.hasVote !== true) return;
    const problem = `"${description}" timed out, although the quorum had been healthy for ${time(healthyFor)}`;
    evaluate(check("OperationsTakeEffect"), at, failure("timed-out", problem));
  });
}

/** Returns since when exactly one running node has believed that it is the controller. */
function trackSoleController({ observers }: CheckContext): () => Micros {
  const nodes = new Set<number>();
  let since: Micros = 0;
  observers.on("ControllerElected", (_, node, at) => {
    nodes.add(node);
    since = at;
  });
  for (const kind of [
    "ControllerResigned",
    "NodeKilled",
    "NodeExited",
    "NodePoweredOff",
  ] as const) {
    observers.on(kind, (_, node, at) => {
      if (nodes.delete(node)) since = at;
    });
  }
  return () => (nodes.size === 1 ? since : NEVER);
}
