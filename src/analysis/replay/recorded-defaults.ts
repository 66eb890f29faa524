/** A recording has each topic's size, but does not say whether that came from a default of the brokers. */
import { type Override, overrideAt } from "../../scenario/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { TOPIC_FIELDS } from "../../scenario/unapplied/command-line.ts";
import { UsageError } from "../../util/usage-error.ts";

/** Throws UsageError if the flags change such a default, because `trial run` might then test other topics. */
export function refuseRecordedDefaults(
  recorded: Scenario,
  changed: Scenario,
  overrides: readonly Override[],
): void {
  for (const [key, field] of Object.entries(TOPIC_FIELDS)) {
    const [before, now] = [recorded, changed].map(({ cluster }) =>
      Reflect.get(cluster.config, key),
    );
    if (now === before) continue;
    for (const [i, topic] of changed.topics.entries()) {
      const own = Reflect.get(topic, field);
      const mayBeInherited = topic.replicas === undefined && own === (before ?? own);
      if (!mayBeInherited || own === now || overrideAt(["topics", i, field], overrides, topic.name))
        continue;
      throw new UsageError(
        `${key}=${now}: the recording does not say whether ${topic.name} follows this default. Add --set ${field}=${now} if it does, or else --set ${field}=${own}`,
      );
    }
  }
}
