/**
 * Crosses workloads with settings that may keep a client failing for good. The history of a longer run shows
 * which clients those are, and the short run must name them in its first line.
 */
import { expect, test } from "vitest";
import { headlineOf } from "../../src/analysis/summary/headline.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { resolved } from "../recount/scenarios.ts";

const slow = { processing: "3s", config: { "max.poll.interval.ms": 1500 } };
const twins = { count: 2, protocol: "consumer", config: { "group.instance.id": "same" } };
const batching = { "linger.ms": 900, "request.timeout.ms": 500, "delivery.timeout.ms": 1500 };
const small = { "max.message.bytes": 400 };

/** The clients that may be named, and the scenario's fields. */
const CASES = [
  ...["auto", "after", "before", "async"].flatMap((commit) => [
    [/billing/, { consumers: [{ group: "billing", commit }] }],
    [/billing/, { consumers: [{ group: "billing", commit, ...slow }] }],
    [/billing/, { consumers: [{ group: "billing", commit, ...twins }] }],
    [
      /billing/,
      {
        consumers: [{ group: "billing", commit }],
        partitions: 20,
        broker: { "message.max.bytes": 700 },
      },
    ],
  ]),
  ...["exactly_once_v2", "at_least_once"].flatMap((guarantee) =>
    [{}, { "max.message.bytes": 80 }].map((results) => [
      /streams/,
      {
        results,
        streams: {
          count: 1,
          from: "orders",
          to: "results",
          config: { "processing.guarantee": guarantee },
        },
      },
    ]),
  ),
  ...[{}, batching].map((config) => [
    /p2/,
    { results: small, second: { topics: ["results"], rate: 5, padding: 200, config } },
  ]),
];

function run({ partitions, broker, results, second, ...fields }, duration) {
  const text = JSON.stringify({
    ...{
      name: "stuck",
      description: "A client may never recover.",
      kafka: "4.4",
      timeouts: "fast",
      duration,
    },
    cluster: {
      controllers: 1,
      config: {
        "offsets.topic.num.partitions": 1,
        "transaction.state.log.num.partitions": 1,
        ...broker,
      },
    },
    topics: [
      { name: "orders", partitions },
      { name: "results", config: results },
    ],
    producers: [{ sends: [{ at: "1s", to: "orders-0" }] }, ...(second ? [second] : [])],
    ...fields,
  });
  return runTrial({ scenario: resolved({ text, seed: "1" }), seed: "1" });
}

// The gate has each way to commit with each kind of trouble in turn, streams with one
// guarantee, and all the other clients.
test.each(subset(CASES, (_, i) => i >= 18 || i % 5 === 0))(
  "%s is named if it keeps failing: %j",
  (client, fields) => {
    const { history } = run(fields, "12s");
    const isFailure = ({ type }) => type === "fail" || type === "info";
    const commits = history.filter(({ f, type }) => f === "commit-offsets" && type !== "invoke");
    const keepsFailing =
      history.some((op) => isFailure(op) && op.time > 9e6) ||
      (commits.length > 0 && commits.every(isFailure));
    const result = run(fields, "3s");
    expect(result.status, headlineOf(result)).toMatch(
      keepsFailing ? /expected|inconclusive/ : /passed/,
    );
    if (keepsFailing) expect(headlineOf(result)).toMatch(client);
  },
);

test.each([
  ["session.timeout.ms", { faults: [{ kill: "c1", at: "2s", for: "500ms" }] }],
  ["metadata.max.age.ms", { admin: [{ at: "2s", "add-partitions": "orders", count: 2 }] }],
])("a group gets the time that its own %s needs", (setting, fields) => {
  const config = { [setting]: 310_000, "max.poll.interval.ms": 310_000 };
  const result = run(
    { ...fields, timeouts: "medium", converge: "20s", consumers: [{ group: "billing", config }] },
    "3s",
  );
  expect(result.violations).toEqual([]);
});
