/** Of a simulated Kafka node's files, only the logs suffer from a disk that ignores syncs. */
import { effectsOf } from "../../../faults/plan.ts";
import { TIMING } from "../../../scenario/settings/names/bearing.ts";
import { type SettingNote, warningNote } from "../../../scenario/settings/read-settings.ts";
import { brokersOf, quorumServersOf } from "../../down/layout.ts";
import type { Course } from "./course.ts";

export function ignoredSyncNotes({ scenario, written, isReal }: Course): SettingNote[] {
  const lies = written.filter(({ fault }) => effectsOf(fault).disk?.ignoresSyncs);
  if (isReal || lies.length === 0) return [];
  const controllers = scenario.cluster.controllers === undefined ? [] : quorumServersOf(scenario);
  const losses = written.filter(({ fault }) => effectsOf(fault).disk?.loses === "unsynced");
  const isExposed = [...brokersOf(scenario), ...controllers].some((name) =>
    lies.some(
      (lie) =>
        lie.targets.includes(name) &&
        losses.some(({ at, targets }) => at >= lie.at && targets.includes(name)),
    ),
  );
  if (!isExposed) return [];
  const text =
    "the model's checkpoints and snapshots survive a power loss after ignored syncs, whereas Kafka may recover for longer or not start at all";
  return [warningNote("fsync", text, { bearsOn: TIMING, remedy: "Add --real" })];
}
