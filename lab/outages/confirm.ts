/**
 * Runs a trial again, and stops it at the start, the middle and the end of each span to test the span's
 * state.
 */
import { brokerConfigOf } from "../../src/cluster/backend.ts";
import { patienceOf } from "../../src/scenario/cluster/patience.ts";
import { type Micros, SECOND } from "../../src/sim/index.ts";
import type { Outage } from "../../src/trial/outcome/outcome.ts";
import { Trial, type TrialOptions } from "../../src/trial/trial.ts";
import { Statements } from "./statements.ts";
import { Witness } from "./witness.ts";

const HAS_FAILED = /which is (down|paused|cut off)/;

/**
 * A working cluster removes a failed follower from the ISR. If the leader waits for longer than that takes,
 * something else prevents the recovery, and the span should name it.
 */
export function overlookedObstacles(
  { scenario }: TrialOptions,
  outages: readonly Outage[],
): string[] {
  const { shrink, removal } = patienceOf(scenario.scenario, [brokerConfigOf(scenario.scenario)]);
  return outages
    .flatMap(({ spans }) => spans)
    .filter(({ state, description }) => state === "replication" && HAS_FAILED.test(description))
    .filter(({ from, to }) => to - from > Math.max(shrink, removal) + SECOND)
    .map(({ from, to, description }) => `too long for a repair (${from} to ${to}): ${description}`);
}

/** Returns the long spans that repeat a cause without a state, and a reader's that skip the link to a producer. */
export function opaqueSpans(outages: readonly Outage[]): string[] {
  return outages.flatMap(({ of, spans }) =>
    spans
      .filter(
        ({ state, from, to, description }) =>
          (state === "indirect" && to - from > 5 * SECOND) ||
          (of === "reads" &&
            state !== "indirect" &&
            /\bp\d\b/.test(description) &&
            !/^\S+ waits for p\d to write; /.test(description)),
      )
      .map(({ from, to, description }) => `opaque (${from} to ${to}): ${description}`),
  );
}

/** Returns the statements that were false, and the outages that their spans do not cover exactly. */
export function spanProblems(options: TrialOptions, outages: readonly Outage[]): string[] {
  const problems = outages.flatMap(({ from, to, spans }) => {
    const [starts, ends] = [spans.map((span) => span.from), spans.map((span) => span.to)];
    return [...starts, to].join() === [from, ...ends].join()
      ? []
      : `the spans do not add up to ${from} to ${to}`;
  });
  const probes = outages
    .flatMap(({ spans }) => spans)
    // An indirect state repeats a cause, which the twins test.
    .filter(({ state }) => state !== "unknown" && state !== "indirect")
    .flatMap((span) =>
      [span.from, Math.floor((span.from + span.to - 1) / 2), span.to - 1].map((at: Micros) => ({
        at,
        span,
      })),
    )
    .sort((a, b) => a.at - b.at);
  if (probes.length === 0) return problems;
  const trial = new Trial(options);
  const witness = new Witness(trial);
  let taken = 0;
  for (const { at, span } of probes) {
    const { from, to, partition, description } = span;
    // This is the first event of the next microsecond, so it sees what happened up to `at`.
    trial.world.at(at + 1, () => {
      taken++;
      if (!new Statements(witness, partition).areTrue(description))
        problems.push(`false at ${at} (${from} to ${to}, ${partition}): ${description}`);
    });
  }
  const timesOf = (all: readonly Outage[]): string => all.map(({ from, to }) => [from, to]).join();
  if (timesOf(trial.run().outcome.outages) !== timesOf(outages) || taken < probes.length)
    problems.unshift("the second run was another trial");
  trial.world.close();
  return [
    ...problems,
    ...[...witness.dueExpiries].map((member) => `no session of ${member} expired`),
  ];
}
