import { expect, test } from "vitest";
import { prepareText } from "../../campaign/trial-request.ts";
import { readPremise } from "../partition/read-premise.ts";
import { faultsWithin } from "./allowed-faults.ts";

/** `faults` are as a file has them, with names as their targets. */
function count(
  faults,
  { cluster = "controllers: 3", harm = "loss", down = 1, more = "", ...flags } = {},
) {
  const list = faults.map((fault) => `{ ${fault}${fault.includes("at:") ? "" : ", at: 1s"} }`);
  const text = `cluster: { ${cluster} }\ntopics: [{ name: a }]\nproducers: [{}]\n${more}\nfaults: [${list.join(", ")}]`;
  const { scenario } = prepareText(text, "a.yaml", { overrides: [] }).scenarioFor("1");
  const { premise, also } = readPremise({ also: [], ...flags });
  const limits = { faults: 2, requiredFaults: 2 };
  const question = {
    scenario,
    premise,
    down,
    harm,
    limits,
    damages: ["none", ...also],
    inputs: [],
  };
  return faultsWithin(question, scenario.faults);
}

const OUTAGE = { harm: "write-outage" };
const RACKS = { cluster: "brokers: 4, racks: [x, y]", only: ["rack"] };
const ZONES = { cluster: "brokers: 4", more: "zones: { names: [x, y] }", only: ["rack"] };

test.each([
  [["kill: b1", "clock-jump: b2, by: 1s"], {}, 2],
  [["kill: b1", "kill: b2", "pause: b3"], {}, null],
  [['partition: "b1, b2"'], {}, 2],
  [["power-off: b1"], {}, null],
  [["power-off: b1"], { also: ["power-off"] }, 1],
  [["crash-point: b1, by: kill"], {}, 1],
  [["crash-point: b1, by: power-off"], {}, null],
  [["power-off: b1", "wipe-disk: b2"], { also: ["power-off", "wipe-disk"] }, null],
  [["lying-fsync: b1"], { also: ["power-off", "wipe-disk"] }, null],
  [["fast-restart: b1"], { only: ["kill"] }, 1],
  [["stop: b1"], { only: ["kill"] }, null],
  [["kill: ctl1"], { only: ["kill"] }, null],
  [["pause: b1"], { only: ["partition"] }, null],
  [["partition: b1"], { only: ["isolate"] }, null],
  [["session-expiry: b1"], { only: ["isolate"] }, 1],
  [["partition: b1"], { atMost: ["isolate=0"] }, null],
  [["kill: b1", "fast-restart: b2"], { atMost: ["kill=1"] }, null],
  [["kill: b1", "kill: b3"], RACKS, 1],
  [["kill: b1"], RACKS, null],
  [["kill: ctl1", "kill: ctl2"], {}, null],
  [["kill: ctl1, for: 1s", "kill: ctl2, at: 9s"], {}, 2],
  [["kill: b1"], { cluster: "controllers: 1, combined: true" }, 1],
  [["kill: b1", "kill: b2"], { cluster: "controllers: 3, combined: true" }, null],
  [["kill: b1", "kill: b3", "kill: zk1", "kill: zk3", "kill: p1"], ZONES, 1],
  [["kill: b1", "kill: b3", "kill: zk1"], ZONES, null],
  [["stop: b1", "stop: b3"], RACKS, null],
  [["stop: b1", "stop: b3"], { cluster: RACKS.cluster, also: ["rack"] }, 1],
  [['partition: "b1, b3", for: 1s'], { cluster: RACKS.cluster, also: ["rack"] }, 1],
  [["kill: b1", "kill: b2, for: 1s"], OUTAGE, 2],
  [["kill: b1", "kill: b2"], OUTAGE, null],
  [["kill: b1", "kill: b2"], { ...OUTAGE, down: 2 }, 2],
  [['partition: b1, peers: "b2, b3"'], OUTAGE, null],
  [['partition: b1, peers: "b2, b3"'], { ...OUTAGE, also: ["lasting-cut"] }, 1],
  [["partition: b1"], { ...OUTAGE, also: ["lasting-cut"] }, null],
  [["disk-hang: b1", "kill: b2"], { ...OUTAGE, also: ["lasting-cut"] }, null],
])("%j with %j counts as %s", (faults, question, expected) => {
  expect(count(faults, question)).toBe(expected);
});
