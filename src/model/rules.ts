/**
 * The Kafka and ZooKeeper rules that comments and tests cite, such as `[REP-41]`, with one sentence
 * each. The data is in `rules.json`.
 */
import data from "./rules.json" with { type: "json" };

export interface Rule {
  /** Such as `REP-41`. */
  readonly id: string;
  readonly description: string;
  /** Heading of its table. */
  readonly section: string;
  /** Why the rule is not modeled. Undefined if it is. */
  readonly leftOut: string | undefined;
}

/** By rule id. A bare prefix such as `GRP` covers that family's uncited rules. */
export const LEFT_OUT: { readonly [rule: string]: string } = data.leftOut;

export const RULES: readonly Rule[] = Object.entries(data.rules).flatMap(([section, rules]) =>
  Object.entries(rules).map(([id, description]) => ({
    id,
    description,
    section,
    leftOut: LEFT_OUT[id],
  })),
);
