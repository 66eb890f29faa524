/** Finds the control plane that a user has named, as opposed to one that follows from a default. */

import { type Fields, isFields } from "../fields.ts";
import type { Override } from "../overrides.ts";
import { isPick } from "../random/draw.ts";
import type { ScenarioFile } from "../scenario-file.ts";
import { kraftSettings } from "../settings/control-plane.ts";
import { findRelease } from "./kafka-release.ts";
import { MODES, type Mode } from "./mode.ts";
import { faultsNameZooKeeper } from "./zookeeper-faults.ts";

export interface NamedMode {
  readonly mode: Mode;
  /** The settings file or the flag that names it. Absent if the scenario does. */
  readonly from?: string;
}

/** Returns null if nothing names a control plane, or if the seed chooses it. */
export function namedMode(
  { value: file, isShipped = false }: Pick<ScenarioFile, "value" | "isShipped">,
  overrides: readonly Override[],
): NamedMode | null {
  const written = overrides.filter(({ isDefault }) => isDefault !== true);
  const chosen = written.findLast(({ key }) => key === "mode");
  if (chosen !== undefined) return asNamed(chosen.value, chosen.from ?? "--set");
  const sized = written.findLast(
    ({ key, value }) => /^(cluster\.)?(zookeeper|controllers)$/.test(key) && value !== "0",
  );
  if (sized !== undefined)
    return asNamed(sized.key.endsWith("zookeeper") ? "zookeeper" : "kraft", sized.from ?? "--set");
  const named = onlyChoice(file["mode"]) ?? modeOfCluster(file["cluster"]);
  if (named !== null) return asNamed(named);
  const isAimed =
    faultsNameZooKeeper(file["faults"], isShipped) && !lacksZooKeeper(file, overrides);
  return isAimed ? { mode: "zookeeper" } : null;
}

/** True if the requested release, or else the scenario's, turns ZooKeeper's servers into controllers. */
export function lacksZooKeeper({ kafka }: Fields, overrides: readonly Override[]): boolean {
  const requested = overrides.findLast(({ key, isDefault }) => key === "kafka" && !isDefault);
  const release = requested?.value ?? (isFields(kafka) ? kafka["version"] : kafka);
  const name = release === 4 ? "4.0" : String(release);
  return findRelease(name)?.modes.includes("zookeeper") === false;
}

/** A pick whose choices are all the same leaves nothing to the seed. */
function onlyChoice(value: unknown): unknown {
  return isPick(value) && new Set(value.pick).size === 1 ? value.pick[0] : value;
}

function asNamed(value: unknown, from?: string): NamedMode | null {
  const mode = MODES.find((one) => one === value);
  return mode === undefined ? null : { mode, ...(from !== undefined && { from }) };
}

function modeOfCluster(cluster: unknown): Mode | null {
  if (!isFields(cluster)) return null;
  const { controllers, zookeeper, zookeeperConfig, config } = cluster;
  if (controllers !== undefined || (isFields(config) && kraftSettings(config) !== null))
    return "kraft";
  return (zookeeper ?? zookeeperConfig) === undefined ? null : "zookeeper";
}
