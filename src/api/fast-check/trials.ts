/** Combines the parts of a trial into one arbitrary. */

import * as fc from "fast-check";
import { scaleOf } from "../../scenario/cluster/timeouts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Micros } from "../../sim/index.ts";
import { layoutOf } from "../../trial/down/layout.ts";
import type { Strike } from "../../trial/variant/bold-moments.ts";
import { DENSE_LOAD, drawDenseSetup } from "./dense-plans.ts";
import type { FaultFields } from "./fault-fields.ts";
import { faultPlans, optionsOfPlans } from "./fault-plans.ts";
import { type GeneratedTrial, loadOf, prepareGenerated, timeoutsOf } from "./generated-scenario.ts";
import { clusters, isEnsemble, settings, withVariations, yieldingTo } from "./generators.ts";
import { writtenValue } from "./implied-settings.ts";
import { longFaultsOf } from "./long-faults.ts";
import { drawLargeBatches, drawStorageSettings, drawStyle, mixedSetupOf } from "./mixed-setup.ts";
import { withReachableOffset } from "./offset-triggers.ts";
import { fitToTopic } from "./operator-actions.ts";
import { checkOptions, isArbitrary } from "./options.ts";
import { hasLongFault, originOf, variations } from "./origins.ts";
import { OWN_PARTS } from "./own-parts.ts";
import { type DenseSetup, LOAD, type LongFault, type Pace } from "./pace.ts";
import { editedValue, Paced, withPace } from "./paced.ts";
import { aimAtWorkload } from "./related-plans.ts";
import type { OwnScenario, ScenarioParts } from "./scenario/own-scenario.ts";
import { keepsScenario, paceOf, scenarioParts } from "./scenario/scenario-parts.ts";
import { drawSite, onFirstPartition } from "./scenario/site.ts";
import { Sublists } from "./shrink-list.ts";
import type { Move } from "./shrink-moves.ts";
import { MAX_SEED, type Node, ShrinkTree } from "./shrink-tree.ts";
import { diceOf, drawSituation, type SituationsTried } from "./situations.ts";
import { withStrike } from "./strikes.ts";
import { survivableLosses } from "./survivable-losses.ts";
import { type Shrinks, shrinksOf } from "./versions.ts";
import { endingAt, workloads } from "./workloads.ts";

/** An arbitrary or a fixed value for each part of a trial. A missing part gets its default generator. */
export type TrialArbitraries = ScenarioParts & {
  readonly [Part in Exclude<keyof GeneratedTrial, "scenario">]?:
    | fc.Arbitrary<GeneratedTrial[Part]>
    | GeneratedTrial[Part];
};

/** One trial in this many gets a fault that outlasts a client's timeout. Such a trial costs more. */
const LONG_FAULT_ODDS = 10;
/** One of this many other trials plays any situation of the library that suits its cluster and clients. */
const SITUATION_ODDS = 5;

type GenerateAt = (pace: Pace) => fc.Value<GeneratedTrial>;

/** How an attempt at shrinking came about. */
export interface Derivation {
  readonly parent: GeneratedTrial;
  readonly move: Move;
}

/** Generates like `fc.record`, but shrinks along a `ShrinkTree`, because every attempt is a whole trial. */
export class Trials extends fc.Arbitrary<GeneratedTrial> {
  /** False if the part `cluster` has its default generator. */
  readonly hasOwnCluster: boolean;
  /** Null unless the cluster and the clients come from a file. */
  readonly own: OwnScenario | null;
  readonly #names: readonly string[];
  readonly #parts: readonly fc.Arbitrary<unknown>[];
  readonly #tree: ShrinkTree;
  readonly #isEnsemble: boolean;
  readonly #derivations = new WeakMap<GeneratedTrial, Derivation>();
  readonly #contexts = new WeakMap<GeneratedTrial, Node>();
  readonly #tried = new WeakMap<GeneratedTrial, SituationsTried>();
  readonly #hasLibrary: boolean;
  readonly #hasVariant: boolean;
  #attempts = 0;

  constructor(
    all: TrialArbitraries,
    { clients, variant }: { readonly clients?: unknown; readonly variant?: unknown } = {},
    own: OwnScenario | null = null,
  ) {
    super();
    this.own = own;
    this.#hasLibrary = clients !== undefined;
    this.#hasVariant = variant != null;
    const isAlone = own ? own.resolve(1).scenario.cluster.brokers === 0 : isEnsemble(all?.cluster);
    const defaults = {
      // They shrink in this order.
      faults: faultPlans(isAlone ? { dense: true } : {}),
      actions: new Paced(({ dense }) => new Sublists(dense?.actions ?? [])),
      cluster: clusters(),
      settings: settings(),
      workload: workloads(isAlone ? { kind: "znodes" } : {}),
      seed: fc.noShrink(fc.noBias(fc.nat(MAX_SEED))),
    };
    const known = [...Object.keys(defaults), ...OWN_PARTS, "scenario", "config"];
    checkOptions("part of a trial", all, known);
    const { scenario: _scenario, config: _config, ...arbitraries } = all;
    const thresholds = new Paced(({ dense }) => new Sublists(dense?.thresholds ?? []));
    const parts = own
      ? { ...defaults, ...scenarioParts(own.name, arbitraries), ...arbitraries }
      : { ...defaults, ...arbitraries, thresholds };
    for (const [name, part] of Object.entries(parts)) {
      if (part != null && typeof part !== "function") continue;
      throw new TypeError(
        `${name}: expected a value or a generator, such as the result of settings()`,
      );
    }
    this.hasOwnCluster = Object.hasOwn(arbitraries, "cluster");
    this.#isEnsemble = isAlone;
    this.#names = Object.keys(parts);
    this.#parts = Object.entries(parts).map(([name, part]) => {
      if (isArbitrary(part)) return part;
      return OWN_PARTS.includes(name) && Array.isArray(part)
        ? new Sublists(part)
        : fc.constant(part);
    });
    const isEditable = (name: string, arbitrary: fc.Arbitrary<unknown>): boolean =>
      name === "faults" || name === "workload"
        ? arbitrary instanceof Paced
        : !Object.hasOwn(arbitraries, name);
    this.#tree = new ShrinkTree(
      this.#parts.map((arbitrary, i) => {
        const name = this.#names[i] as string;
        return { name, arbitrary, isEditable: isEditable(name, arbitrary) };
      }),
    );
  }

  /** Returns undefined unless the trial is an attempt to shrink another one. */
  derivationOf(trial: GeneratedTrial): Derivation | undefined {
    return this.#derivations.get(trial);
  }

  /** From now on, `trial` shrinks as the earlier trial `other` would. */
  shrinkInstead(trial: GeneratedTrial, other: GeneratedTrial): void {
    const context = this.#contexts.get(other);
    if (context !== undefined) this.#contexts.set(trial, context);
  }

  /** Returns the trial with one more fault, or null if its generator of faults might never produce that. */
  struck(trial: GeneratedTrial, strike: Strike, session: Micros): GeneratedTrial | null {
    const index = this.#names.indexOf("faults");
    const options = optionsOfPlans(this.#parts[index] as object);
    const node = this.#contexts.get(trial);
    if (options === undefined || node === undefined) return null;
    const plan = node.values[index] as fc.Value<readonly FaultFields[]>;
    const faults = withStrike(plan.value, options, strike, session);
    if (faults === null) return null;
    return this.#assemble({ ...node, values: node.values.with(index, editedValue(plan, faults)) })
      .value;
  }

  situationsTriedFor(trial: GeneratedTrial): SituationsTried {
    return this.#tried.get(trial) ?? new Map();
  }

  /** The pace depends on the cluster and the clients, so a trial at another pace is generated again. */
  generate(random: fc.Random, bias: number | undefined): fc.Value<GeneratedTrial> {
    if (this.own !== null) return this.#generateFor(this.own, random, bias);
    const sources: fc.Random[] = [];
    const values = this.#parts.map((part) => {
      sources.push(random.clone());
      return part.generate(random, bias);
    });
    const usual = this.#assemble({ values, current: 0 });
    const generateAt: GenerateAt = (pace) => {
      const paced = this.#parts.map((part, i) =>
        part.generate(withPace(sources[i] as fc.Random, pace), bias),
      );
      return this.#assemble({ values: paced, current: 0 });
    };
    return this.#generateFrom(usual, generateAt, scaleOf(timeoutsOf(usual.value.cluster)), random);
  }

  /** The seed comes first, because it makes the file's random choices, such as the number of brokers. */
  #generateFor(
    own: OwnScenario,
    random: fc.Random,
    bias: number | undefined,
  ): fc.Value<GeneratedTrial> {
    const position = this.#names.indexOf("seed");
    const seed = (this.#parts[position] as fc.Arbitrary<string | number>).generate(random, bias);
    const site = drawSite(layoutOf(own.resolve(seed.value).scenario), diceOf(random));
    const usual = paceOf(site);
    const generateWith = (paced: fc.Random): fc.Value<GeneratedTrial> => {
      const values = this.#parts.map((part, i) =>
        i === position ? seed : part.generate(paced, bias),
      );
      return this.#assemble({ values, current: 0 });
    };
    const generateAt: GenerateAt = (pace) => {
      const aimed = pace.offer ? onFirstPartition(site) : site;
      return generateWith(withPace(random, { ...usual, ...pace, load: usual.load, site: aimed }));
    };
    // The style is chosen with the random numbers that follow those of the parts.
    const first = withPace(random, usual);
    return this.#generateFrom(generateWith(first), generateAt, usual.scale, first);
  }

  /** Chooses the style of a trial whose `usual` form has shown which generators it has. */
  #generateFrom(
    usual: fc.Value<GeneratedTrial>,
    generateAt: GenerateAt,
    scale: number,
    random: fc.Random,
  ): fc.Value<GeneratedTrial> {
    if (usual.value.faults.some((fault) => originOf(fault)?.isMixed)) {
      const mixed = this.#generateMixed(generateAt, scale, random);
      if (mixed !== null) return mixed;
    }
    const dense = usual.value.faults.map((fault) => originOf(fault)?.dense).find(Boolean);
    if (dense !== undefined) {
      const pace = { scale, load: scale * DENSE_LOAD, longFault: null };
      const longer = generateAt(pace);
      const load = loadOf(longer.value) ?? pace.load;
      const scenario = scenarioOf({ ...longer.value, faults: [] }, this.own);
      if (scenario === null) return longer;
      return generateAt({
        ...pace,
        load,
        dense: drawDenseSetup(scenario, dense, load, diceOf(random)),
      });
    }
    const generateWith = (longFault: LongFault | null): fc.Value<GeneratedTrial> => {
      const wanted = scale * LOAD + (longFault?.duration ?? 0);
      const pace = { scale, longFault, isEnsemble: this.#isEnsemble };
      const trial = generateAt({ ...pace, load: wanted });
      // If the user chose the duration, the faults have to fit into it.
      const load = loadOf(trial.value) ?? wanted;
      return load === wanted ? trial : generateAt({ ...pace, load });
    };
    // Long faults and situations are about Kafka.
    if (this.#isEnsemble) return generateWith(null);
    if (random.nextInt(1, LONG_FAULT_ODDS) === 1) {
      const long = generateWith(pickLongFault(scenarioOf(usual.value, this.own), random));
      if (hasLongFault(long.value.faults)) return long;
    }
    const paced = scale === 1 ? usual : generateWith(null);
    const scenario =
      random.nextInt(1, SITUATION_ODDS) === 1 ? scenarioOf(paced.value, this.own) : null;
    if (scenario === null) return paced;
    const pace = { scale, load: loadOf(paced.value) ?? scale * LOAD, longFault: null };
    const tried: SituationsTried = new Map();
    const trial =
      drawSituation(scenario, diceOf(random), tried, (offer) => generateAt({ ...pace, offer })) ??
      paced;
    this.#tried.set(trial.value, tried);
    return trial;
  }

  /** Returns null for a run that gets an ordinary plan of related faults. */
  #generateMixed(
    generateAt: GenerateAt,
    scale: number,
    random: fc.Random,
  ): fc.Value<GeneratedTrial> | null {
    const longer = {
      scale,
      load: scale * DENSE_LOAD,
      longFault: null,
      isEnsemble: this.#isEnsemble,
    };
    const { value: first } = generateAt(longer);
    const scenario = scenarioOf({ ...first, faults: [] }, this.own);
    const dice = diceOf(random);
    const style = scenario && drawStyle(scenario, dice);
    if (scenario === null || style === null) return null;
    const load = loadOf(first) ?? longer.load;
    const usual = drawDenseSetup(scenario, style === "races" ? "partition" : style, load, dice);
    const storage = scenario.cluster.brokers === 0 ? [] : drawStorageSettings(style, dice);
    // The records of one producer are the same on every leader, so only two make logs differ.
    const writers = style === "races" && { rates: [5, 10, 10, 20], producers: [1, 2, 2, 2] };
    const batches = this.#hasVariant && style === "races" ? drawLargeBatches(scenario, dice) : null;
    const thresholds = [...usual.thresholds, ...storage, ...(batches?.thresholds ?? [])];
    const dense = { ...usual, ...writers, ...batches, thresholds };
    const pace = { ...longer, load, dense };
    const premises = premisesOf(generateAt(pace).value, this.own) ?? scenario;
    const hasOwnFaults =
      Boolean(first.ownFaults?.length) || first.faults.some((fault) => !originOf(fault)?.isMixed);
    const mixed = mixedSetupOf(style, premises, hasOwnFaults);
    return generateAt({ ...pace, mixed });
  }

  canShrinkWithoutContext(_trial: unknown): _trial is GeneratedTrial {
    return false;
  }

  shrink(trial: GeneratedTrial, context: unknown): Shrinks<GeneratedTrial> {
    const node = this.#contexts.get(trial) ?? (context as Node);
    return shrinksOf(this.#candidates(trial, node));
  }

  *#candidates(parent: GeneratedTrial, node: Node): Generator<fc.Value<GeneratedTrial>> {
    const current = this.#assemble(node).value;
    const load = loadOf(current) ?? 0;
    for (const [move, next] of this.#tree.edgesFrom(node, current)) {
      const candidate = this.#assemble(next);
      const trial = candidate.value;
      const keepsWritten = (loadOf(trial) ?? 0) >= Math.min(load, this.#tree.endOfWritten(next));
      const keepsPremises = move.kind !== "simplify" || this.#names[next.current] === "faults";
      if (!keepsWritten || !(keepsPremises || survivesItsLosses(trial, this.own))) continue;
      if (this.own !== null && !keepsScenario(this.own, current, trial)) continue;
      this.#derivations.set(trial, { parent, move });
      // With `ignoreEqualValues`, fast-check would repeat an earlier result for a trial that looks the same.
      const number = ++this.#attempts;
      describeAs(
        trial,
        () => `attempt ${number}: ${fc.stringify(Object.fromEntries(Object.entries(trial)))}`,
      );
      yield candidate;
    }
  }

  #assemble(context: Node): fc.Value<GeneratedTrial> {
    const entries = this.#names.map((name, i) => [name, context.values[i]?.value]);
    const { thresholds, ...trial }: GeneratedTrial & Pick<DenseSetup, "thresholds"> =
      Object.fromEntries(entries);
    if (!Array.isArray(trial.faults)) throw new TypeError("faults: expected a list");
    const faults = aimAtWorkload(trial.faults, trial.workload).map((fault) =>
      withReachableOffset(fault, trial),
    );
    const isOpen = (name: string): boolean =>
      writtenValue(trial.settings, name) === undefined ||
      variations.get(trial.settings)?.includes(name) === true;
    const varied = withVariations(
      trial.settings,
      thresholds.filter(([name]) => isOpen(name)),
    );
    const settings = yieldingTo(trial.workload, varied, this.#hasLibrary);
    const { end } = context;
    const workload = end === undefined ? trial.workload : endingAt(trial.workload, end);
    // A malformed part is reported when the trial runs.
    const actions = Array.isArray(trial.actions)
      ? fitToTopic(trial.actions, trial.cluster?.partitions)
      : trial.actions;
    const assembled = { ...trial, workload, faults, actions, settings };
    this.#contexts.set(assembled, context);
    return new fc.Value(assembled, context);
  }
}

/** fast-check prints a trial with this method, so that its message can have everything. */
export function describeAs(generated: GeneratedTrial, text: () => string): void {
  Object.defineProperty(generated, fc.toStringMethod, {
    value: () => `\n\n${text()}\n`,
    configurable: true,
  });
}

/** Returns null if the trial is invalid. Running it reports the error, together with the trial. */
function scenarioOf(trial: GeneratedTrial, own: OwnScenario | null): Scenario | null {
  try {
    if (own !== null) return own.trialFor(trial).scenario.scenario;
    return prepareGenerated(trial).scenarioFor(String(trial.seed)).scenario;
  } catch {
    return null;
  }
}

/** The scenario without what a mixed plan adds to it, apart from settings. */
function premisesOf(trial: GeneratedTrial, own: OwnScenario | null): Scenario | null {
  const actions = trial.actions.filter((action) => !originOf(action)?.isBackground);
  return scenarioOf({ ...trial, faults: [], actions }, own);
}

/** False if shrinking has removed a reason why Kafka survives the plan's loss of data. */
function survivesItsLosses(trial: GeneratedTrial, own: OwnScenario | null): boolean {
  const losses = trial.faults.flatMap((fault) => originOf(fault)?.loss ?? []);
  const scenario = losses.length === 0 ? null : premisesOf(trial, own);
  if (scenario === null) return true;
  const survivable = survivableLosses(scenario);
  return losses.every((loss) => survivable.has(loss));
}

/** Returns null if the trial has no clients, or is invalid. */
function pickLongFault(scenario: Scenario | null, random: fc.Random): LongFault | null {
  if (scenario === null) return null;
  const faults = longFaultsOf(scenario);
  return faults[random.nextInt(0, Math.max(0, faults.length - 1))] ?? null;
}
