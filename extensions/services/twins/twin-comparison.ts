/**
 * Asks whether a run without faults produces the state that a trial's applications left behind.
 * Nothing of the twin is stored. It runs the present code, so a failure file also judges a fix.
 */

import type { Finding } from "../../../src/checks/finding.ts";
import { effectsOf } from "../../../src/faults/plan.ts";
import { onlyKills } from "../../../src/observe/declared-effects.ts";
import { type Requirement, untested } from "../../../src/scenario/requirement.ts";
import { distinctBy, groupBy } from "../../../src/util/group-by.ts";
import { getOrCreate } from "../../../src/util/maps.ts";
import type { Input } from "../../../src/workloads/input-script.ts";
import {
  type Difference,
  differsAtAnyPace,
  differsFromAll,
  formatDifference,
  isMessage,
  isRepeat,
  isSameIn,
  mayBeRegrouped,
} from "../host/comparison/differences.ts";
import {
  COUNT,
  type Entry,
  endStateOf,
  latestEntries,
  SHARED,
} from "../host/comparison/end-state.ts";
import { NO_EFFECTS } from "../host/effects/gaps.ts";
import { succeeded } from "../host/neighbors/earlier-responses.ts";
import { bareTable } from "../host/neighbors/statements.ts";
import { TrialAllowances } from "./allowances.ts";
import { differingHeaders } from "./headers.ts";
import { InputOrder } from "./input-order.ts";
import {
  deliveredIn,
  exchangesIn,
  hasChainedRequests,
  keyOf,
  keyOfOrder,
  sentIn,
} from "./run-inputs.ts";
import { secondEffectsIn } from "./second-effects.ts";
import { isStrict, type RunTwin, type ServiceRun } from "./service-run.ts";
import { isHarmless, type Suspicion } from "./suspicion.ts";
import { whyUnrepeatable } from "./twin-loads.ts";
import { type Attempt, NotComparable, Witnesses, whyUnsettled } from "./witnesses.ts";

export const STATE_DIFFERS = "state-differs";
const DESCRIPTION = "The same inputs leave the same rows, records and calls as without faults";
const EXACTLY_ONCE = "A service that writes in Kafka transactions commits each output once";
/** With more inputs of unknown outcome, only the likely combinations are tried. */
const MOST_UNKNOWN = 2;
const MOST_ATTEMPTS = 12;
const BROKEN_CHAIN = "a request failed in a sequence of dependent ones";

export interface Compared {
  readonly findings: readonly Finding[];
  readonly limits: readonly string[];
  readonly requirements?: readonly Requirement[];
  /** Why nothing was compared, or null. */
  readonly skipped: string | null;
  /** Why the trial cannot pass without the comparison. */
  readonly doubt?: string | null;
}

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
  const nothing = { findings: [], limits: [] };
  if (!hasHeldSoFar(trial)) return { ...nothing, skipped: "the trial had failed already" };
  if (plan.faults.length === 0) return { ...nothing, skipped: "the trial had no faults" };
  try {
    return new Comparison(trial, runTwin, known).run();
  } catch (error) {
    if (!(error instanceof NotComparable)) throw error;
    const reason = `the comparison with a run without faults, because ${error.message}`;
    const missed = untested(
      { kind: "check", name: "compare" },
      {
        reason: `the trial lacks ${reason}`,
        remedy: "Run other seeds, or set compare: false",
        isOnceEnough: true,
      },
    );
    // If the load cannot be repeated, the scenario's other checks are all that it can ask for.
    const isPossible = whyUnrepeatable(trial.result.scenario) === null;
    return {
      findings: [],
      limits: [`Not covered: ${reason}`],
      requirements: isPossible ? [missed] : [],
      skipped: error.message,
      doubt: whyNeeded(trial, error.message),
    };
  }
}

/** A consumer's table that no input is followed to, such as one of totals, has no other check. */
function whyNeeded(trial: ServiceRun, obstacle: string): string | null {
  const { applications, result } = trial;
  const { scenario } = result;
  const isRepeatable = whyUnrepeatable(scenario) === null;
  // These obstacles come from the faults of one trial, and other trials do compare the table.
  const isIncidental = result.outcome.lost > 0 || obstacle === BROKEN_CHAIN;
  if ((isRepeatable && isIncidental) || scenario.effects === "learn") return null;
  const { ignore = [] } = scenario.compare || {};
  const followed = (scenario.effects?.flows ?? [])
    .flatMap(({ causes }) => Object.keys(causes))
    .filter((place) => place.startsWith("table "));
  const covered = new Set([...followed, ...ignore].map(bareTable));
  const [consumers, unchecked] = [new Set<string>(), new Set<string>()];
  for (const { kind, instance, tables = [] } of applications.steps.taken) {
    if (kind === "fetch") consumers.add(instance);
    if (!consumers.has(instance)) continue;
    for (const table of tables) if (!covered.has(bareTable(table))) unchecked.add(table);
  }
  if (unchecked.size === 0 || scenario.checks.length > 0) return null;
  return (
    `nothing checks the writes to ${[...unchecked].join(", ")}, because ${obstacle}. ` +
    `${isRepeatable ? "Write" : "Use producers with a value instead, write"} a check, or list the tables in compare.ignore`
  );
}

/** The places in Redis whose values are not compared, which are streams and keys that expire. */
function expiringPlaces({ applications: { keys } }: ServiceRun): string[] {
  if (typeof keys === "string") return [];
  return [...new Set(keys.flatMap(({ place, fields }) => (fields ? [] : place)))];
}

function unreadKeys(run: ServiceRun): string[] {
  const { keys } = run.applications;
  if (run.result.scenario.services.every(({ redis }) => redis === undefined)) return [];
  if (typeof keys === "string") return [`Not covered: the values in Redis, because ${keys}`];
  const places = expiringPlaces(run);
  return places.length === 0
    ? []
    : [`Not covered: streams and keys that expire: ${places.join(", ")}`];
}

/** Includes the misplaced values, which any other difference keeps out of `unexplained`. */
function mismatchesOf(attempt: Attempt): Difference[] {
  return distinctBy(
    [...attempt.unexplained, ...attempt.misplaced()],
    ({ name, owner }) => `${name} ${owner}`,
  );
}

function shareDifference(attempts: readonly Attempt[]): boolean {
  const names = attempts.map((attempt) => new Set(mismatchesOf(attempt).map(({ name }) => name)));
  return attempts
    .flatMap(({ unexplained }) => unexplained)
    .some(({ name }) => names.every((own) => own.has(name)));
}

const ignoring = (label: string): string => `compare: { ignore: [${JSON.stringify(label)}] }`;

class Comparison {
  readonly #trial: ServiceRun;
  readonly #witnesses: Witnesses;
  readonly #allowances: TrialAllowances;
  readonly #inputs: readonly Input[];
  /** The requests that failed and the inputs that were set aside, which may have taken effect or not. */
  readonly #unknown: readonly Input[];
  readonly #actual: readonly Entry[];
  /** By the order of their inputs. */
  readonly #attempts = new Map<string, Attempt>();
  readonly #suspicions = new Map<Attempt, readonly Suspicion[]>();

  /** Throws NotComparable. */
  constructor(trial: ServiceRun, runTwin: RunTwin, known: ServiceRun | null) {
    const obstacle = whyUnrepeatable(trial.result.scenario) ?? whyUnsettled(trial);
    if (obstacle !== null) throw new NotComparable(obstacle);
    this.#trial = trial;
    this.#inputs = deliveredIn(trial);
    const isChained = hasChainedRequests(trial);
    if (isChained && this.#inputs.length < sentIn(trial).length)
      throw new NotComparable(BROKEN_CHAIN);
    this.#witnesses = new Witnesses(trial, runTwin, known);
    this.#witnesses.learnPlaces(this.#inputs);
    this.#actual = this.#witnesses.entriesIn(trial);
    const twin = this.#witnesses.twin(this.#inputs);
    this.#allowances = new TrialAllowances(trial, twin);
    const own = exchangesIn(trial);
    const others = exchangesIn(twin);
    this.#unknown = this.#inputs.filter((input) => {
      const exchange = own.get(keyOf(input));
      const hasFailed =
        exchange !== undefined &&
        !succeeded(exchange) &&
        exchange.status !== others.get(keyOf(input))?.status;
      return hasFailed || this.#allowances.setAside.includes(input);
    });
    if (isChained && this.#unknown.length > 0) throw new NotComparable(BROKEN_CHAIN);
  }

  run(): Compared {
    let found: Attempt | Compared;
    try {
      found = this.#search();
      if (!("findings" in found)) found = this.#reviewed(found);
    } catch (error) {
      if (!(error instanceof NotComparable)) throw error;
      const doubt = `the state differs from that without faults, and a further run could not explain it: ${error.message}`;
      return { findings: [], limits: [], skipped: error.message, doubt };
    }
    if ("findings" in found) return found;
    const evidence = this.#trial.applications.needsComparison ? [this.#sensitivity(found)] : [];
    return { findings: [], limits: [...evidence, ...this.#limitsOf(found)], skipped: null };
  }

  /** Returns the second effects that the noise in a witness may hide. */
  #suspicionsOf(witness: Attempt): readonly Suspicion[] {
    return getOrCreate(this.#suspicions, witness, () =>
      secondEffectsIn({
        trial: this.#trial,
        actual: this.#actual,
        witness,
        witnesses: this.#witnesses,
        wording: {
          label: (name) => this.#allowances.label(name),
          mask: (text) => this.#mask(text),
        },
      }),
    );
  }

  #objectionsTo(witness: Attempt): Suspicion[] {
    return this.#suspicionsOf(witness).filter((suspicion) => !isHarmless(suspicion));
  }

  /** Returns the witness, unless its noise may hide a second effect. */
  #reviewed(witness: Attempt): Attempt | Compared {
    const objections = this.#objectionsTo(witness);
    const [first] = objections;
    if (first === undefined) return witness;
    const limits = this.#limitsOf(witness);
    const findings = objections
      .filter(({ basis }) => basis === "shown" && this.#unknown.length <= MOST_UNKNOWN)
      .map(({ field, text }) => this.#finding(field, DESCRIPTION, text));
    if (findings.length > 0) return { findings, limits, skipped: null };
    const label = this.#allowances.label(first.field.name);
    const advice =
      isMessage(first.field) || first.field.path === COUNT
        ? ""
        : ". If it is a total, an update that adds in the database, such as SET total = total + $1 or INCRBY, would show it";
    const skipped = `${label} may hide a second effect`;
    return { findings, limits, skipped, doubt: first.text + advice };
  }

  /** Returns a witness, or else the result of a trial that has none. */
  #search(): Attempt | Compared {
    const order = new InputOrder(this.#trial);
    const omissions = this.#omissions(order);
    const loadsOf = (orders: readonly (readonly Input[])[]): Input[][] =>
      distinctBy(
        orders.flatMap((inputs) =>
          omissions.map((omitted) => inputs.filter((input) => !omitted.includes(input))),
        ),
        keyOfOrder,
      );
    // The trials of a campaign share the twin with the original order, so it comes first.
    const loads = loadsOf([this.#inputs, ...order.recovered()]);
    const witness = this.#firstWitness(loads.slice(0, MOST_ATTEMPTS));
    if (witness !== undefined) return witness;
    const isExhaustive = this.#unknown.length <= MOST_UNKNOWN && loads.length <= MOST_ATTEMPTS;
    const attempts = [...this.#attempts.values()];
    const closest = attempts.reduce((best, next) =>
      mismatchesOf(next).length < mismatchesOf(best).length ? next : best,
    );
    const isCertain =
      isExhaustive && order.isCertain && attempts.every(({ isInOrder }) => isInOrder);
    // If the steps saw different orders, each may explain a part of the state, and no twin all of it.
    const ofSameInputs = groupBy(attempts, ({ inputs }) => inputs.map(keyOf).sort().join());
    if (isCertain && [...ofSameInputs.values()].every(shareDifference))
      return this.#atOwnPace(closest, closest.unexplained, order);
    const lucky = this.#firstWitness(loadsOf(order.extremes()).slice(0, MOST_ATTEMPTS));
    if (lucky !== undefined) return lucky;
    const fixed = closest.unexplained.filter((field) => this.#differsInAnyOrder(field));
    return this.#atOwnPace(closest, fixed, order);
  }

  /**
   * A fault also delays inputs, which matters if totals are kept by the clock, or if a cache expires.
   * `differences` are those that no order explains.
   */
  #atOwnPace(
    closest: Attempt,
    differences: readonly Difference[],
    order: InputOrder,
  ): Attempt | Compared {
    const witnesses = this.#witnesses;
    const hasCache = expiringPlaces(this.#trial).length > 0;
    const mayDependOnTime =
      hasCache ||
      closest.unexplained.some((field) => mayBeRegrouped(field) && witnesses.hasNoise(field.place));
    const schedules = mayDependOnTime ? order.schedules(closest.inputs) : [];
    const states = [closest.expected];
    for (const schedule of schedules.slice(0, MOST_ATTEMPTS)) {
      const attempt = witnesses.attemptOnSchedule(this.#actual, schedule, this.#allowances);
      if (attempt.unexplained.length === 0) return attempt;
      states.push(attempt.expected);
    }
    const paced = hasCache ? witnesses.statesAtOtherPaces(closest.inputs) : [];
    const actual = endStateOf(this.#actual);
    const fixed = differences.filter((field) =>
      differsAtAnyPace(field, actual, [...states, ...paced]),
    );
    if (fixed.length > 0) return this.#violation(closest, fixed);
    const { unexplained, bookkeeping } = closest;
    const followsCache = (field: Difference): boolean =>
      paced.length > 0 && !isSameIn(paced, field);
    if (!isStrict(this.#trial) && unexplained.every(followsCache)) {
      const misplaced = closest.misplaced();
      if (misplaced.length === 0)
        return { ...closest, unexplained: [], bookkeeping: [...bookkeeping, ...unexplained] };
      const inAnyOrder = misplaced.filter((field) => this.#differsInAnyOrder(field));
      if (inAnyOrder.length > 0) return this.#violation(closest, inAnyOrder);
    }
    if (differences.length > 0)
      return this.#inconclusive(closest, "it depends on when the inputs are processed");
    return this.#inconclusive(
      closest,
      this.#unknown.length > MOST_UNKNOWN
        ? "the outcome of several inputs is unknown"
        : "no single order of the inputs could be recovered",
    );
  }

  #inconclusive(closest: Attempt, reason: string): Compared {
    const doubt = `${this.#format(closest.unexplained[0] as Difference)}, but ${reason}`;
    return { findings: [], limits: this.#limitsOf(closest), skipped: reason, doubt };
  }

  #firstWitness(loads: readonly (readonly Input[])[]): Attempt | undefined {
    const suspect: Attempt[] = [];
    for (const inputs of loads) {
      if (this.#attempts.has(keyOfOrder(inputs))) continue;
      const attempt = this.#witnesses.attempt(this.#actual, inputs, this.#allowances);
      if (attempt.unexplained.length > 0) this.#attempts.set(keyOfOrder(inputs), attempt);
      else if (this.#unknown.length === 0 || this.#objectionsTo(attempt).length === 0)
        return attempt;
      // The noise may hide whether an input of unknown outcome has taken effect.
      else suspect.push(attempt);
    }
    const isOnlyDoubted = (attempt: Attempt): boolean =>
      this.#objectionsTo(attempt).every(({ basis }) => basis === "undecided");
    return suspect.find(isOnlyDoubted) ?? suspect[0];
  }

  /** The sets of inputs that may have had no effect, the likeliest first. */
  #omissions(order: InputOrder): (readonly Input[])[] {
    const unknown = this.#unknown;
    const isStored = ({ ids }: Input): boolean =>
      this.#actual.some(
        ({ owner, kind, place }) =>
          owner === ids[0] && kind !== "record" && this.#allowances.isUsual(place),
      );
    const likely = [
      unknown.filter((input) => !order.hasProgressed(input)),
      unknown.filter((input) => !isStored(input)),
    ];
    const singles = unknown.length > MOST_UNKNOWN ? [] : unknown.map((input) => [input]);
    return distinctBy([...likely, [], unknown, ...singles], keyOfOrder);
  }

  #differsInAnyOrder(difference: Difference): boolean {
    const { name, owner, path } = difference;
    const attempts = [...this.#attempts.values()];
    const hasSameCount = (attempt: Attempt): boolean =>
      mismatchesOf(attempt).some(
        (other) => other.name === name && other.owner === owner && isRepeat(other),
      );
    if (path === COUNT && attempts.every(hasSameCount)) return true;
    const twins = attempts.map(({ twin }) => this.#witnesses.entriesIn(twin));
    return [endStateOf, latestEntries].some((stateOf) =>
      differsFromAll(difference, stateOf(this.#actual), twins.map(stateOf)),
    );
  }

  #violation(attempt: Attempt, differences: readonly Difference[]): Compared {
    // A topic that only faults fill may hold the inputs that were set aside, which would explain the rest.
    const unusual = differences.filter(
      ({ kind, place }) => kind === "record" && !this.#allowances.isUsual(place),
    );
    const findings = distinctBy([...unusual, ...differences], ({ place }) => place).map((field) =>
      this.#finding(field, this.#guaranteeOf(field, attempt), this.#format(field)),
    );
    return { findings, limits: this.#limitsOf(attempt), skipped: null };
  }

  #finding({ name }: Difference, description: string, observed: string): Finding {
    const at = this.#trial.result.virtualMicros;
    return { check: STATE_DIFFERS, at, description, detail: this.#mask(name), observed };
  }

  #mask(text: string): string {
    return this.#trial.applications.effects?.mask(text) ?? "";
  }

  #format(difference: Difference): string {
    const { faults } = this.#trial.result.plan;
    const cause =
      faults.length === 1 && faults.map(effectsOf).every(onlyKills) ? "the crash" : "the faults";
    return formatDifference(difference, cause, (text) => this.#mask(text));
  }

  /** Only what a run without faults lacks may be bookkeeping. A total that has changed never is. */
  #guaranteeOf(difference: Difference, { differences, expected }: Attempt): string {
    if (this.#allowances.isCommittedTwice(difference, differences)) return EXACTLY_ONCE;
    const { name, kind, path, place, owner, actual } = difference;
    // A call that names no input may be a login, which each process makes once.
    const usual = difference.expected.length;
    const isOncePerProcess =
      usual <= this.#trial.applications.nodes.length && usual < this.#inputs.length;
    const mayBeLogin =
      kind === "call" && owner === SHARED && actual.length > usual && isOncePerProcess;
    if (path !== COUNT || (expected.has(place) && !mayBeLogin)) return DESCRIPTION;
    const label = this.#allowances.label(name);
    return `${DESCRIPTION}. Is ${label} only bookkeeping? If so, add ${ignoring(label)}`;
  }

  /** Equal states are evidence only if a compared field changes when an input is lost. */
  #sensitivity(witness: Attempt): string {
    const inputs = this.#inputs;
    // The loss of an input in the middle does not show in a latest value.
    for (const lost of [inputs.length >> 1, inputs.length - 1]) {
      const fewer = this.#witnesses.entriesIn(this.#witnesses.twin(inputs.toSpliced(lost, 1)));
      const labels = this.#witnesses
        .attempt(fewer, inputs, this.#allowances)
        .unexplained.filter(({ kind }) => kind === "row" || kind === "value")
        .filter(({ name }) => !witness.differences.some((other) => other.name === name))
        .map(({ name }) => this.#allowances.label(name));
      if (labels.length > 0)
        return `No input could be followed by its ID, so the result rests on comparing ${[...new Set(labels)].join(", ")} with a run without faults`;
    }
    throw new NotComparable("no stored field would show a lost input");
  }

  #limitsOf(attempt: Attempt): string[] {
    const { twin, differences, noise, unexplained } = attempt;
    // A further call has further headers, which need no line of their own.
    const bookkeeping = attempt.bookkeeping.filter(
      ({ place }) => !unexplained.some(({ name }) => name === place),
    );
    const suspicions = this.#suspicions.get(attempt) ?? [];
    const allowances = this.#allowances;
    const listed = (reason: string, omitted: readonly Difference[]): string[] => {
      const places = new Set(omitted.flatMap(({ path, place }) => (path === COUNT ? place : [])));
      const labels = new Set(
        omitted.map(({ name, place }) => allowances.label(places.has(place) ? place : name)),
      );
      return labels.size === 0
        ? []
        : [`Not compared, because ${reason}: ${[...labels].sort().join(", ")}`];
    };
    const headers = differingHeaders(this.#trial, twin)
      .filter((header) => !differences.some(({ name }) => `${name}.`.startsWith(`${header}.`)))
      .map((name) => allowances.label(name));
    const repeats = differences
      .filter((count) => count.path === COUNT && isRepeat(count))
      .filter((count) => !unexplained.some(({ place }) => place === count.place))
      .map(({ place }) => `${place} got repeats, which at-least-once delivery allows`);
    return [
      ...(this.#trial.result.followed?.repeated === undefined ? new Set(repeats) : []),
      ...unreadKeys(this.#trial),
      ...(headers.length > 0 ? [`Not compared, although they differ: ${headers.join(", ")}`] : []),
      ...listed(
        "compare.ignore names them",
        differences.filter(({ name }) => allowances.isIgnored(name)),
      ),
      ...listed(
        "they belong to inputs that were set aside",
        differences.filter((field) => allowances.isDeferred(field, differences)),
      ),
      ...distinctBy(bookkeeping, ({ name, place }) =>
        bookkeeping.some((count) => count.name === place) ? place : name,
      ).map(
        (field) =>
          `Taken for bookkeeping: ${this.#format(field)}. To fail on that, set compare: { strict: true }`,
      ),
      ...suspicions.filter(isHarmless).map(({ text }) => `Taken for harmless: ${text}`),
      ...listed(
        "they also vary without faults",
        noise.filter(({ name }) => !suspicions.some(({ field }) => field.name === name)),
      ),
    ];
  }
}
