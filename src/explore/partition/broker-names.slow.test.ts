/** A counterexample on the user's brokers has the same harm as on those that the search numbers from 1. */
import { expect, it } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { RandomStreams } from "../../sim/index.ts";
import { seeds, sized } from "../../util/testing/samples.ts";
import { ownReplicasOf } from "./broker-names.ts";
import { confirm } from "./confirm.ts";
import { questionsOf, withTimeouts } from "./question.ts";
import { searchOf } from "./row-search.ts";
import { USUAL_PREMISE } from "./rules/premise.ts";
import { SmallPartition } from "./small-partition.ts";

function questionWith(kafka, cluster, topic, added = []) {
  const text = `kafka: "${kafka}"
cluster: { ${cluster} }
topics: [{ name: orders, ${topic}, config: { unclean.leader.election.enable: true } }]
producers: [{ config: { enable.idempotence: false } }]`;
  const resolved = prepareText(text, "mine", { overrides: [], extensions: [] }).scenarioFor("1");
  return questionsOf(resolved, null, { ...USUAL_PREMISE, added })[0];
}

it("gives a topic without an assignment the first brokers of its racks", () => {
  const cluster = "brokers: 6, firstBroker: 101, racks: [a, a, a, b, b, b]";
  const question = questionWith("4.4", cluster, "replicationFactor: 3");
  expect(ownReplicasOf(question)).toEqual([101, 104, 102]);
});

const CASES = [
  ["3.9", "brokers: 9", [9, 2, 5], false, []],
  ["4.4", "brokers: 3, firstBroker: 0", [0, 2, 1], true, []],
  ["3.9", "brokers: 7, firstBroker: 0", [6, 0, 3], true, []],
  ["4.4", "brokers: 6, racks: [a, b]", [6, 3, 4], false, ["rack", "reassign"]],
];

it.each(seeds([1], 5).flatMap((seed) => CASES.map((row) => [...row, seed])))(
  "confirms on Kafka %s with %s and the replicas %j",
  (kafka, cluster, replicas, timesOut, added, seed) => {
    const usual = questionWith(kafka, cluster, `replicas: [[${replicas}]]`, added);
    const question = timesOut ? withTimeouts(usual) : usual;
    const numbered = { ...question, topic: { ...question.topic, replicas: [[1, 2, 3]] } };
    const partition = new SmallPartition(question.claim);
    const paths = [...searchOf(partition, "none", 2, 8000).run()].filter(({ path }) => path);
    const random = new RandomStreams(String(seed)).stream("paths");
    let confirmed = 0;
    for (let count = 0; count < sized(1, 5); count++) {
      const steps = random.pick(paths).path.map(({ step }) => step);
      const [expected, found] = [numbered, question].map((own) =>
        confirm(own, partition, steps, { extensions: [] }),
      );
      if (expected === null) continue;
      confirmed++;
      const ids = [...replicas, Math.max(...replicas) + 1];
      const renamed = expected.steps.map(({ step }) =>
        step.replaceAll(/\bb(\d)/g, (_, number) => `b${ids[number - 1]}`),
      );
      expect(found?.steps.map(({ step }) => step)).toEqual(renamed);
      expect(found?.cause, `${renamed}`).toBe(expected.cause);
    }
    expect(confirmed).toBeGreaterThan(0);
  },
  300_000,
);
