/** The independent choices from which a service is generated, and whether they make a correct one. */
import { RandomStream } from "../../../src/sim/index.ts";

const OPTIONS = {
  state: ["counter", "stock", "latest", "per-minute"],
  /** A script in Redis, a transaction that watches what it has read, or a plain read and then a write. */
  write: ["script", "watched", "read-then-write"],
  /** When the input is marked as done, relative to the change. */
  marker: ["atomic", "before", "after", "none"],
  errors: ["crash", "retry", "give-up", "ignore", "ignore-for-refunds"],
  instances: [1, 2],
  /**
   * Where the result goes. A status is pending first, and a receipt has the ID that a partner has issued. A
   * transfer is a PUT to a URL that the service chooses.
   */
  output: [
    "record",
    "call",
    "status",
    "stale-status",
    "receipt",
    "lost-receipt",
    "transfer",
    "new-transfer",
  ],
  /** Whether the output has a header with a rate from a partner, and whether a default replaces a failed lookup. */
  header: ["none", "rate", "default-rate"],
  /** Whether it counts its attempts, which the scenario then declares. */
  bookkeeping: [false, true],
} as const;

export type Choices = { readonly [Name in keyof typeof OPTIONS]: (typeof OPTIONS)[Name][number] };

/** Returns what is wrong with the service, which is nothing if it is correct. */
export function defectsOf(choices: Choices): string[] {
  const { state, write, marker, errors, instances, output, header } = choices;
  const defects: string[] = [];
  const isMarkedLate = marker === "after" || marker === "none";
  if (errors === "give-up" || errors.startsWith("ignore")) defects.push("drops a failed input");
  if (output === "stale-status") defects.push("leaves a repeated input pending");
  if (output === "lost-receipt") defects.push("discards the response to a retry");
  if (output === "new-transfer") defects.push("repeats a transfer under a new URL");
  if (header === "default-rate") defects.push("makes up a header");
  if (marker === "before") defects.push("skips an input that it has marked");
  // Setting the latest value again is harmless, unless a paused instance does so after a handover.
  if (isMarkedLate && state !== "latest") defects.push("repeats an update");
  const isUnguarded = write === "read-then-write" || marker === "none";
  if (instances === 2 && isUnguarded) defects.push("overwrites a newer value");
  return defects;
}

/** Returns distinct services. Every other one is correct, and the rest have one defect, which is hardest to find. */
export function generate(seed: string, count: number): Choices[] {
  let all: object[] = [{}];
  for (const [name, values] of Object.entries(OPTIONS))
    all = all.flatMap((chosen) => values.map((value) => ({ ...chosen, [name]: value })));
  const shuffled = new RandomStream("services", seed).shuffle(all as Choices[]);
  const pools = [0, 1].map((defects) =>
    shuffled.filter((choices) => defectsOf(choices).length === defects),
  );
  const most = 2 * Math.min(...pools.map(({ length }) => length));
  if (!Number.isInteger(count) || count < 1 || count > most)
    throw new RangeError(`expected a count from 1 to ${most}`);
  return Array.from({ length: count }, (_, i) => pools[i % 2]?.[i >> 1] as Choices);
}
