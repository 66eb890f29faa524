/**
 * Answers a question about a variant for small and for large records. A fetch copies all of the small ones
 * that a follower lacks, and only one of the large ones.
 */
import type { Answer } from "./answer.ts";
import { mainCounterexample } from "./answer-text.ts";
import type { Explorer, ExplorerProgress } from "./explorer.ts";
import { interleave } from "./interleave.ts";
import { fetchesOneRecord } from "./partition/leader-rules.ts";
import { type Question, questionOf } from "./question.ts";
import { NEVER_DIFFERED } from "./reach.ts";

/** With this setting, every record is large. */
const SMALLEST_FETCH = { "replica.fetch.max.bytes": 1 };

/** Returns null if the question has no variant or no follower, or has such fetches already. */
export function withLargeRecords({
  scenario,
  topic,
  producerSettings,
  claim,
}: Question): Question | null {
  if (claim.variant === null || claim.replicas.length === 1 || fetchesOneRecord(claim)) return null;
  const cluster = {
    ...scenario.cluster,
    config: { ...scenario.cluster.config, ...SMALLEST_FETCH },
  };
  return questionOf({ ...scenario, cluster }, topic, producerSettings, claim.variant);
}

export class BothRecordSizes {
  readonly #small: Explorer;
  readonly #large: Explorer;

  constructor(small: Explorer, large: Explorer) {
    this.#small = small;
    this.#large = large;
  }

  *run(): Generator<ExplorerProgress, void, void> {
    const small = this.#small;
    const large = this.#large;
    yield* interleave([unlessRefuted(small, large), unlessRefuted(large, small)]);
  }

  /** A pass needs both searches, and one counterexample is enough. */
  answer(...asked: Parameters<Explorer["answer"]>): Answer {
    const small = this.#small.answer(...asked);
    if (small.verdict === "violated" && !this.#large.isViolated) return small;
    const answer = this.#large.answer(...asked);
    const large = { ...answer, settings: { ...answer.settings, ...SMALLEST_FETCH } };
    const faultsOf = (one: Answer): number =>
      one.verdict === "violated"
        ? (mainCounterexample(one)?.faults ?? 0)
        : Number.POSITIVE_INFINITY;
    if (large.verdict === "violated") return faultsOf(large) < faultsOf(small) ? large : small;
    return together(small, large);
  }
}

/** The search that has refuted the variant goes on alone, to finish its other rows. */
function* unlessRefuted(own: Explorer, other: Explorer): Generator<ExplorerProgress, void, void> {
  for (const progress of own.run()) {
    if (other.isViolated && !own.isViolated) return;
    yield progress;
  }
}

function together(small: Answer, large: Answer): Answer {
  const merged = (field: "doubts" | "warnings"): string[] =>
    [...new Set([...small[field], ...large[field]])].filter(
      (text) =>
        !text.endsWith(NEVER_DIFFERED) ||
        (small[field].includes(text) && large[field].includes(text)),
    );
  const doubts = merged("doubts");
  const decisions = small.variant?.decisions.map(({ decision, calls, differed }, index) => ({
    decision,
    calls: calls + (large.variant?.decisions[index]?.calls ?? 0),
    differed: differed + (large.variant?.decisions[index]?.differed ?? 0),
  }));
  return {
    ...small,
    verdict: doubts.length === 0 ? "held" : "unknown",
    doubts,
    warnings: merged("warnings"),
    variant: small.variant && { ...small.variant, decisions: decisions ?? [] },
    rows: small.rows.map((row, index) => {
      const { exhausted, isComplete } = large.rows[index] ?? row;
      return {
        ...row,
        exhausted: Math.min(row.exhausted, exhausted),
        isComplete: row.isComplete && isComplete,
      };
    }),
    states: small.states + large.states,
    comparedPaths: doubts.length === 0 ? small.comparedPaths + large.comparedPaths : 0,
  };
}
