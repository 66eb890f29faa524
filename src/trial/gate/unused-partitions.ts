/** Finds a condition that holds only because no record went to the partitions that an operator added. */
import type { Aspect } from "../../scenario/requirement.ts";
import { conditionKind } from "../conditions/index.ts";
import type { Lack, Trial } from "../conditions/kind.ts";
import type { FailOn } from "../failure/conditions.ts";
import { topicsIn } from "../failure/scope.ts";

/** Keys move to such partitions, and their records wait or are skipped until a group notices them. */
const AT_RISK: readonly Aspect[] = ["skip", "reorder", "lag"];

export function unusedPartitions(condition: FailOn, { clientWork, outcome }: Trial): Lack | null {
  if (!conditionKind(condition).aspects.some((aspect) => AT_RISK.includes(aspect))) return null;
  const unused = clientWork.unusedPartitions?.find(({ topic }) =>
    topicsIn(condition.scope, outcome).some(({ name }) => name === topic),
  );
  if (unused === undefined) return null;
  const { topic, isUnnoticed } = unused;
  return {
    reason: `no record was sent to the new partitions of ${topic}`,
    remedy: isUnnoticed
      ? `Lower metadata.max.age.ms for the producers of ${topic}, so that they notice them during the load`
      : `Keep a producer of ${topic} running, with more keys or with keys: 0`,
    isOnceEnough: true,
  };
}
