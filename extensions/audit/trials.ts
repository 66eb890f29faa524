/** Runs incidents against a system. A scenario that several configurations share runs only once per seed. */

import { stringify } from "yaml";
import { Campaign } from "../../src/campaign/campaign.ts";
import type { SeedRange } from "../../src/campaign/planning/seeds.ts";
import { type Alternative, namedRunner, SweepSchedule } from "../../src/campaign/sweep.ts";
import type { BatchRunner, TrialSummary } from "../../src/campaign/workers/task.ts";
import { SECOND } from "../../src/sim/index.ts";
import { distinctBy } from "../../src/util/group-by.ts";
import { getOrCreate } from "../../src/util/maps.ts";
import { missingRole } from "./active-controller.ts";
import { type Impact, impactOf, needsProlonging, type Run } from "./impact.ts";
import { type Attack, attacksOf, type Incident } from "./incidents.ts";
import type { System } from "./system.ts";
import { FIRST_FAULT, type Timing } from "./timing.ts";

export interface TrialOptions {
  readonly incidents: readonly Incident[];
  readonly runner: BatchRunner;
  readonly onTrial: (trial: TrialSummary) => void;
  readonly now: () => number;
}

/** The impact of each incident that can happen to a system. */
export type Impacts = ReadonlyMap<Incident, Impact>;

/** The part of the incidents to run. By default, all of them run. */
export interface Selection {
  /** Chooses among an incident's attacks. An incident without any is left out. */
  attacks?(incident: Incident, attacks: readonly Attack[]): readonly Attack[];
  /** False if a leader need not be hit both as the active controller and as another broker. */
  readonly bothRoles?: boolean;
}

/** Returns an attack as a scenario file. */
export function scenarioText({ description, target, fields }: Attack): string {
  const withoutEmptyMaps = (_key: unknown, value: unknown): unknown =>
    JSON.stringify(value) === "{}" ? undefined : value;
  const whole = { name: "", description: `${description} The target is ${target}.`, ...fields };
  return stringify(whole, withoutEmptyMaps, { aliasDuplicateObjects: false, lineWidth: 0 });
}

export class Trials {
  readonly #options: TrialOptions;
  /** Is the same for all configurations, so that their results can be compared. */
  readonly #timing: Timing;
  readonly #results = new Map<string, TrialSummary>();
  readonly #attacks = new Map<System, ReadonlyMap<Incident, readonly Attack[]>>();

  constructor(options: TrialOptions, timing: Timing) {
    this.#options = options;
    this.#timing = timing;
  }

  get incidents(): readonly Incident[] {
    return this.#options.incidents;
  }

  async impactsOn(system: System, range: SeedRange, selection: Selection = {}): Promise<Impacts> {
    const planned = [...this.#attacksOn(system)]
      .map(([incident, attacks]) => ({
        incident,
        attacks: selection.attacks?.(incident, attacks) ?? attacks,
      }))
      .filter(({ attacks }) => attacks.length > 0);
    const seeds = Array.from({ length: range.to - range.from + 1 }, (_, i) => range.from + i);
    const all = await this.#runsOf(
      planned.flatMap(({ attacks }) => attacks),
      seeds,
    );
    const parts = planned.map(({ incident, attacks }) => {
      const runs = all.filter(({ attack }) => attacks.includes(attack));
      const missing = selection.bothRoles === false ? undefined : missingRole(runs);
      return { incident, runs, missing };
    });
    for (const seed of seeds) {
      const due = parts.flatMap(({ missing }) => (missing?.seed === seed ? missing.attack : []));
      for (const run of await this.#runsOf(due, [seed]))
        parts.find(({ missing }) => missing?.attack === run.attack)?.runs.push(run);
    }
    return new Map(parts.map(({ incident, runs }) => [incident, impactOf(runs)]));
  }

  async #runsOf(attacks: readonly Attack[], seeds: readonly number[]): Promise<Run[]> {
    for (const seed of seeds) await this.#run(attacks, seed);
    const runsOf = (attack: Attack): Run[] =>
      seeds.map((seed) => ({
        attack,
        trial: this.#results.get(keyOf(attack, seed)) as TrialSummary,
      }));
    // Only the seed with the longest outage is run again with longer faults.
    const seedToProlong = (attack: Attack): number | undefined => {
      const lengths = runsOf(attack).map((run) =>
        needsProlonging(run) ? (run.trial.outcome?.longestOutage ?? 0) : 0,
      );
      return lengths.some(Boolean) ? seeds[lengths.indexOf(Math.max(...lengths))] : undefined;
    };
    for (const seed of seeds) {
      const doubtful = attacks.filter((one) => seedToProlong(one) === seed);
      await this.#run(
        doubtful.flatMap(({ prolonged }) => prolonged ?? []),
        seed,
      );
    }
    const withProlonged = (attack: Attack): Run[] => {
      const [seed, { prolonged }] = [seedToProlong(attack), attack];
      return runsOf(attack).map((run, i) =>
        seed !== undefined && seeds[i] === seed && prolonged !== undefined
          ? { ...run, prolonged: this.#results.get(keyOf(prolonged, seed)) }
          : run,
      );
    };
    return attacks.flatMap(withProlonged);
  }

  #attacksOn(system: System): ReadonlyMap<Incident, readonly Attack[]> {
    return getOrCreate(
      this.#attacks,
      system,
      () =>
        new Map(
          this.#options.incidents.map((incident) => [
            incident,
            attacksOf(incident, system, this.#timing),
          ]),
        ),
    );
  }

  async #run(attacks: readonly Attack[], seed: number): Promise<void> {
    const { runner, onTrial, now } = this.#options;
    const fresh = distinctBy(attacks, (one) => keyOf(one, seed)).filter(
      (one) => !this.#results.has(keyOf(one, seed)),
    );
    if (fresh.length === 0) return;
    const alternatives = fresh.map((attack, i): Alternative => {
      const [name, file] = [`${i}`, "the audited system"];
      const source = { argument: file, file, text: scenarioText(attack), isShipped: true };
      return {
        name,
        scenario: name,
        source,
        settings: [],
        overrides: [],
        weight: 1,
        knownSeeds: [],
      };
    });
    const named = namedRunner(runner, alternatives);
    await new Campaign({
      scenarios: alternatives,
      schedule: new SweepSchedule(alternatives, { from: seed, to: seed }, null),
      runner: {
        ...named,
        run: (batch) => named.run({ ...batch, controllerAfter: FIRST_FAULT * SECOND }),
      },
      budgetMs: null,
      bail: null,
      onTrial: (trial) => {
        this.#results.set(keyOf(fresh[Number(trial.scenario)] as Attack, seed), trial);
        onTrial(trial);
      },
      now,
    }).run();
  }
}

function keyOf({ fields }: Attack, seed: number): string {
  return `${seed} ${JSON.stringify(fields)}`;
}
