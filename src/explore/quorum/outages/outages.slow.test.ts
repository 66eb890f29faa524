import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { formatQuorumStep, QUORUMS, serverName } from "../../../scenario/steps/quorum-steps.ts";
import { RandomStreams, SECOND } from "../../../sim/index.ts";
import { Trial } from "../../../trial/trial.ts";
import { sized } from "../../../util/testing/samples.ts";
import { QuorumConformance } from "../quorum-conformance.ts";
import { serverIds, stateAfter } from "../small-quorum.ts";
import { outageSearch } from "./outage-search.ts";
import { QuorumRecovery } from "./quorum-recovery.ts";

/** Each needs at least `copies` servers for a commit, and votes only up to an epoch. */
const STRICTER = {
  zookeeper: (copies, lastEpoch) => ({
    zabCommit: ({ acks }, kafka) => acks >= copies && kafka(),
    zabVote: ({ current }, kafka) => current.epoch <= lastEpoch && kafka(),
  }),
  kraft: (copies, lastEpoch) => ({
    kraftCommit: ({ voterEndOffsets }, kafka) => Math.min(voterEndOffsets[copies - 1], kafka()),
    kraftVote: ({ logEnd }, kafka) => logEnd.epoch <= lastEpoch && kafka(),
  }),
};

const questions = (quorum) =>
  fc
    .record({
      size: fc.constantFrom(3, 4, 5),
      kafka: fc.constantFrom("3.9", "4.4"),
      spare: fc.constantFrom(0, 1, 2, 2),
      lastEpoch: fc.constantFrom(0, Infinity, Infinity, Infinity),
    })
    .map(({ size, kafka, spare, lastEpoch }) => {
      const variant = { name: "generated", ...STRICTER[quorum](size - spare, lastEpoch) };
      return { quorum, size, kafka, lastEpoch, features: {}, variant: { variant, file: null } };
    });

const hostOf = ({ variant }) => ({ variant: variant.variant, extensions: [] });

/**
 * Runs a trial without steps, whose timeouts expire by themselves. An idle KRaft leader writes no-op
 * records.
 */
function commitsWithout({ quorum, size, kafka, variant }, killed) {
  const value = {
    name: "killed",
    timeouts: "fast",
    duration: "30s",
    topics: [],
    ...(quorum === "kraft"
      ? { kafka, cluster: { brokers: 1, controllers: size } }
      : { cluster: { brokers: 0, zookeeper: size }, zookeeperClients: { count: 1, rate: 2 } }),
  };
  const scenario = resolveScenario({ file: "killed", value, lineOf: () => null }, "1");
  const trial = new Trial({ scenario, seed: "1", variant: variant.variant });
  const { world, injector } = trial;
  expect(trial.start()).toBe(true);
  trial.advance(world.now + 3 * SECOND);
  for (const server of killed)
    injector.apply({ kind: "kill", at: 0, duration: null, target: serverName(quorum, server) });
  trial.advance(world.now + 10 * SECOND);
  let commits = 0;
  world.observers.on("MetadataCommitted", () => void commits++);
  world.observers.onStep("ZkCommitting", () => void commits++);
  trial.advance(world.now + 10 * SECOND);
  world.close();
  return commits > 0;
}

describe.each(QUORUMS)("the search for outages of %s", { timeout: 600_000 }, (quorum) => {
  it("finds one exactly if killed servers block an ordinary trial", () => {
    const outcomes = new Set();
    const property = fc.property(questions(quorum), fc.constantFrom(1, 1, 2), (question, down) => {
      const { job } = outageSearch(question, { failOn: [], down }, hostOf(question));
      const [row] = [...job.run()].at(-1).report.rows;
      const isBlocked = serverIds(question.size).some(
        (server) =>
          !commitsWithout(question, [server, (server % question.size) + 1].slice(0, down)),
      );
      expect([row.counterexamples.length + row.ofKafka.length > 0, row.unconfirmed]).toEqual([
        isBlocked,
        [],
      ]);
      outcomes.add(isBlocked);
    });
    fc.assert(property, { seed: 1, numRuns: sized(8, 16), endOnFailure: true });
    expect(outcomes.size).toBe(2);
  });

  it("agrees with WritesRecover after random paths and a kill", () => {
    const property = fc.property(questions(quorum), fc.noBias(fc.nat()), (question, seed) => {
      const conformance = new QuorumConformance(question, hostOf(question));
      const { small } = conformance;
      const random = new RandomStreams(String(seed)).stream("paths");
      const path = conformance.randomPath(random, random.below(16));
      const kill = { quorum, kind: "kill", servers: [random.pick(serverIds(question.size))] };
      const recovers = new QuorumRecovery(small).isPossible(stateAfter(small, path), kill.servers);
      const { disagreement, result } = conformance.compareOutage(path, [kill]);
      const failed = result.violations.map(({ check }) => check);
      const steps = [...path, kill].map(formatQuorumStep).join();
      expect([disagreement, failed.includes("WritesRecover")], steps).toEqual([null, !recovers]);
      // A server that never votes may be unable to rejoin after the check.
      if (recovers && question.lastEpoch > 0) expect(failed, steps).toEqual([]);
    });
    fc.assert(property, { seed: 2, numRuns: sized(12, 40), endOnFailure: true });
  });
});

it.each([
  ["exactly a majority", ({ acks, hasLeaderAck }) => hasLeaderAck && acks === 2],
  ["an even count", ({ acks, hasLeaderAck }, kafka) => hasLeaderAck && acks % 2 === 0 && kafka()],
])("finds the outage after the last fault of a leader that waits for %s", (_, zabCommit) => {
  const variant = { variant: { name: "picky", zabCommit }, file: null };
  const question = { quorum: "zookeeper", size: 3, kafka: "3.9", features: {}, variant };
  const { job } = outageSearch(
    question,
    { failOn: ["unavailable"], down: 1, faults: 1 },
    hostOf(question),
  );
  expect([...job.run()].at(-1).report.rows[0].counterexamples).toMatchObject([{ faults: 0 }]);
});
