import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { HEALTH } from "../failure/health.ts";
import { HARM_NAMES } from "../outcome/harm-names.ts";
import { whyUntestable } from "./before-run.ts";

const CONDITIONS = ["known-bug", ...HARM_NAMES, ...Object.keys(HEALTH)];
const ON_READERS = ["skip", "reprocessed", "lag"];
const ON_BROKERS = Object.keys(HEALTH).filter((name) => name !== "no-quorum");
const TOPIC = "topics: [{ name: orders }]";

test.each([
  [`${TOPIC}\nproducers: [{}]\nconsumers: [{}]`, []],
  [`${TOPIC}\nproducers: [{}]`, ON_READERS],
  [`${TOPIC}\nproducers: []\ntransfers: { count: 1 }`, ["failed-send"]],
  [
    "cluster: { brokers: 0, zookeeper: 3 }\nzookeeperClients: { count: 1 }",
    ["duplicate", "reorder", "failed-send", ...ON_READERS, ...ON_BROKERS],
  ],
])("each condition is measured or rejected in %j", (text, rejected) => {
  const file = parseScenarioFile(`name: case\ndescription: A case.\n${text}`, "case.yaml");
  const resolved = resolveScenario(file, "1");
  for (const name of CONDITIONS) {
    const condition = name === "lag" ? "lag>1" : name;
    expect(whyUntestable([condition], resolved), name).toHaveLength(
      Number(rejected.includes(name)),
    );
  }
});
