/** Existing data has no records, so some figures of its readers are lower than with the user's data. */
import { parseDuration } from "../../sim/index.ts";
import type { FailOn, Lack, Trial } from "./kind.ts";

type Consumer = Trial["scenario"]["consumers"][number];

const REMOVE_BEHIND =
  "Remove behind, and build up the backlog with a fault that pauses the consumer";
const REMOVE_SIZE = "Remove the size of its topics, and let a producer write that data first";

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

/** The consumers that were behind in existing data, from the start or after a reset. */
function backloggedIn(condition: FailOn, trial: Trial): ReturnType<typeof consumersIn> {
  const { existingReaders = [] } = trial.clientWork;
  return consumersIn(condition, trial).filter(
    ({ behind, group, name }) => behind || existingReaders.includes(group ?? name),
  );
}

/** For a condition that counts the records that a consumer has yet to process, or processes again. */
export function uncountedBacklog(condition: FailOn, trial: Trial): Lack | null {
  const [reader] = backloggedIn(condition, trial);
  if (reader === undefined) return null;
  const reason = `it counts records, and the data that ${reader.name} is behind has none`;
  return { reason, remedy: reader.behind ? REMOVE_BEHIND : REMOVE_SIZE };
}

/** A slow consumer may overrun its poll interval, or be overtaken by retention. */
export function unprocessedBacklog(condition: FailOn, trial: Trial): Lack | null {
  const reader = backloggedIn(condition, trial).find(({ processing }) => parseDuration(processing));
  if (reader === undefined) return null;
  const reason = `the data that ${reader.name} is behind takes no processing time`;
  return { reason, remedy: reader.behind ? REMOVE_BEHIND : REMOVE_SIZE };
}

/** A reader that loses its position would go back to the earliest offset. */
export function skippedAfterReset(condition: FailOn, trial: Trial): Lack | null {
  const { sparedReaders = [] } = trial.clientWork;
  const reader = consumersIn(condition, trial).find(
    ({ group, name }) =>
      sparedReaders.includes(group ?? name) &&
      (group !== undefined || condition.of !== "reprocessed"),
  );
  if (reader === undefined) return null;
  const { group, name } = reader;
  if (group !== undefined)
    return {
      reason: `${group} had no committed offset, and did not read the existing data again`,
      remedy: REMOVE_SIZE,
    };
  return {
    reason: `${name} has no group, and did not read the existing data again after its restart`,
    remedy: `Give ${name} a group, or auto.offset.reset=latest`,
  };
}
