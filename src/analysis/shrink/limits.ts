/**
 * Lowers size limits that a failure has to reach. A 100,000-byte segment takes a thousand records
 * to roll, and a 200-byte one takes two. See times.ts for time limits, and settings.ts, which
 * resets limits that turn out not to matter.
 */
import type { Case } from "./case.ts";
import { sendsOf, withScenario, withSends } from "./case.ts";
import { type Best, type Search, tryCase } from "./search.ts";

/** A config's owner and key, with small values to try in ascending order. */
interface Limit {
  readonly of: "cluster" | "consumers";
  readonly key: string;
  readonly values: readonly number[];
}

/** A one-byte fetch still returns one batch [REP-60], but a segment must fit a batch. */
const LIMITS: readonly Limit[] = [
  { of: "cluster", key: "replica.fetch.max.bytes", values: [1] },
  { of: "cluster", key: "log.segment.bytes", values: [200, 1000] },
  { of: "consumers", key: "max.partition.fetch.bytes", values: [1] },
  { of: "consumers", key: "max.poll.records", values: [1] },
];

/** A case with this few records is already readable. */
const FEW_RECORDS = 8;

/** Keeps a lower limit only if it lets the first or the second half of the records be removed. */
export function* lowerLimits(best: Best): Search {
  let changed = false;
  for (const { of, key, values } of LIMITS) {
    for (const value of values) {
      const sends = sendsOf(best.case);
      if (sends.length <= FEW_RECORDS) return changed;
      const lowered = withLimit(best.case, of, key, value);
      if (lowered === null) continue;
      const few = Math.ceil(sends.length / 2);
      const lower =
        (yield* tryCase(withSends(lowered, sends.slice(0, few)))) ||
        (yield* tryCase(withSends(lowered, sends.slice(-few))));
      if (!lower) continue;
      changed = true;
      break;
    }
  }
  return changed;
}

/** Returns null if the limit is already this low or does not apply. */
function withLimit(from: Case, of: Limit["of"], key: string, value: number): Case | null {
  const { cluster, consumers } = from.scenario;
  const lower = (config: { readonly [key: string]: unknown }) => {
    const present = config[key];
    return typeof present === "number" && present <= value ? null : { ...config, [key]: value };
  };
  if (of === "cluster") {
    const config = lower(cluster.config);
    return config === null
      ? null
      : withScenario(from, { cluster: { ...cluster, config: config as typeof cluster.config } });
  }
  const lowered = consumers.map((group) => {
    const config = lower(group.config);
    return config === null ? group : { ...group, config: config as typeof group.config };
  });
  const same = lowered.every((group, i) => group === consumers[i]);
  return same ? null : withScenario(from, { consumers: lowered });
}
