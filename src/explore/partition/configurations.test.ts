import { expect, test } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { splitOf } from "./placements.ts";
import { questionsOf } from "./question.ts";
import { readPremise } from "./read-premise.ts";

function questionsFor({ cluster = "", topic = "", admin = "", more = "" }, flags = {}) {
  const text = `cluster: { brokers: 4, config: { min.insync.replicas: 2 }, ${cluster} }
topics: [{ name: a, ${topic} }]
producers: [{}]
admin: [${admin}]
${more}`;
  const resolved = prepareText(text, "a.yaml", { overrides: [] }).scenarioFor("1");
  return questionsOf(resolved, null, readPremise({ also: [], ...flags }).premise);
}

/** Such as "a 3/2 unclean": the topic, its replicas and its minimum. */
function summaryOf({ claim: { topic, replicas, topicConfig } }) {
  const unclean = topicConfig["unclean.leader.election.enable"] ? " unclean" : "";
  return `${topic} ${replicas.length}/${topicConfig["min.insync.replicas"]}${unclean}`;
}

const LOW = "{ min.insync.replicas: 1 }";
const UNCLEAN = "{ unclean.leader.election.enable: true }";
const ASSIGNED = "replicas: [[1, 2, 3]]";

test.each([
  [{ cluster: `brokerConfig: { 4: ${LOW} }` }, ["a 3/1"]],
  [{ cluster: `brokerConfig: { 4: ${LOW} }`, topic: ASSIGNED }, []],
  [{ cluster: `brokerConfig: { 2: ${LOW} }`, topic: "config: { min.insync.replicas: 2 }" }, []],
  [{ cluster: `brokerConfig: { 4: ${UNCLEAN} }`, topic: ASSIGNED }, ["a 3/2 unclean"]],
  [{ cluster: `controllers: 3, brokerConfig: { 4: ${UNCLEAN} }` }, []],
  [
    { cluster: `brokerConfig: { 1: ${LOW}, 2: ${UNCLEAN} }` },
    ["a 3/2 unclean", "a 3/1", "a 3/1 unclean"],
  ],
  [{ admin: `{ at: 1s, reconfigure: b2, set: ${LOW} }` }, ["a 3/1"]],
  [
    {
      admin: `{ at: 1s, configure: a, set: ${LOW} },
        { at: 2s, configure: a, unset: [min.insync.replicas] }, { at: 3s, configure: a, set: ${UNCLEAN} }`,
    },
    ["a 3/1", "a 3/2 unclean"],
  ],
  [
    { admin: `{ at: 2s, configure: a, set: ${LOW} }, { at: 1s, reassign: a-0, to: [4, 1] }` },
    ["a 2/2", "a 2/1"],
  ],
  [{ admin: `{ at: 1s, create-topic: b, replicationFactor: 2, config: ${LOW} }` }, ["b 2/1"]],
  [{ admin: "{ at: 1s, delete-topic: a }" }, ["a 1/2"]],
])("the search takes each configuration of %j", (file, further) => {
  expect(questionsFor(file).map(summaryOf).sort()).toEqual(["a 3/2", ...further].sort());
});

test("a value that every broker overrides is not searched", () => {
  const cluster = `brokerConfig: { 1: ${LOW}, 2: ${LOW}, 3: ${LOW} }`;
  expect(questionsFor({ cluster, topic: ASSIGNED }).map(summaryOf)).toEqual(["a 3/1"]);
});

test("brokers that differ in a setting of their own get separate searches", () => {
  const cluster = "brokerConfig: { 2: { controlled.shutdown.enable: false } }";
  const values = questionsFor({ cluster }).map(
    ({ claim }) => claim.broker["controlled.shutdown.enable"],
  );
  expect(values).toEqual([true, false]);
});

test.each([
  [{ topic: ASSIGNED, more: "zones: { names: [x, y] }" }, ["1+2"]],
  [{ cluster: "racks: [a, b, c, d]", more: "zones: { names: [x, y] }" }, ["1+1+1", "1+2"]],
  [{ cluster: "racks: [x, y]", more: "zones: { names: [x, y] }" }, ["1+2"]],
])("the failure of a rack is also searched for each zone: %j", (file, splits) => {
  const questions = questionsFor(file, { also: ["rack"] });
  expect(questions.map(({ claim }) => splitOf(claim.racks))).toEqual(splits);
});
