/** A user's scenario file as the fixed part of a property's trials. */

import { scenarioText } from "../../../analysis/shrink/regression.ts";
import {
  type PreparedRequest,
  prepare,
  type SeededTrial,
} from "../../../campaign/trial-request.ts";
import { retargetFault } from "../../../scenario/cluster/mode.ts";
import type { ResolvedScenario } from "../../../scenario/scenario.ts";
import { ScenarioError } from "../../../scenario/scenario-error.ts";
import type { ScenarioFile } from "../../../scenario/scenario-file.ts";
import { rejectIgnoredInput } from "../../../scenario/settings/setting-requirements.ts";
import type { WrittenInput } from "../../../scenario/written-input.ts";
import type { TrialResult } from "../../../trial/result.ts";
import { checkParts, type GeneratedTrial, inTimeOrder, yamlOf } from "../generated-scenario.ts";
import { originOf } from "../origins.ts";

/** The parts of `trialProperty` that name files. */
export interface ScenarioParts {
  /**
   * The path of your scenario file. The trials keep its cluster, settings, timeouts, clients and `admin`, so
   * the parts `cluster`, `settings` and `workload` cannot be given. The property's faults replace the file's.
   */
  readonly scenario?: string;
  /** With `scenario`: settings files and folders, as for `--config`. A later one takes precedence. */
  readonly config?: string | readonly string[];
}

/** The property's faults take the place of these fields. */
const FAULT_FIELDS = ["faults", "nemesis", "maintenance"];
/** These describe the result of the file's own faults. */
const RESULT_FIELDS = ["expect", "owed"];
/** These decide the whole trial, and leave no room for generated faults. */
const SCRIPT_FIELDS = ["focus", "overlaps", "steps", "quorumSteps", "rollout"];

type Request = Parameters<typeof prepare>[0];

export class OwnScenario {
  /** The scenario as the user named it. */
  readonly name: string;
  /** The file's fields that the trials leave out. */
  readonly replaced: readonly string[];
  readonly #request: Request;
  readonly #bare: PreparedRequest;
  #latest: { readonly seed: string; readonly resolved: ResolvedScenario } | undefined;

  constructor(request: Request) {
    const { file, trialFor } = prepare(request);
    rejectIgnoredInput([trialFor("1").scenario]);
    const script = SCRIPT_FIELDS.find((name) => (file.value[name] ?? "none") !== "none");
    if (script !== undefined) {
      const message = "decides the trial's faults, so a property cannot generate them. Remove it";
      throw new ScenarioError(file.file, file.lineOf([script]), script, message);
    }
    this.name = request.source.argument;
    this.replaced = [...FAULT_FIELDS, ...RESULT_FIELDS].filter((name) => name in file.value);
    const kept = Object.entries(file.value).filter(([name]) => !this.replaced.includes(name));
    this.#request = request;
    this.#bare = prepare(request, { ...file, value: Object.fromEntries(kept) });
  }

  /** The scenario without faults. The seed makes the file's random choices. */
  resolve(seed: GeneratedTrial["seed"]): ResolvedScenario {
    if (this.#latest?.seed !== String(seed))
      this.#latest = { seed: String(seed), resolved: this.#bare.scenarioFor(String(seed)) };
    return this.#latest.resolved;
  }

  /** The number of the file's own actions, which precede the property's in the trial's scenario. */
  get ownActions(): number {
    const { admin } = this.#bare.file.value;
    return Array.isArray(admin) ? admin.length : 0;
  }

  /** Throws ScenarioError if a fault or an action does not suit the scenario. */
  trialFor(generated: GeneratedTrial): SeededTrial {
    checkParts(generated);
    const { notes, written } = this.resolve(generated.seed);
    const trial = prepare(this.#request, this.#fileOf(generated)).trialFor(String(generated.seed));
    const whole = written && {
      ...written,
      faults: placesOf("faults", generated.faults),
      admin: [...written.admin, ...placesOf("actions", generated.actions)],
    };
    return { ...trial, scenario: { ...trial.scenario, notes: notes ?? [], written: whole } };
  }

  /** What a report shows of a trial: only the parts that the property added to the file. */
  describe(generated: GeneratedTrial): string {
    const { seed, actions } = generated;
    const admin = actions.length > 0 && { admin: inTimeOrder(actions) };
    return yamlOf({ scenario: this.name, seed, faults: this.#faultsOf(generated), ...admin });
  }

  #fileOf(generated: GeneratedTrial): ScenarioFile {
    const { file } = this.#bare;
    const { admin = [] } = file.value;
    const value: { [field: string]: unknown } = {
      ...file.value,
      faults: this.#faultsOf(generated),
    };
    if (generated.actions.length > 0) {
      if (!Array.isArray(admin)) {
        const message = "expected a list, so that the property can add its actions";
        throw new ScenarioError(file.file, file.lineOf(["admin"]), "admin", message);
      }
      value["admin"] = [...admin, ...inTimeOrder(generated.actions)];
    }
    const isAdded = ([field, index]: readonly PropertyKey[]): boolean =>
      field === "faults" || (field === "admin" && Number(index) >= this.ownActions);
    return { ...file, value, lineOf: (path) => (isAdded(path) ? null : file.lineOf(path)) };
  }

  #faultsOf({ seed, faults }: GeneratedTrial): unknown[] {
    const isKRaft = this.resolve(seed).scenario.cluster.controllers !== undefined;
    // A copy has no fields whose value is undefined, like a fault in a file.
    const written: unknown[] = JSON.parse(JSON.stringify(inTimeOrder(faults)));
    return isKRaft ? written.map(retargetFault) : written;
  }
}

/** The load follows what the user wrote in a part, as it does in a file. */
function placesOf(
  part: string,
  entries: readonly { readonly at?: string }[],
): WrittenInput["faults"] {
  return inTimeOrder(entries).map((entry) =>
    originOf(entry) === undefined ? `${part}[${entries.indexOf(entry)}]` : undefined,
  );
}

/** A file that repeats the trial without the settings files. Its load does not wait for a late fault. */
export function wholeScenarioText({ scenario, plan }: TrialResult): string {
  const text = scenarioText(scenario);
  const needsNoDuration = /^duration:/m.test(text) || plan.loadDuration !== undefined;
  return needsNoDuration ? text : `${text}duration: ${scenario.duration}\n`;
}
