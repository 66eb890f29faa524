/** What a pass of `effects` rests on, in numbers and in words. */
import { plural } from "../../util/numbers.ts";

/** The inputs of one kind that were followed, and the places that they reached. */
export interface FollowedInputs {
  /** The place where they arrive. */
  readonly input: string;
  /** How many of them had all their effects. */
  readonly count: number;
  readonly effects: readonly string[];
}

/** The inputs whose effects a trial followed through the applications. */
export interface Followed {
  readonly inputs: readonly FollowedInputs[];
  /** The number of faults that hit an application. */
  readonly faults: number;
  /** The number of inputs that reached a topic more often than without faults. Absent if there are none. */
  readonly repeated?: number;
}

export function addFollowed(sum: Followed | undefined, more: Followed): Followed {
  const byFlow = new Map<string, FollowedInputs>();
  for (const one of [...(sum?.inputs ?? []), ...more.inputs]) {
    const key = [one.input, ...one.effects].join("\n");
    byFlow.set(key, { ...one, count: one.count + (byFlow.get(key)?.count ?? 0) });
  }
  const inputs = [...byFlow].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
  const repeated = (sum?.repeated ?? 0) + (more.repeated ?? 0);
  return { inputs, faults: (sum?.faults ?? 0) + more.faults, ...(repeated > 0 && { repeated }) };
}

/** For example, `120 requests to POST /orders, each followed to table orders and topic payments`. */
export function formatFollowed({ inputs, faults }: Followed): string {
  const phrases = inputs.map(({ input, count, effects }) => {
    const what = input.startsWith("topic ")
      ? `${plural(count, "record")} in ${input}`
      : `${plural(count, "request")} to ${input}`;
    return `${what}, each followed to ${effects.join(" and ")}`;
  });
  const hits = `${faults === 0 ? "no fault" : plural(faults, "fault")} hit your applications`;
  return [...phrases, hits].join("; ");
}
