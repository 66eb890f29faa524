/** Collects the notes on the settings that only a trial can assess, because they depend on its backend. */

import { effectsOf } from "../../faults/plan.ts";
import { hasDiskLimit } from "../../scenario/cluster/disks.ts";
import { coordinatorLoadNotes } from "../../scenario/cluster/internal-data.ts";
import type { ResolvedScenario, Scenario } from "../../scenario/scenario.ts";
import { bearingOf } from "../../scenario/settings/names/bearing.ts";
import { changesDiskUse } from "../../scenario/settings/names/disk-settings.ts";
import {
  remark,
  type SettingNote,
  type WhyHarmless,
  warningNote,
} from "../../scenario/settings/read-settings.ts";
import { unusedFeatureLevels } from "../assemble/feature-levels.ts";
import { expiringSessions } from "../settle/blocking-settings.ts";
import { uncappedMinimumNotes } from "./limits/named-release.ts";
import { ignoredReconfigurations, UNUSED_BY_PRODUCERS } from "./warnings.ts";

/** `real` is a release or a folder of jars, and undefined for the model. */
export function notesOfTrial(resolved: ResolvedScenario, real: string | undefined): SettingNote[] {
  const { scenario } = resolved;
  const remarks = (why: WhyHarmless, texts: readonly string[]): SettingNote[] =>
    texts.map((text) => remark("scenario", text, why));
  return [
    ...ofStorage(scenario),
    ...ofProducers(scenario),
    ...ofDiskUse(resolved),
    ...uncappedMinimumNotes(resolved),
    ...coordinatorLoadNotes(scenario),
    ...unusedFeatureLevels(resolved, real),
    ...remarks("as-in-kafka", [
      ...expiringSessions(scenario),
      ...ignoredReconfigurations(scenario),
    ]),
    ...remarks("only-adds-harm", exaggeratedLoss(resolved)),
    ...remarks("only-adds-harm", real === undefined ? [] : unscaledReconnects(scenario)),
  ];
}

/** Only faults replace pods. */
function ofStorage({ cluster: { ephemeral = "none" }, rollout }: Scenario): SettingNote[] {
  if (ephemeral === "none" || rollout === undefined) return [];
  const text = "a rollout restarts each server with its disk, although the storage is ephemeral";
  return [warningNote("ephemeral", text, { remedy: "Remove cluster.ephemeral" })];
}

function ofDiskUse({ scenario, notes = [] }: ResolvedScenario): SettingNote[] {
  const ofFiles = notes.filter(({ isOfDiskUse, warning }) => isOfDiskUse && warning !== undefined);
  const unlike = ofFiles.map(({ bearsOn: _, whyHarmless: __, ...note }) => note);
  if (!hasDiskLimit(scenario, "size")) return hasDiskLimit(scenario, "rate") ? unlike : [];
  const names = [
    ...notes.flatMap((note) => (note.isOfDiskUse && !ofFiles.includes(note) ? note.name : [])),
    ...scenario.admin.flatMap(({ set = {} }) =>
      Object.keys(set).filter((name) => changesDiskUse(name, set[name])),
    ),
  ];
  const ofSettings = [...new Set(names)].map((name) =>
    warningNote(name, `${name} is not simulated: a deleted segment takes space for 60s`, {
      remedy: `Remove ${name}`,
    }),
  );
  return [...unlike, ...ofSettings];
}

/** Without a transactional ID, Kafka ignores a transaction's timeout too. */
function ofProducers({ producers }: Scenario): SettingNote[] {
  return UNUSED_BY_PRODUCERS.filter((key) =>
    producers.some(
      ({ config, partitioner }) => config[key] && !(partitioner && key.startsWith("partitioner.")),
    ),
  ).map((key) =>
    warningNote(
      key,
      `${key} is not simulated: a scenario's producers choose their partitions and use no transactions`,
      {
        bearsOn: key === "transaction.timeout.ms" ? [] : bearingOf(key),
        remedy: `Remove ${key} from the producers' settings`,
      },
    ),
  );
}

/** Describes written packet loss that is out of proportion to shortened timeouts. It only adds harm. */
function exaggeratedLoss({ scenario, drawn }: ResolvedScenario): string[] {
  const { timeouts, scaleTcp, faults } = scenario;
  if (timeouts === "default" || scaleTcp !== undefined || drawn.length > 0) return [];
  if (!faults.some((fault) => effectsOf(fault).link?.lostPerMille)) return [];
  return [
    `packet loss does more harm than with Kafka's own timeouts, because timeouts: ${timeouts} leaves TCP's timers at full length. Set scaleTcp: true`,
  ];
}

/** The longer pause only adds harm. */
function unscaledReconnects({ scaleReconnects, timeouts, cluster }: Scenario): string[] {
  if (!scaleReconnects || timeouts === "default" || cluster.controllers !== undefined) return [];
  return ["scaleReconnects has no effect on real ZooKeeper clients, whose pause is fixed"];
}
