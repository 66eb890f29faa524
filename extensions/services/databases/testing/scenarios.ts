/** Runs scenarios whose applications are in this folder. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseSource } from "../../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../../entries/trials.ts";
import type { ServiceKind } from "../../../../src/scenario/applications/services-schema.ts";
import { resolveScenario } from "../../../../src/scenario/scenario.ts";
import { ScenarioError } from "../../../../src/scenario/scenario-error.ts";
import type { TrialResult } from "../../../../src/trial/result.ts";
import type { Trial } from "../../../../src/trial/trial.ts";
import { engineOf } from "../index.ts";

const FOLDER = fileURLToPath(new URL(".", import.meta.url));

export interface ServiceTrial extends TrialResult {
  /** The lines that the applications printed. */
  readonly printed: readonly string[];
  /** The writes that the services reported as committed. */
  readonly committed: readonly string[];
}

/** `fields` are the scenario's fields other than its name and description. */
export function runScenario(fields: object, seed = "1", folder = FOLDER): ServiceTrial {
  const whole = { name: "services", description: "A test.", duration: "3s", topics: [], ...fields };
  const text = JSON.stringify(whole);
  const file = parseSource({ argument: "services", file: join(folder, "services.yaml"), text });
  const [printed, committed]: [string[], string[]] = [[], []];
  const onWorld = ({ world }: Trial) => {
    world.observers.on("ApplicationPrinted", ({ text }) => void printed.push(text));
    world.observers.on("ServiceWritten", (o) => void committed.push(Reflect.get(o, "what")));
  };
  const result = runTrial({ scenario: resolveScenario(file, seed), seed, onWorld });
  return Object.assign(result, { printed, committed });
}

/** Two instances write to a real server under the given faults, and a check looks for lost writes. */
export function writersOf(
  kind: ServiceKind,
  faults: readonly object[],
  service: object = {},
): object {
  return {
    duration: "8s",
    topics: [{ name: "written" }],
    services: [{ [kind]: "latest", engine: "real", ...service }],
    apps: [{ module: "./writer.cjs", count: 2, load: true, env: { STORE: kind } }],
    checks: ["./durable.cjs"],
    faults,
  };
}

/** True if the real server cannot run on this machine. */
export function isMissing(kind: ServiceKind): boolean {
  try {
    engineOf({ [kind]: "latest", engine: "real" });
    return false;
  } catch (error) {
    if (error instanceof ScenarioError) return true;
    throw error;
  }
}
