import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { brokerConfig } from "../../model/kafka/config.ts";
import { kafkaDecisions } from "../../model/kafka/releases.ts";
import { replacedBy } from "../../model/variants/registry.ts";
import { formatQuorumStep, QUORUMS } from "../../scenario/steps/quorum-steps.ts";
import { RandomStreams } from "../../sim/index.ts";
import { sized } from "../../util/testing/samples.ts";
import { quorumQuestions } from "../testing/quorum-questions.ts";
import { KNOWN_BUG, PackedQuorum } from "./packed-quorum.ts";
import { QuorumConformance } from "./quorum-conformance.ts";
import { SmallKRaft } from "./small-kraft.ts";

const conformanceOf = (question) =>
  new QuorumConformance(question, { variant: question.variant?.variant, extensions: [] });

/** The fewest faults that undo a commit, and the shortest path for each harm. */
function firstConflicts(quorum, mostFaults) {
  const packed = new PackedQuorum(quorum);
  for (let faults = 0; faults <= mostFaults; faults++) {
    const paths = new Map();
    for (const { kind, harm, path } of packed.search(faults).run()) {
      if (kind === "harm" && harm !== KNOWN_BUG && !paths.has(harm))
        paths.set(harm, packed.stepsOf(path));
    }
    if (paths.size > 0) return { faults, paths };
  }
  return { faults: null, paths: new Map() };
}

describe.each(QUORUMS)("the small quorum of %s", { timeout: 600_000 }, (quorum) => {
  it("agrees with the full model after every step of random paths", () => {
    const property = fc.property(quorumQuestions(quorum, [3, 4, 5]), fc.nat(), (question, seed) => {
      const conformance = conformanceOf(question);
      const path = conformance.randomPath(new RandomStreams(String(seed)).stream("paths"), 40);
      const { disagreement } = conformance.compare(path);
      expect(
        disagreement && { ...disagreement, steps: disagreement.steps.map(formatQuorumStep) },
      ).toBeNull();
    });
    fc.assert(property, { numRuns: sized(8, 300), endOnFailure: true });
  });

  it("has only conflicts that fail a trial of the full model", () => {
    let conflicts = 0;
    const property = fc.property(quorumQuestions(quorum, [3]), (question) => {
      const conformance = conformanceOf(question);
      for (const path of firstConflicts(
        conformance.small,
        quorum === "kraft" ? 2 : 1,
      ).paths.values()) {
        const { disagreement, result } = conformance.compare(path);
        expect([disagreement, result.verdict]).toEqual([null, "violated"]);
        conflicts++;
      }
    });
    fc.assert(property, { seed: 2, numRuns: 20, endOnFailure: true });
    expect(conflicts).toBeGreaterThan(2);
  });
});

describe("the search of the KRaft quorum", { timeout: 600_000 }, () => {
  it("finds the same harm, with as many faults and steps, if controllers do not change places", () => {
    const summary = (small) => {
      const { faults, paths } = firstConflicts(small, 2);
      return [faults, paths.get("loss")?.length, paths.get("divergence")?.length];
    };
    const property = fc.property(quorumQuestions("kraft", [3]), (question) => {
      const { small } = conformanceOf(question);
      const reduced = summary(small);
      small.isSymmetric = false;
      expect(summary(small)).toEqual(reduced);
    });
    fc.assert(property, { seed: 3, numRuns: sized(5, 15), endOnFailure: true });
  });

  it.each([
    [null, null],
    ["quorum-ignores-logs", 1],
    ["voter-votes-twice", 3],
    ["former-epochs-are-counted", 3],
  ])("agrees with the published answer for the planted bug %s", (variant, faults) => {
    const { quorum } = kafkaDecisions(brokerConfig(), replacedBy(variant));
    const small = new SmallKRaft(3, quorum, { leader: 1, epoch: 1, position: 0 });
    expect(firstConflicts(small, 3).faults).toBe(faults);
  });
});
