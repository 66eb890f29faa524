/** The extra that gives topics existing data. It comes after those that decide segments and retention. */
import { isInternal } from "../../model/protocol/internal-topics.ts";
import { existingDataComplaints, layoutsOf, sizeReadBy } from "../cluster/existing-data.ts";
import type { Extras, Host } from "./extra.ts";

/** A copy takes a few fetches, and ends within the time that a trial allows for recovery. */
const BATCHES = [1, 3, 40, 200];
/** A fetch of more could take longer than its timeout, and would then never succeed. */
const BATCHES_ON_SLOW_LINKS = [1, 3];
/** Each segment takes a fetch of its own. */
const MOST_SEGMENTS = 20;

function giveSize(trial: Host, index: number): void {
  const topic = trial.scenario.topics[index];
  if (topic === undefined || isInternal(topic.name) || trial.isWritten("topics", index, "size"))
    return;
  const sizeOf = (batches: number): number => {
    const [layout] = layoutsOf(trial.scenario, { ...topic, size: topic.partitions });
    return batches * (layout?.batchBytes ?? 0) * topic.partitions;
  };
  const fits = (batches: number): boolean => {
    const [layout] = layoutsOf(trial.scenario, { ...topic, size: sizeOf(batches) });
    return batches <= MOST_SEGMENTS * (layout?.batchesPerSegment ?? 1);
  };
  const choices = trial.scenario.capacity === undefined ? BATCHES : BATCHES_ON_SLOW_LINKS;
  topic.size = sizeOf(trial.pick(...choices.filter(fits))) - trial.below(100);
}

export const EXISTING_DATA: Extras = {
  "existing-data": {
    oneIn: 13,
    description:
      "Topics that have data at the start, and consumers that have yet to read some of it",
    applies: ({ isOpenEnded, scenario }) =>
      isOpenEnded && scenario.apps.length === 0 && scenario.rollout === undefined,
    add(trial) {
      const { scenario } = trial;
      for (const index of scenario.topics.keys())
        if (index === 0 || trial.oneIn(2)) giveSize(trial, index);
      for (const consumer of scenario.consumers) {
        if (consumer.behind !== undefined || trial.oneIn(2)) continue;
        consumer.behind = Math.floor(sizeReadBy(scenario, consumer) / trial.pick(1, 2, 10));
        if (existingDataComplaints(scenario).length > 0) delete consumer.behind;
      }
    },
  },
};
