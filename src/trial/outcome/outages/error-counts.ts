/** Counts the errors that occurred during an outage. */
import { OFFSETS_TOPIC } from "../../../model/protocol/internal-topics.ts";
import type { Span } from "../../../observe/spans.ts";
import { ErrorCode, errorName } from "../../../protocol/errors.ts";
import type { Micros, World } from "../../../sim/index.ts";
import { getOrCreate, listOf } from "../../../util/maps.ts";
import type { ErrorCount } from "../outcome.ts";

type Failure = Omit<ErrorCount, "count" | "from">;

export class ErrorCounts {
  readonly #times = new Map<string, { readonly failure: Failure; readonly times: Micros[] }[]>();

  /** `subject` is the client or partition that the error is looked up by. */
  add(subject: string, failure: Failure, at: Micros): void {
    const known = listOf(this.#times, subject);
    const same = known.find((one) => keyOf(one.failure) === keyOf(failure));
    if (same === undefined) known.push({ failure, times: [at] });
    else same.times.push(at);
  }

  /** Returns the errors in the order in which they first occurred. */
  within(subjects: readonly string[], span: Span): ErrorCount[] {
    const counts = new Map<string, Failure & { count: number; from: Micros }>();
    for (const { failure, times } of subjects.flatMap((one) => this.#times.get(one) ?? [])) {
      const inside = times.filter((at) => at >= span.from && at <= span.to);
      const [from] = inside;
      if (from === undefined) continue;
      const total = getOrCreate(counts, keyOf(failure), () => ({ ...failure, count: 0, from }));
      total.count += inside.length;
      total.from = Math.min(total.from, from);
    }
    return [...counts.values()].sort((a, b) => a.from - b.from);
  }
}

function keyOf({ request, error, topic }: Failure): string {
  return `${request} ${error} ${topic}`;
}

/** These errors are steps of a rebalance that succeeds. */
const ROUTINE: readonly number[] = [
  ErrorCode.NONE,
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.REBALANCE_IN_PROGRESS,
];

/**
 * Collects the brokers' error responses: by partition for Produce, and otherwise by client or
 * group. Fetch, ListOffsets and Metadata requests are left out. Only the model reports
 * `RequestRejected`, so real brokers show only the errors of Produce and OffsetCommit.
 */
export function watchRejections(world: World): ErrorCounts {
  const { observers } = world;
  const counts = new ErrorCounts();
  observers.on("ProduceAnswered", ({ topic, partition, errorCode }, _node, at) => {
    if (errorCode === ErrorCode.NONE) return;
    counts.add(`${topic}-${partition}`, { request: "Produce", error: errorName(errorCode) }, at);
  });
  /** A request has one observation for each of its partitions. */
  let lastCommit = "";
  observers.on("OffsetCommitAnswered", ({ group, client, errorCode }, _node, at) => {
    if (ROUTINE.includes(errorCode) || lastCommit === `${client} ${at}`) return;
    lastCommit = `${client} ${at}`;
    const error = errorName(errorCode);
    counts.add(group, { request: "OffsetCommit", error, topic: OFFSETS_TOPIC }, at);
  });
  observers.onStep("RequestRejected", ({ api, client, errorCode, topic }, _node, at) => {
    if (ROUTINE.includes(errorCode)) return;
    const failure = { request: api, error: errorName(errorCode), ...(topic !== null && { topic }) };
    counts.add(world.node(client).name, failure, at);
  });
  return counts;
}
