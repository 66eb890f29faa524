/** A client has an outage only in the partitions to which it sends, and only from its first send. */
import { topicsIn } from "../failure/scope.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import { briefly } from "../phrases.ts";
import type { FailOn, Lack, Trial } from "./kind.ts";

/** Finds a partition that could take no write for longer than the limit, without an outage that long. */
export function unnoticedOutage(
  { scope, longerThan }: FailOn<"unavailable">,
  { clientWork: { unwritable = [] }, outcome }: Trial,
): Lack | null {
  const topics = topicsIn(scope, outcome).map(({ name }) => name);
  const isNoticed = (name: string): boolean =>
    outcome.outages.some(({ partition, from, to }) => partition === name && to - from > longerThan);
  const found = unwritable.find(
    ({ partition, from, to }) =>
      to - from > longerThan && topics.includes(topicOfKey(partition)) && !isNoticed(partition),
  );
  if (found === undefined) return null;
  const { partition, from, to } = found;
  const topic = topicOfKey(partition);
  return {
    reason: `${partition} could take no write for ${briefly(to - from)}, and too few records were sent to it to measure that`,
    remedy: `Add a producer for ${topic} with keys: 0, and a rate of at least its number of partitions`,
  };
}
