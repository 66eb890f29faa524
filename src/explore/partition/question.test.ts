import { expect, test } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { ALL_RELEASES } from "../../scenario/cluster/kafka-release.ts";
import { ownReplicasOf } from "./broker-names.ts";
import { questionsOf } from "./question.ts";
import { USUAL_PREMISE } from "./rules/premise.ts";

test.each(ALL_RELEASES.map(({ name }) => name))(
  "on Kafka %s, a topic that nobody writes to gets the default producer",
  (release) => {
    const producerWith = (producers) => {
      const text = `kafka: "${release}"\ntopics: [{ name: orders }, { name: other }]\n${producers}`;
      const resolved = prepareText(text, "generated", { extensions: [] }).scenarioFor("1");
      return questionsOf(resolved, null)[0].claim.producer;
    };
    const usual = producerWith("producers: [{}]");
    expect(producerWith("")).toEqual(usual);
    expect(producerWith("producers: [{ topics: [other], config: { acks: 0 } }]")).toEqual(usual);
  },
);

test("a reduced topic keeps what the failure of a rack takes, or is rejected", () => {
  const racksOf = (racks, minimum) => {
    const topic = `{ name: orders, replicas: [[1, 2, 3, 4, 5, 6]], config: { min.insync.replicas: ${minimum} } }`;
    const text = `cluster: { brokers: 6, racks: [${racks}] }\ntopics: [${topic}]`;
    const resolved = prepareText(text, "generated", { extensions: [] }).scenarioFor("1");
    return questionsOf(resolved, null, { ...USUAL_PREMISE, added: ["rack"] })[0].claim.racks.join();
  };
  expect(racksOf("a,a,a,a,a,b", 1)).toBe("a,a,a,a,b");
  expect(racksOf("a,a,b,b,b,c", 2)).toBe("a,a,b,b,c");
  expect(() => racksOf("a,b", 3)).toThrow(/Use a property/);
});

test.each(["racks: [r1, r2, r3, r4, r5, r6]", "racks: []"])(
  "a counterexample's brokers are in the zones that the file gives them, with %s",
  (racks) => {
    const zones = { b1: "a", b2: "b", b3: "c", b4: "c", b5: "b", b6: "a" };
    const text = `kafka: "4.4"\ncluster: { brokers: 6, ${racks} }\nzones: { names: [a, b, c], nodes: ${JSON.stringify(zones)} }\ntopics: [{ name: pay }]`;
    const resolved = prepareText(text, "generated", { extensions: [] }).scenarioFor("1");
    const questions = questionsOf(resolved, null, { ...USUAL_PREMISE, added: ["rack"] });
    const ofZones = questions.filter(({ claim }) => claim.racks.every((rack) => rack.length === 1));
    expect(ofZones.length).toBeGreaterThan(0);
    for (const question of ofZones)
      expect(ownReplicasOf(question).map((id) => zones[`b${id}`])).toEqual(question.claim.racks);
  },
);
