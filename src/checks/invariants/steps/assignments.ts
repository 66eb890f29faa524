/** AssignmentsValid: what Kafka's assignors promise, in a group leader or in a coordinator. */
import type { AssignmentComputed } from "../../../model/protocol/assignment-steps.ts";
import type { GroupPartition } from "../../../model/protocol/consumer-protocol.ts";
import { failure, type Problem, prefixed } from "../../problem.ts";
import type { Invariants } from "../invariant.ts";
import { evaluate, stepRule } from "./step-rule.ts";

export const ASSIGNMENT_STEPS = {
  guarantees: {
    AssignmentsValid: stepRule(
      "An assignor gives each partition to one subscriber and balances the load, and a sticky one lets members keep their share.",
      "KIP-54, KIP-429, KIP-848, [GRP-70], [GRP-71], [GRP-72], [GRP-73], [CGP-20]",
      "no member claims a partition that its topic lacks",
    ),
  },
  watch({ observers, check }) {
    const rule = check("AssignmentsValid");
    observers.onStep("AssignmentComputed", (step, _node, at) => {
      const claims = holders(step, "previous");
      if (!hasSoundInput(step, claims)) return;
      const problem = coverageProblem(step, claims) ?? balanceProblem(step, claims);
      evaluate(rule, at, prefixed(`the ${step.assignor} assignor of ${step.group}`, problem));
    });
  },
} satisfies Invariants;

type Member = AssignmentComputed["members"][number];
/** By partition name. */
type Holders = ReadonlyMap<string, readonly Member[]>;

const nameOf = ({ topic, partition }: GroupPartition): string => `${topic}-${partition}`;

function holders({ members }: AssignmentComputed, field: "previous" | "assigned"): Holders {
  const all = new Map<string, Member[]>();
  for (const member of members) {
    for (const name of member[field].map(nameOf)) all.set(name, [...(all.get(name) ?? []), member]);
  }
  return all;
}

/** Kafka does not validate partition numbers [GRP-75], or the targets that it takes from a classic group. */
function hasSoundInput(
  { assignor, counts, members }: AssignmentComputed,
  claims: Holders,
): boolean {
  if (assignor === "uniform" && [...claims.values()].some(({ length }) => length > 1)) return false;
  return members.every(({ previous }) =>
    previous.every(({ topic, partition }) => partition < (counts.get(topic) ?? Infinity)),
  );
}

function coverageProblem(step: AssignmentComputed, claims: Holders): Problem | null {
  for (const { memberId, topics, assigned } of step.members) {
    const stray = assigned.find(
      ({ topic, partition }) =>
        !topics.includes(topic) || partition >= (step.counts.get(topic) ?? 0),
    );
    if (stray !== undefined)
      return failure(
        "not-subscribed",
        `gave ${nameOf(stray)} to ${memberId}, which cannot read it`,
      );
  }
  const owners = holders(step, "assigned");
  for (const [topic, count] of step.counts) {
    for (let partition = 0; partition < count; partition++) {
      const name = nameOf({ topic, partition });
      const [owner, second] = owners.get(name) ?? [];
      const claimants = step.assignor === "cooperative-sticky" ? claims.get(name) : undefined;
      if (second !== undefined) return failure("assigned-twice", `assigned ${name} twice`);
      if (owner === undefined && claimants === undefined)
        return failure("unassigned", `left ${name} unassigned`);
      if (owner !== undefined && claimants?.includes(owner) === false) {
        const text = `gave ${name} to ${owner.memberId} before its owner had revoked it`;
        return failure("not-revoked", text);
      }
    }
  }
  return null;
}

function unevenness(loads: readonly number[]): Problem | null {
  const isEven = Math.max(...loads) - Math.min(...loads) <= 1;
  return isEven ? null : failure("uneven", `gave equal subscribers ${loads.join(", ")} partitions`);
}

function balanceProblem(step: AssignmentComputed, claims: Holders): Problem | null {
  const { assignor, counts, members } = step;
  if (assignor === "range") {
    const problems = [...counts.keys()].map((name) => {
      const readers = members.filter(({ topics }) => topics.includes(name));
      return unevenness(
        readers.map((one) => one.assigned.filter(({ topic }) => topic === name).length),
      );
    });
    return problems.find((problem) => problem !== null) ?? null;
  }
  const subscriptions = new Set(members.map(({ topics }) => [...topics].sort().join()));
  if (!step.mayBeHomogeneous || subscriptions.size > 1) return null;
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const share = Math.floor(total / members.length);
  for (const { memberId, previous, assigned } of assignor === "roundrobin" ? [] : members) {
    const own = previous.filter(
      (one) => counts.has(one.topic) && claims.get(nameOf(one))?.length === 1,
    );
    const had = new Set(previous.map(nameOf));
    const kept = assigned.filter((one) => had.has(nameOf(one))).length;
    if (kept < Math.min(own.length, share)) {
      const text = `let ${memberId} keep ${kept} of ${own.length} partitions, although its share is ${share}`;
      return failure("not-sticky", text);
    }
  }
  const loads = members.map(({ assigned }) => assigned.length);
  // A cooperative assignment is balanced only once nothing is withheld.
  return loads.reduce((sum, load) => sum + load, 0) < total ? null : unevenness(loads);
}
