/** What the records of a consumer group must satisfy, whatever caused them [CGP-12], [CGP-16]. */
import type { ConsumerGroup } from "../../../model/kafka/coordinator/consumer/consumer-group.ts";
import type { ConsumerGroupWritten } from "../../../model/kafka/coordinator/steps.ts";
import { failure, type Problem } from "../../problem.ts";

const sorted = (items: readonly string[]): string => [...items].sort().join();

/** A static member is the same member under a new ID. */
function identities({ members }: ConsumerGroup): string[] {
  return [...members.values()].map(({ memberId, metadata }) => metadata.instanceId ?? memberId);
}

/** Everything that a target assignment depends on. */
function inputsOf(group: ConsumerGroup): string {
  const ids = identities(group);
  const members = [...group.members.values()].map(({ metadata }, i) => {
    const { subscribedTopicNames: names, subscribedTopicRegex: pattern, serverAssignor } = metadata;
    const matched = group.patterns.get(pattern)?.topics ?? [];
    return [ids[i], sorted(names), pattern, sorted(matched), serverAssignor].join(" ");
  });
  return `${group.metadataHash} ${sorted(members)}`;
}

function unusedPatterns({ members, patterns }: ConsumerGroup): string[] {
  const used = [...members.values()].map(({ metadata }) => metadata.subscribedTopicRegex);
  return [...patterns.keys()].filter((pattern) => !used.includes(pattern));
}

function epochProblem({ before, after }: ConsumerGroupWritten): Problem | null {
  if (after.epoch === before.epoch) {
    const remaining = identities(after);
    const gone = identities(before).find((id) => !remaining.includes(id));
    if (gone !== undefined)
      return failure("removal-ignored", `removed ${gone} without a new group epoch`);
    for (const [pattern, { topics }] of after.patterns) {
      if (sorted(topics) === sorted(before.patterns.get(pattern)?.topics ?? [])) continue;
      const text = `kept the group epoch, although ${pattern} matches other topics`;
      return failure("pattern-ignored", text);
    }
  }
  // Several changes in one batch can cancel each other out.
  if (after.epoch !== before.epoch + 1 || inputsOf(before) !== inputsOf(after)) return null;
  // Kafka breaks a tie between assignors differently from one request to the next [CGP-20].
  const wishes = [...after.members.values()].flatMap(
    ({ metadata }) => metadata.serverAssignor ?? [],
  );
  if (new Set(wishes).size > 1) return null;
  const text = `began group epoch ${after.epoch}, although no member, subscription or topic had changed`;
  return failure("needless-epoch", text);
}

export function recordsProblem(step: ConsumerGroupWritten): Problem | null {
  const { before, after } = step;
  if (step.isDeleted) {
    const [left] = [...after.members.keys(), ...after.targets.keys(), ...after.patterns.keys()];
    return left === undefined
      ? null
      : failure("no-tombstone", `deleted the group without a tombstone for ${left}`);
  }
  const unused = unusedPatterns(after).find((one) => !unusedPatterns(before).includes(one));
  if (unused !== undefined)
    return failure("unused-pattern", `kept the topics of ${unused}, to which no member subscribes`);
  return epochProblem(step);
}
