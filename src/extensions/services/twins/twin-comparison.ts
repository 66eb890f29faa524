/**
 * Compares what a trial's applications left behind with a twin that gets the same inputs and no faults.
 * Nothing of the twin is stored. It runs the present code, so a failure file also judges a fix.
 */

import type { Finding } from "../../../checks/finding.ts";
import type { HttpExchange } from "../../../trial/applications/records.ts";
import { distinctBy } from "../../../util/group-by.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { Input } from "../../../workloads/input-script.ts";
import {
  type Difference,
  differencesOf,
  formatDifference,
  isAllowedRepeat,
  isSequence,
  labelOf,
} from "../host/comparison/differences.ts";
import {
  COUNT,
  type EndState,
  endStateOf,
  inputsIn,
  SHARED,
} from "../host/comparison/end-state.ts";
import { NO_EFFECTS } from "../host/effects/gaps.ts";
import type { Item } from "../host/effects/items.ts";
import type { RunTwin, ServiceRun, TwinChanges } from "./service-run.ts";
import { controlsOf, redelivery, whyUnrepeatable } from "./twin-loads.ts";

export const STATE_DIFFERS = "state-differs";
const DESCRIPTION = "The same inputs leave the same rows, records and calls as without faults";

export interface Compared {
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
  /** Why nothing was compared, or null. */
  readonly skipped: string | null;
  /** Why the trial cannot pass without the comparison. */
  readonly doubt?: string | null;
}

/** Its message is the reason. */
class NotComparable extends Error {}

/** True if the trial has held, or lacks only the evidence that the comparison gives. */
export function hasHeldSoFar({ result, applications }: ServiceRun): boolean {
  return result.verdict === "held" || (applications.needsComparison && result.why === NO_EFFECTS);
}

/** `known` is a twin that has run already. It is used if it had the same inputs. */
export function compareWithTwin(
  trial: ServiceRun,
  runTwin: RunTwin,
  known: ServiceRun | null,
): Compared {
  const compared = tryComparison(trial, runTwin, known);
  if (!trial.applications.needsComparison || compared.skipped === null) return compared;
  return {
    ...compared,
    doubt: `${NO_EFFECTS}, and nothing was compared, because ${compared.skipped}`,
  };
}

function tryComparison(trial: ServiceRun, runTwin: RunTwin, known: ServiceRun | null): Compared {
  const { plan } = trial.result;
  const nothing = { findings: [], notes: [] };
  if (!hasHeldSoFar(trial)) return { ...nothing, skipped: "the trial had failed already" };
  if (plan.faults.length === 0) return { ...nothing, skipped: "the trial had no faults" };
  try {
    return new Comparison(trial, runTwin).run(known);
  } catch (error) {
    if (!(error instanceof NotComparable)) throw error;
    const note = `Not covered: the comparison with a run without faults, because ${error.message}`;
    return { findings: [], notes: [note], skipped: error.message, doubt: whyNeeded(trial) };
  }
}

/** A consumer's table that no input is followed to, such as one of totals, has no other check. */
function whyNeeded({ applications, result: { scenario } }: ServiceRun): string | null {
  const obstacle = whyUnrepeatable(scenario);
  if (obstacle === null || scenario.effects === "learn") return null;
  const { ignore = [] } = scenario.compare || {};
  const bare = (table: string): string => table.replace(/.*[ .]/, "").toLowerCase();
  const followed = (scenario.effects?.flows ?? [])
    .flatMap(({ causes }) => Object.keys(causes))
    .filter((place) => place.startsWith("table "));
  const covered = new Set([...followed, ...ignore].map(bare));
  const [consumers, unchecked] = [new Set<string>(), new Set<string>()];
  for (const { kind, instance, tables = [] } of applications.steps.taken) {
    if (kind === "fetch") consumers.add(instance);
    if (!consumers.has(instance)) continue;
    for (const table of tables) if (!covered.has(bare(table))) unchecked.add(table);
  }
  if (unchecked.size === 0 || scenario.checks.length > 0) return null;
  return (
    `nothing checks the writes to ${[...unchecked].join(", ")}, because ${obstacle}. ` +
    "Use producers with a value instead, write a check, or list the tables in compare.ignore"
  );
}

const keyOf = ({ source, number }: Input): string => `${source} ${number}`;
const sentIn = ({ applications }: ServiceRun): readonly Input[] => applications.script?.sent ?? [];
const itemsIn = ({ applications }: ServiceRun): readonly Item[] =>
  applications.effects?.items ?? [];

/** The exchange of each input that is a request, by the input's key. */
function exchangesIn(run: ServiceRun): Map<string, HttpExchange | undefined> {
  return new Map(
    run.applications.requests.flatMap(({ exchanges }, i) =>
      sentIn(run)
        .filter(({ source }) => source === `http${i + 1}`)
        .map((input, j) => [keyOf(input), exchanges[j]] as const),
    ),
  );
}

function whyUnsettled({
  applications: { effects, activities },
  result,
}: ServiceRun): string | null {
  if (effects === null) return result.why ?? "a run ended early";
  if (!effects.wasQuiet) return "the applications never became idle";
  if (result.outcome.lost > 0) return "Kafka lost records";
  const late = activities.find(({ kafka }) =>
    [...kafka.positions.values()].some(({ first }) => first > 0),
  );
  return late === undefined ? null : `${late.name} started to read after the first records`;
}

class Comparison {
  readonly #trial: ServiceRun;
  readonly #runTwin: RunTwin;
  /** The inputs that may have reached an application. */
  readonly #inputs: readonly Input[];
  readonly #notes: string[] = [];
  readonly #controls = new Map<number, EndState>();
  readonly #mask = (text: string): string => this.#trial.applications.effects?.mask(text) ?? "";

  constructor(trial: ServiceRun, runTwin: RunTwin) {
    this.#trial = trial;
    this.#runTwin = runTwin;
    const obstacle = whyUnrepeatable(trial.result.scenario) ?? whyUnsettled(trial);
    if (obstacle !== null) throw new NotComparable(obstacle);
    const exchanges = exchangesIn(trial);
    const records = itemsIn(trial).filter(({ kind }) => kind === "record");
    this.#inputs = sentIn(trial).filter((input) => {
      const exchange = exchanges.get(keyOf(input));
      if (exchange !== undefined) return trial.applications.wasDelivered(exchange);
      return input.ids.length === 0 || records.some((item) => inputsIn(item, [input]).length > 0);
    });
  }

  run(known: ServiceRun | null): Compared {
    const { result } = this.#trial;
    const inputs = this.#inputs;
    const isSame = known !== null && `${sentIn(known).map(keyOf)}` === `${inputs.map(keyOf)}`;
    const twin = isSame && whyUnsettled(known) === null ? known : this.#twin(inputs);
    const [actual, expected] = [this.#stateOf(this.#trial), this.#stateOf(twin)];
    const all = differencesOf(actual, expected);
    for (const repeat of all.filter(isAllowedRepeat)) {
      if (repeat.path === COUNT && result.followed?.repeated === undefined)
        this.#notes.push(`${repeat.place} got repeats, which at-least-once delivery allows`);
    }
    this.#noteUnreadKeys();
    const { ignore = [] } = result.scenario.compare || {};
    const isIgnored = (difference: Difference): boolean =>
      ignore.some((name) => `${this.#mask(labelOf(difference))}.`.startsWith(`${name}.`));
    let left = all.filter((difference) => !isAllowedRepeat(difference));
    left = this.#leaveOut(left, "compare.ignore names them", isIgnored);
    left = this.#allowForCaches(left);
    left = this.#leaveOut(left, "only faults give them a value", ({ name }) => !expected.has(name));
    left = this.#allowForUnknown(left, twin, actual);
    left = this.#leaveOut(left, "a sequence numbers them", ({ name }) =>
      isSequence(name, actual, expected),
    );
    left = this.#allowForVariation(left, expected);
    if (left.length === 0 && this.#trial.applications.needsComparison)
      this.#requireSensitivity(
        expected,
        (field) => isIgnored(field) || all.some(({ name }) => name === field.name),
      );
    const isCrash = result.plan.faults.length === 1 && result.plan.faults[0]?.kind === "kill";
    const findings = distinctBy(left, ({ place }) => place).map(
      (difference): Finding => ({
        check: STATE_DIFFERS,
        at: result.virtualMicros,
        description: this.#guaranteeOf(difference),
        detail: this.#mask(difference.name),
        observed: formatDifference(difference, isCrash ? "the crash" : "the faults", this.#mask),
      }),
    );
    return { findings, notes: [...new Set(this.#notes)], skipped: null };
  }

  /** Equal states are evidence only if a field that was compared changes when an input is lost. */
  #requireSensitivity(expected: EndState, isLeftOut: (field: Difference) => boolean): void {
    const fewer = this.#inputs.toSpliced(this.#inputs.length >> 1, 1);
    const changed = differencesOf(this.#stateOf(this.#twin(fewer)), expected).filter(
      (field) => (field.kind === "row" || field.kind === "value") && !isLeftOut(field),
    );
    const labels = this.#allowForVariation(changed, expected).map((field) =>
      this.#mask(labelOf(field)),
    );
    if (labels.length === 0) throw new NotComparable("no stored field would show a lost input");
    this.#notes.unshift(
      `No input could be followed by its ID, so the result rests on comparing ${[...new Set(labels)].join(", ")} with a run without faults`,
    );
  }

  /** No experiment tells a count of attempts from a total that was raised twice, so the user has to. */
  #guaranteeOf(difference: Difference): string {
    const { path, actual, expected } = difference;
    const isRaised = path !== COUNT && Number(actual[0]) > Number(expected[0]);
    if (!isRaised) return DESCRIPTION;
    const label = JSON.stringify(this.#mask(labelOf(difference)));
    return `${DESCRIPTION}. If this field only counts attempts, add compare: { ignore: [${label}] }`;
  }

  #twin(
    inputs: readonly Input[],
    changes: TwinChanges = redelivery(this.#trial.result, inputs),
  ): ServiceRun {
    const twin = this.#runTwin(changes);
    const obstacle = whyUnsettled(twin);
    if (obstacle !== null) throw new NotComparable(`in that run, ${obstacle}`);
    if (sentIn(twin).length === inputs.length) return twin;
    throw new NotComparable("that run could not deliver the same inputs");
  }

  #stateOf(run: ServiceRun): EndState {
    const instances = run.applications.nodes.map(({ name }) => name);
    const keys = typeof this.#trial.applications.keys === "string" ? [] : run.applications.keys;
    if (typeof keys === "string") throw new NotComparable(`in that run, ${keys}`);
    const values = keys.filter(({ fields }) => fields !== undefined);
    return endStateOf([...itemsIn(run), ...values], sentIn(this.#trial), instances);
  }

  #noteUnreadKeys(): void {
    const { applications, result } = this.#trial;
    const { keys } = applications;
    if (result.scenario.services.every(({ redis }) => redis === undefined)) return;
    if (typeof keys === "string") {
      this.#notes.push(`Not covered: the values in Redis, because ${keys}`);
      return;
    }
    const places = new Set(keys.flatMap(({ place, fields }) => (fields ? [] : place)));
    if (places.size > 0)
      this.#notes.push(
        `Not covered: streams and keys that expire, such as ${[...places].slice(0, 3).join(", ")}`,
      );
  }

  /**
   * A crash may leave a key behind, or leave an entry of a cache unwritten. Without another database
   * to fill it from, Redis is no cache, and a missing key is lost data.
   */
  #allowForCaches(differences: readonly Difference[]): Difference[] {
    const mayBeCache = this.#trial.result.scenario.services.some(
      ({ redis }) => redis === undefined,
    );
    const unpaired = differences.filter(
      ({ kind, path, actual, expected }) =>
        kind === "value" && path === COUNT && (mayBeCache || actual.length > expected.length),
    );
    return this.#leaveOut(
      differences,
      "only one run has the key, as in a cache",
      ({ place, owner }) => unpaired.some((key) => key.place === place && key.owner === owner),
    );
  }

  #leaveOut(
    differences: readonly Difference[],
    reason: string,
    applies: (difference: Difference) => boolean,
  ): Difference[] {
    const omitted = new Set(differences.filter(applies));
    const places = new Set(
      [...omitted].flatMap(({ path, place }) => (path === COUNT ? place : [])),
    );
    const labels = [...omitted].map(({ name, place }) =>
      this.#mask(labelOf({ name: places.has(place) ? place : name })),
    );
    if (labels.length > 0)
      this.#notes.push(
        `Not compared, because ${reason}: ${[...new Set(labels)].sort().join(", ")}`,
      );
    return differences.filter((difference) => !omitted.has(difference));
  }

  /**
   * A request that failed, or an input that was set aside in a dead letter topic, may have taken effect or
   * not. If there is one such input, each field must be as it is with that input or without it.
   */
  #allowForUnknown(differences: Difference[], twin: ServiceRun, actual: EndState): Difference[] {
    const trial = this.#trial;
    const [own, others] = [exchangesIn(trial), exchangesIn(twin)];
    const usual = new Set(itemsIn(twin).map(({ place }) => place));
    const diverted = itemsIn(trial)
      .filter(({ kind, place }) => (kind === "record" || kind === "row") && !usual.has(place))
      .flatMap((item) => inputsIn(item, this.#inputs));
    const unknown = this.#inputs.filter(
      (input) =>
        diverted.includes(input) ||
        own.get(keyOf(input))?.status !== others.get(keyOf(input))?.status,
    );
    const isChained = trial.result.scenario.http?.requests.some(({ name, once }) => name && !once);
    if (isChained && (unknown.length > 0 || this.#inputs.length < sentIn(trial).length))
      throw new NotComparable("a request failed in a sequence of dependent ones");
    const left = differences.filter(({ owner }) => !unknown.some(({ ids }) => ids[0] === owner));
    if (unknown.length === 0 || left.length === 0) return left;
    const without = this.#stateOf(
      this.#twin(this.#inputs.filter((input) => !unknown.includes(input))),
    );
    const remaining = differencesOf(actual, without).filter((other) => !isAllowedRepeat(other));
    return this.#leaveOut(
      left.filter(({ name, owner }) =>
        remaining.some((other) => other.name === name && other.owner === owner),
      ),
      "the outcome of several inputs is unknown",
      ({ owner }) => unknown.length > 1 && owner === SHARED,
    );
  }

  /** The controls run only for as long as a difference is unexplained. */
  #allowForVariation(differences: readonly Difference[], expected: EndState): Difference[] {
    const varying = new Set<string>();
    const varies = ({ name }: Difference): boolean => varying.has(name);
    for (const [i, control] of controlsOf(this.#trial.result, this.#inputs).entries()) {
      if (differences.every(varies)) break;
      const state = getOrCreate(this.#controls, i, () =>
        this.#stateOf(this.#twin(this.#inputs, control)),
      );
      for (const { name } of differencesOf(state, expected)) varying.add(name);
    }
    return this.#leaveOut(differences, "they also vary without faults", varies);
  }
}
