/** Existing data has no records, so some figures of its readers are lower than with the user's data. */
import { effectsOf } from "../../faults/plan.ts";
import { sizeReadBy } from "../../scenario/cluster/existing-data.ts";
import { parseDuration } from "../../sim/index.ts";
import type { FailOn, Lack, Trial } from "./kind.ts";

type Consumer = Trial["scenario"]["consumers"][number];

const REMOVE_BEHIND =
  "Remove behind, and build up the backlog with a fault that pauses the consumer";

/** The consumers that a condition is about, each with its node's name. */
export function consumersIn(
  { scope }: FailOn,
  { scenario }: Trial,
): (Consumer & { name: string })[] {
  const isTopic = scenario.topics.some(({ name }) => name === scope);
  return scenario.consumers
    .flatMap((consumer) => Array<Consumer>(consumer.count).fill(consumer))
    .map((consumer, i) => ({ ...consumer, name: `c${i + 1}` }))
    .filter(({ name, group, topics }) =>
      isTopic ? (topics?.includes(scope ?? "") ?? true) : [undefined, name, group].includes(scope),
    );
}

/** For a condition that counts the records that a consumer has yet to process, or processes again. */
export function uncountedBacklog(condition: FailOn, trial: Trial): Lack | null {
  const reader = consumersIn(condition, trial).find(({ behind }) => behind);
  if (reader === undefined) return null;
  const reason = `it counts records, and the data that ${reader.name} is behind has none`;
  return { reason, remedy: REMOVE_BEHIND };
}

/** A slow consumer may overrun its poll interval, or be overtaken by retention. */
export function unprocessedBacklog(condition: FailOn, trial: Trial): Lack | null {
  const reader = consumersIn(condition, trial).find(
    ({ behind, processing }) => behind && parseDuration(processing),
  );
  if (reader === undefined) return null;
  const reason = `the data that ${reader.name} is behind takes no processing time`;
  return { reason, remedy: REMOVE_BEHIND };
}

/** Without a group, a consumer that restarts would go back to the earliest offset. */
export function skippedAfterRestart(condition: FailOn, trial: Trial): Lack | null {
  const stopped = trial.plan.faults.flatMap((fault) =>
    effectsOf(fault).node?.shutdown === undefined ? [] : fault.target.split(/[\s,]+/),
  );
  const reader = consumersIn(condition, trial).find(
    (consumer) =>
      consumer.group === undefined &&
      stopped.includes(consumer.name) &&
      (consumer.config["auto.offset.reset"] ?? "earliest") === "earliest" &&
      sizeReadBy(trial.scenario, consumer) > (consumer.behind ?? 0),
  );
  if (reader === undefined) return null;
  return {
    reason: `${reader.name} has no group, and did not read the existing data again after its restart`,
    remedy: `Give ${reader.name} a group, or auto.offset.reset=latest`,
  };
}
