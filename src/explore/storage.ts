/** The steps `stop` and `power-off` keep a server's disk, which ephemeral storage does not. */

import { type SettingNote, warningNote } from "../scenario/settings/read-settings.ts";
import { allowsKind } from "./partition/rules/premise.ts";
import type { ExplorationPlan } from "./plan.ts";

export function unsearchedStorage({ resolved, premise, also }: ExplorationPlan): SettingNote[] {
  const { ephemeral = "none" } = resolved.scenario.cluster;
  const replacesPods = allowsKind(premise, "stop") || also.includes("power-off");
  if (ephemeral === "none" || !replacesPods) return [];
  if (ephemeral !== "brokers") {
    const text = "the quorum's storage is ephemeral, but the search keeps its disks";
    const remedy = "Give the quorum persistent storage, or search only crashes with --only kill";
    return [warningNote("ephemeral", text, { remedy })];
  }
  if (also.includes("wipe-disk")) return [];
  const text = "the brokers' storage is ephemeral, but the search keeps the disk of a replaced pod";
  return [warningNote("ephemeral", text, { remedy: "Add --also wipe-disk" })];
}

/** False for a note that matters only after a loss of data which the search lacks, or already includes. */
export function bearsOnSearch({ onlyAfter }: SettingNote, { also }: ExplorationPlan): boolean {
  if (onlyAfter === "power-loss") return also.some((damage) => damage !== "none");
  if (onlyAfter === "quorum-reboot") return also.includes("power-off");
  const isAfterReboot = onlyAfter === "reboot" || onlyAfter === "needed-reboot";
  return !isAfterReboot || (also.includes("power-off") && !also.includes("wipe-disk"));
}
