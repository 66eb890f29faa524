/** An audit's incidents start with empty topics, so their copies and recoveries take no time. */
import { MIN_ISR } from "../../../src/advice/settings.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import { TIMING } from "../../../src/scenario/settings/names/bearing.ts";
import { type SettingNote, warningNote } from "../../../src/scenario/settings/read-settings.ts";

/** For a system with sizes. Clients wait for a copy only if a topic needs every replica. */
export function emptyTopicsNote({ cluster, topics }: Scenario): SettingNote {
  const needsAll = topics.some(
    ({ replicationFactor, config }) =>
      replicationFactor <= Number(config[MIN_ISR] ?? cluster.config[MIN_ISR] ?? 1),
  );
  const text = "the incidents start with empty topics, so a broker has nothing to copy or recover";
  return warningNote("size", text, {
    bearsOn: needsAll ? TIMING : ["health"],
    remedy: "Pass the same files to trial run, with a scenario that has a capacity and the fault",
  });
}
