/**
 * Some variants affect only groups, transactions or streams. When testing one, this makes a
 * randomized scenario include that kind of client.
 */
import { concernedBy, type Users } from "../../model/variants/registry.ts";
import { RandomStreams } from "../../sim/index.ts";
import { withFollowerReads } from "../clients/follower-reads.ts";
import { type Fields, isFields } from "../fields.ts";
import { drawValues, isPick } from "./draw.ts";

/** How often to resample. A scenario that never yields those clients is left unchanged. */
const ATTEMPTS = 60;

/** `value` is the scenario as written, before any random choices are made. */
export function withConcerned(value: unknown, seed: string, variant: string | null): unknown {
  const users = variant === null ? null : concernedBy(variant);
  if (users === null || users === "follower reads") return value;
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const other = resampled(value, attempt);
    const drawn = drawValues(other, new RandomStreams(seed), []);
    if (isFields(drawn) && has(drawn, users)) return other;
  }
  return value;
}

/** Only some seeds read from followers, so a shipped scenario gets that for a variant that needs it. */
export function withNeededSettings(drawn: unknown, variant: string | null): unknown {
  const isNeeded = variant !== null && concernedBy(variant) === "follower reads";
  return isNeeded && isFields(drawn) ? withFollowerReads(drawn) : drawn;
}

/** Choices that share a `with` label are sampled together, so changing the label resamples them. */
function resampled(value: unknown, attempt: number): unknown {
  if (attempt === 0) return value;
  if (Array.isArray(value)) return value.map((item) => resampled(item, attempt));
  if (!isFields(value)) return value;
  if (isPick(value) && value.with === "transactions") {
    return { ...value, with: `transactions/${attempt}` };
  }
  return Object.fromEntries(
    Object.entries(value).map(([key, part]) => [key, resampled(part, attempt)]),
  );
}

function has({ consumers, transfers, streams }: Fields, users: Users): boolean {
  const count = (of: unknown) => (isFields(of) ? Number(of["count"] ?? 1) : 0);
  if (users === "streams") return count(streams) > 0;
  if (users === "transactions") return count(transfers) + count(streams) > 0;
  const all = Array.isArray(consumers) ? consumers : [];
  return all.some((of) => isFields(of) && of["group"] !== undefined && count(of) > 0);
}
