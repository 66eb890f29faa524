/** Prepares a trial's history for the checkers, which need unique values and one topic per key. */

import type { Cluster } from "../../cluster/cluster.ts";
import type { HistoryTable } from "../../observe/history/table.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { HistoryRecorder } from "../../workloads/history-recorder.ts";
import { TopicIncarnations } from "../outcome/records/topic-incarnations.ts";
import { withDistinctValues } from "./repeated-values.ts";

interface RecordedTrial {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly recorder: HistoryRecorder;
  readonly options: { readonly own?: unknown; readonly outside?: unknown };
}

/** Applications and outside clients may send any value and delete any topic. */
function hasUsersClients({ scenario, options }: RecordedTrial): boolean {
  return scenario.apps.length > 0 || options.outside !== undefined;
}

/** Returns null if no topic can be deleted in this trial. */
export function watchIncarnations(trial: RecordedTrial): TopicIncarnations | null {
  const { world, view, real } = trial.cluster;
  const deleted = trial.scenario.admin.flatMap((one) => one["delete-topic"] ?? []);
  const mayDeleteAny = real === undefined && hasUsersClients(trial);
  if (!mayDeleteAny && trial.options.own === undefined && deleted.length === 0) return null;
  const isGone = (topic: string): boolean =>
    (mayDeleteAny || deleted.includes(topic)) && !view.topics.has(topic);
  const incarnations = new TopicIncarnations(world.observers, isGone);
  view.onAssigned(({ topic, assignment }, before, { restored }) => {
    if (restored && before !== null && assignment === null) incarnations.forget(topic);
  });
  return incarnations;
}

export function attributedHistory(
  trial: RecordedTrial,
  incarnations: TopicIncarnations | null,
): HistoryTable {
  const { ops } = trial.recorder;
  const history = incarnations?.attribute(ops) ?? ops;
  return hasUsersClients(trial) ? withDistinctValues(history) : history;
}
