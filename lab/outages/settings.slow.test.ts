/** A twin with a shorter timeout shows how long an outage waited for it, and the spans must name it for as long. */
import { expect, test } from "vitest";
import { MILLISECOND, type Micros, RandomStreams, SECOND } from "../../src/sim/index.ts";
import type { Outage } from "../../src/trial/outcome/outcome.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { seeds, sized } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";
import { opaqueSpans, spanProblems } from "./confirm.ts";

/** Backoffs and ZooKeeper's ticks round the end of a wait. */
const ROUNDING: Micros = 3 * SECOND;

function outagesOf(scenario: object, seed: string, config: object = {}): readonly Outage[] {
  const internal = { "offsets.topic.num.partitions": 1, "transaction.state.log.num.partitions": 1 };
  const cluster = { config: { ...internal, ...config } };
  const text = JSON.stringify({ duration: "35s", cluster, ...scenario });
  const options = { scenario: resolved({ text, seed }), seed, invariants: false };
  const { outages } = runTrial(options).outcome;
  expect([...spanProblems(options, outages), ...opaqueSpans(outages)], text).toEqual([]);
  return outages;
}

/** Returns by how much the longest outage is shorter in the twin. */
function gainFrom(setting: string, values: number[], scenario: object, seed: string): Micros {
  const [own, twin] = values.map((value) =>
    outagesOf(scenario, seed, { [setting]: value })
      .toSorted((a, b) => b.to - b.from - (a.to - a.from))
      .at(0),
  );
  const lengthOf = ({ from = 0, to = 0 } = {}): Micros => to - from;
  const gain = lengthOf(own) - lengthOf(twin);
  const [named = 0, namedInTwin = 0] = [own, twin].map((outage) =>
    (outage?.spans ?? [])
      .filter(({ description }) => description.includes(`(${setting})`))
      .reduce((sum, span) => sum + lengthOf(span), 0),
  );
  const details = JSON.stringify({ seed, scenario, spans: own?.spans });
  expect(named, details).toBeGreaterThan(gain - ROUNDING);
  // Another wait can take the place of the shortened one, so the outage itself need not shrink.
  if (named > (values[0] as number) * MILLISECOND - ROUNDING)
    expect(named - namedInTwin, details).toBeGreaterThan(ROUNDING);
  return gain;
}

test("a wait that a shorter session would shorten names the session's timeout", () => {
  const gains = [...seeds(sized(4, 10), 100)].map((seed) => {
    const random = new RandomStreams(String(seed)).stream("settings");
    const kafka = random.pick(["3.9", "4.4"]);
    const config = { "unclean.leader.election.enable": random.chance(2, 3) };
    const scenario = {
      kafka,
      topics: [{ name: "orders", replicas: [[1, 2]], config }],
      producers: [{ rate: 2 }],
      faults: [
        { stop: "b2", at: "2s", for: `${random.between(1, 6)}s` },
        { [random.pick(["kill", "pause"])]: "b1", at: "5s", for: "25s" },
      ],
    };
    const setting = `${kafka === "3.9" ? "zookeeper" : "broker"}.session.timeout.ms`;
    return gainFrom(setting, [18_000, 6000], scenario, String(seed));
  });
  expect(Math.max(...gains)).toBeGreaterThan(2 * ROUNDING);
}, 600_000);

test("a client that starts without a controller waits for the last one's session", () => {
  const gains = [...seeds(sized(3, 6), 60)].map((seed) => {
    const scenario = {
      topics: [{ name: "orders", replicas: [[2, 3]] }],
      producers: [{ rate: 2 }],
      consumers: seed % 2 === 0 ? [{ group: "app" }] : [],
      faults: [{ kill: "controller", at: "0ms", for: seed % 3 === 0 ? "25s" : "1s" }],
    };
    return gainFrom("zookeeper.session.timeout.ms", [18_000, 6000], scenario, String(seed));
  });
  expect(Math.max(...gains)).toBeGreaterThan(2 * ROUNDING);
}, 600_000);

test.each(["3.9", "4.4"])("on Kafka %s, a repeated first rebalance names its delay", (kafka) => {
  const scenario = {
    kafka,
    topics: [{ name: "orders" }],
    producers: [{ rate: 2 }],
    consumers: [{ group: "app", count: 2, protocol: "classic" }],
    faults: [{ stop: "leader(__consumer_offsets-0)", at: "5s", for: "8s" }],
  };
  const gain = gainFrom("group.initial.rebalance.delay.ms", [6000, 500], scenario, "1");
  expect(gain).toBeGreaterThan(2 * ROUNDING);
});

test("a leader's wait for a former transaction coordinator is a state of its own", () => {
  const scenario = {
    kafka: "4.4",
    topics: [{ name: "accounts", partitions: 3 }],
    transfers: { count: 2, rate: 4 },
    faults: [{ "power-off": "leader(__transaction_state-0)", at: "5s", for: "20s" }],
  };
  const spans = [...seeds(3, 30)]
    .flatMap((seed) => outagesOf(scenario, String(seed)))
    .flatMap(({ spans }) => spans);
  expect(spans.map(({ description }) => description).join()).toContain("the former coordinator");
}, 600_000);
