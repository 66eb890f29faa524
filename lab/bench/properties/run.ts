/**
 * Measures how hard the README's generators hit.
 *
 * `npm run bench -- properties MEASUREMENT [--runs N] [--seed 1] [--only CONFIGURATION]`
 *
 * - `losses`: the share of 200 generated runs that lose a record, for each weakened configuration.
 * - `seeds`: for how many of ten fast-check seeds the property fails with real damage in its 50 runs, for
 * each one.
 * - `readme`: runs the property as written, 50 times unless `--runs` says otherwise. Prints its statistics
 *   and CPU time, and exits with 1 if it fails. A run that loses records to a known bug of Kafka is no false
 *   alarm, so it is printed and replaced.
 * - `unsafe`: how many runs it takes to refute each change in `unsafe-changes.ts`, up to 100. The runs that
 *   fast-check replaces count too.
 * - `claims`: how many runs it takes to refute each false claim in `claims.ts`, up to 100.
 * - `shrinking`: how far the property's counterexample shrinks for each of ten planted bugs, and at what cost.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import fc from "fast-check";
import {
  assertChecksHeld,
  clusters,
  faultPlans,
  type GeneratedTrial,
  type SettingChoices,
  settings,
  type TrialPredicate,
  type TrialPropertyOptions,
  TrialStatistics,
  trialProperty,
} from "../../../entries/fast-check.ts";
import type { Cases } from "../explore/cases.ts";
import { FALSE_CLAIMS } from "./claims.ts";
import { UNSAFE_CHANGES } from "./unsafe-changes.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: "string", default: "" },
    runs: { type: "string" },
    seed: { type: "string", default: "1" },
  },
});
const seed = Number(values.seed);
const runsOr = (usual: number): number => Number(values.runs ?? usual);

const README: SettingChoices = { acks: "all", "min.insync.replicas": 2 };
const README_RUNS = 50;
/** A case sets this field for a search, and a property chooses it with the cluster. */
const ENSEMBLE_SIZE = "cluster.zookeeper";
const UNCLEAN: SettingChoices = { ...README, "unclean.leader.election.enable": true };
const WEAKENED: { readonly [name: string]: SettingChoices } = {
  "acks=1": { ...README, acks: 1 },
  "unclean elections": UNCLEAN,
  "retries without idempotence": { ...README, "enable.idempotence": false },
};

/** Bugs that show only under faults. */
const SHRUNK_VARIANTS = [
  "zookeeper-no-truncation",
  "zookeeper-vote-ignores-zxid",
  "zookeeper-commits-missed-while-joining",
  "voter-votes-twice",
  "quorum-ignores-logs",
  "restarted-leader-goes-on",
  "no-truncation",
  "leader-truncates-to-high-watermark",
  "no-duplicate-detection",
  "producer-state-not-rebuilt",
];

const selected = Object.entries(WEAKENED).filter(([name]) => name.includes(values.only));

const guaranteesHold: TrialPredicate = (result) =>
  assertChecksHeld(result, "OffsetImmutability", "OrderPerKey", "NoAcknowledgedWriteLost");

function property(
  choices: SettingChoices,
  predicate: TrialPredicate,
  options: TrialPropertyOptions,
  { kafka, set }: Cases[string] = {},
) {
  const faults = faultPlans({ mixed: true });
  const quorum = set?.[ENSEMBLE_SIZE];
  const cluster = clusters({
    ...(kafka !== undefined && { kafka: String(kafka) }),
    ...(quorum !== undefined && { quorum: Number(quorum) }),
  });
  const parts = { cluster, settings: settings(choices), faults };
  return trialProperty(parts, predicate, options);
}

/** The counterexamples to false claims are intended, so they do not belong in the project's store. */
const cwd = mkdtempSync(join(tmpdir(), "properties-"));

function isRefuted(details: fc.RunDetails<[GeneratedTrial]>): boolean {
  return details.failed && /^VIOLATED/m.test(fc.defaultReportMessage(details) ?? "");
}

class OutOfRuns extends Error {}

function unlessOutOfRuns(search: () => boolean): boolean {
  try {
    return search();
  } catch (error) {
    if (error instanceof OutOfRuns) return false;
    throw error;
  }
}

/** Only a failure of the predicate refutes a claim. Any other failure is printed. */
function runsToRefute(
  build: (predicate: TrialPredicate) => ReturnType<typeof trialProperty>,
  predicate: TrialPredicate,
  parameters: { readonly seed: number; readonly numRuns: number },
): number | null {
  let isFalse = false;
  const watched: TrialPredicate = (result, trial) => {
    isFalse = true;
    isFalse = predicate(result, trial) === false;
    return !isFalse;
  };
  const details = fc.check(build(watched), { ...parameters, endOnFailure: true });
  if (!details.failed) return null;
  if (isFalse && !/not evaluated|TypeError/.test(String(details.errorInstance)))
    return details.numRuns;
  console.log(`Not counted:\n${fc.defaultReportMessage(details)}\n${details.errorInstance}`);
  return null;
}

const MEASUREMENTS: { readonly [name: string]: () => void } = {
  losses() {
    for (const [name, choices] of selected) {
      let losses = 0;
      const counting = property(
        choices,
        ({ outcome }) => void (losses += Math.sign(outcome.lost)),
        { cwd },
      );
      // Each run has its own seed, so that a violation does not end the measurement.
      const runs = Array.from({ length: runsOr(200) }, (_, i) =>
        fc.check(counting, { seed: seed + i, numRuns: 1, unbiased: true, endOnFailure: true }),
      );
      console.log(`${name}: ${losses} of ${runs.length} runs lose a record`);
      for (const run of runs.filter(({ failed }) => failed)) {
        console.log(`  Seed ${run.seed} is not counted as a loss. ${run.errorInstance}`);
      }
    }
  },
  seeds() {
    for (const [name, choices] of selected) {
      const refuting = Array.from({ length: 10 }, (_, i) => {
        let damaged = 0;
        const watched: TrialPredicate = (result, trial) => {
          const { lost, outOfOrder, duplicated } = result.outcome;
          damaged = lost + outOfOrder + duplicated;
          return guaranteesHold(result, trial);
        };
        const parameters = { seed: seed + i, numRuns: runsOr(README_RUNS), endOnFailure: true };
        return isRefuted(fc.check(property(choices, watched, { cwd }), parameters)) && damaged > 0;
      });
      console.log(
        `${name}: refuted with damage for ${refuting.filter(Boolean).length} of 10 seeds`,
      );
    }
  },
  unsafe() {
    const changes = Object.entries(UNSAFE_CHANGES).filter(([name]) => name.includes(values.only));
    const refuted = changes.filter(([name, change]) => {
      const { set: { [ENSEMBLE_SIZE]: _, ...changed } = {}, variant } = change;
      const options = { cwd, ...(variant && { variant }) };
      const limit = runsOr(100);
      let runs = 0;
      const counted = property(
        { ...README, ...changed } as SettingChoices,
        guaranteesHold,
        options,
        change,
      ).beforeEach(() => {
        if (++runs > limit) throw new OutOfRuns();
      });
      const isFound = unlessOutOfRuns(() =>
        isRefuted(fc.check(counted, { seed, numRuns: limit, endOnFailure: true })),
      );
      console.log(`${(isFound ? `run ${runs}` : "not refuted").padEnd(12)} ${name}`);
      return isFound;
    });
    console.log(`${refuted.length} of ${changes.length} refuted`);
  },
  readme() {
    const statistics = new TrialStatistics();
    const holdsBesideKnownBugs: TrialPredicate = (result, trial) => {
      const bug = result.outside.find(({ check }) => check === "NoAcknowledgedWriteLost")?.bug;
      if (bug !== undefined && result.outcome.lost > 0) {
        console.log(`${result.outcome.lost} records lost to the known bug ${bug.name}`);
        fc.pre(false);
      }
      return guaranteesHold(result, trial);
    };
    const readme = property(README, holdsBesideKnownBugs, { statistics }).afterEach(() => {
      if (statistics.runs > 0 && statistics.runs % 250 === 0)
        console.log(`${statistics.runs} held`);
    });
    fc.assert(readme, { seed, numRuns: runsOr(README_RUNS) });
    const { user, system } = process.cpuUsage();
    console.log(`The property held in ${statistics}`);
    console.log(`${((user + system) / 1e6).toFixed(1)} CPU seconds, including startup`);
  },
  shrinking() {
    for (const variant of SHRUNK_VARIANTS.filter((name) => name.includes(values.only))) {
      let trials = 0;
      const counted = property(README, () => true, { cwd, variant }).beforeEach(
        () => void trials++,
      );
      const { counterexample, numRuns } = fc.check(counted, { seed, numRuns: runsOr(40) });
      const shrunk = `${counterexample?.[0].faults.length} faults after ${trials - numRuns} attempts`;
      console.log(
        `${variant}: ${counterexample === null ? "not caught" : `run ${numRuns}, ${shrunk}`}`,
      );
    }
  },
  claims() {
    for (const { claim, parts, predicate } of FALSE_CLAIMS) {
      const parameters = { seed, numRuns: runsOr(100) };
      const runs = runsToRefute((one) => trialProperty(parts, one, { cwd }), predicate, parameters);
      console.log(`${(runs === null ? "not refuted" : `run ${runs}`).padEnd(12)} ${claim}`);
    }
  },
};

try {
  for (const name of positionals.length === 0 ? Object.keys(MEASUREMENTS) : positionals) {
    const measure = MEASUREMENTS[name];
    if (measure === undefined) throw new Error(`expected one of ${Object.keys(MEASUREMENTS)}`);
    measure();
  }
} finally {
  rmSync(cwd, { recursive: true });
}
