/**
 * Determines a scenario's control plane, and converts it for `--mode`. ZooKeeper servers become the
 * same number of KRaft controllers, and faults are retargeted to match.
 */
import { descriptionInKRaft, inKRaftTerms, messageInKRaft } from "../../faults/kraft-terms.ts";
import {
  CONTROL_PLANES,
  type ControlPlane,
  controlPlaneOf,
} from "../../model/variants/registry.ts";
import type { RandomStreams } from "../../sim/index.ts";
import { type Fields, isFields } from "../fields.ts";
import type { Override } from "../overrides.ts";
import { type Drawn, drawValues } from "../random/draw.ts";
import { ScenarioError } from "../scenario-error.ts";
import { kraftSettings } from "../settings/control-plane.ts";

export const MODES = CONTROL_PLANES;
/** Whether a cluster uses ZooKeeper or KRaft, like `--mode`. */
export type Mode = ControlPlane;

/** Overrides from a settings file that apply only to KRaft. */
const OF_KRAFT: readonly string[] = ["cluster.controllers", "cluster.combined"];

/**
 * Separates the `mode` override from the others. A settings file's mode yields to a release that
 * lacks it. Throws ScenarioError for an unknown mode.
 */
export function modeOf(
  overrides: readonly Override[],
  possible: readonly Mode[] = MODES,
): {
  readonly mode: Mode | null;
  readonly others: readonly Override[];
} {
  const requested = overrides.findLast(({ key }) => key === "mode");
  if (requested === undefined) return { mode: null, others: overrides };
  const named = MODES.find((one) => one === requested.value);
  if (named === undefined) {
    throw new ScenarioError("--mode", null, requested.value, `expected ${MODES.join(" or ")}`);
  }
  const mode =
    requested.from === undefined || possible.includes(named) ? named : (possible[0] as Mode);
  // Ignore what a settings file says about the other control plane.
  const strange = mode === "zookeeper" ? OF_KRAFT : ["cluster.zookeeper"];
  const others = overrides.filter(({ key, from }) => {
    const isStrange = from !== undefined && strange.includes(key);
    return key !== "mode" && !isStrange;
  });
  return { mode, others };
}

/**
 * Converts the scenario to the mode from `--mode`, or else from the file. If the file randomizes
 * the mode, a variant selects the control plane that it applies to.
 */
export function inItsMode(
  file: Fields,
  requested: Mode | null,
  variant: string | null,
  draw: { readonly streams: RandomStreams; readonly drawn: Drawn[] },
): Fields {
  const { mode: written, ...scenario } = file;
  if (written === undefined) return inMode(file, requested);
  const isDrawn = isFields(written);
  const needed = requested ?? (isDrawn && variant !== null ? controlPlaneOf(variant) : null);
  if (needed !== null) return inMode(scenario, needed);
  const value = drawValues(written, draw.streams, draw.drawn, "mode");
  const mode = MODES.find((one) => one === value);
  // Leave an invalid mode for the schema, which reports it with its line number.
  return mode === undefined ? { ...scenario, mode: value } : inMode(scenario, mode);
}

/** Converts the file as written, before other random choices. If `requested` is null, the file decides. */
function inMode(scenario: Fields, requested: Mode | null): Fields {
  const cluster = isFields(scenario["cluster"]) ? scenario["cluster"] : {};
  const { zookeeper, controllers, zookeeperConfig: _, ...others } = cluster;
  const isKRaft = controllers !== undefined;
  const settings = isFields(cluster["config"]) ? kraftSettings(cluster["config"]) : null;
  const mode = requested ?? (settings === null ? null : "kraft");
  if (mode === null || isKRaft === (mode === "kraft")) return scenario;
  if (mode === "zookeeper") {
    const { voters: __, combined: ___, ...common } = others;
    return { ...scenario, cluster: { ...common, zookeeper: controllers } };
  }
  const faults = Array.isArray(scenario["faults"])
    ? scenario["faults"].map(retargetFault)
    : undefined;
  const description = scenario["description"];
  return {
    ...scenario,
    ...(typeof description === "string" ? { description: descriptionInKRaft(description) } : {}),
    cluster: {
      ...others,
      controllers: settings?.controllers ?? zookeeper ?? 3,
      ...(settings?.combined ? { combined: true } : {}),
    },
    ...(faults === undefined ? {} : { faults }),
  };
}

/** Defaults `zookeeper` to 0 when the cluster has KRaft controllers. */
export function withoutZooKeeper(scenario: unknown): unknown {
  if (!isFields(scenario) || !isFields(scenario["cluster"])) return scenario;
  const { cluster } = scenario;
  if (cluster["controllers"] === undefined || cluster["zookeeper"] !== undefined) return scenario;
  return { ...scenario, cluster: { ...cluster, zookeeper: 0 } };
}

/** Translates a fault, as a file has it, to KRaft's terms. */
export function retargetFault(fault: unknown): unknown {
  if (!isFields(fault)) return fault;
  const converted = Object.entries(fault).map(([field, value]) => {
    if (typeof value !== "string") return [field, value];
    return [field, field === "type" ? messageInKRaft(value) : inKRaftTerms(value)];
  });
  return Object.fromEntries(converted);
}
