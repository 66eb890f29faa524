/** A trial ends when it has settled, and never passes a client that has not recovered. */
import { describe, expect, test } from "vitest";
import { headlineOf } from "../../analysis/summary/headline.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

function run(fields, options = {}) {
  const text = `name: case\ndescription: A case.\nduration: 10s\n${fields}`;
  const scenario = resolveScenario(parseScenarioFile(text, "case.yaml"), "1");
  const result = runTrial({ scenario, seed: "1", ...options });
  const reads = result.history.filter(({ type, final }) => type === "ok" && !final);
  const polled = new Set(
    reads.flatMap((op) => op.value[0]?.records ?? []).map(({ value }) => value),
  );
  return { ...result, headline: headlineOf(result), polled: polled.size };
}

const TOPIC = "topics: [{ name: orders, config: { min.insync.replicas: 2 } }]";
const THREE =
  "sends: [{ at: 1s, to: orders-0 }, { at: 2s, to: orders-0 }, { at: 3s, to: orders-0 }]";

describe("the trial waits", () => {
  test.each(["3.9", "4.4"])("for a restarted leader's old session to end, on Kafka %s", (kafka) => {
    const { status, outcome } = run(`kafka: ${kafka}\n${TOPIC}\nproducers: [{ ${THREE} }]
faults: [{ power-off: leader(orders-0), at: 5s, for: 1s, unsynced: lost }]`);
    expect([status, outcome.acknowledged, outcome.lost]).toEqual(["passed", 3, 0]);
  });

  test.each(["{}", "{ group: billing, processing: 2s }"])(
    "for the consumer %s to catch up",
    (consumer) => {
      const { status, polled } = run(`${TOPIC}\nproducers: [{ rate: 2 }]\nconsumers: [${consumer}]
faults: [{ partition: c1, at: 2s, for: 7s }]`);
      expect([status, polled]).toEqual(["passed", 20]);
    },
  );

  test("for TCP to deliver records that were sent with acks=0", () => {
    const { outcome } = run(`${TOPIC}\nproducers: [{ ${THREE}, config: { acks: 0 } }]
faults: [{ partition: p1, at: 1500ms }]`);
    expect(outcome).toMatchObject({ acknowledged: 3, lost: 0 });
  });
});

describe("a client that does not recover", () => {
  const OUT_OF_RANGE = `${TOPIC}\nproducers: [{ rate: 2 }]
consumers: [{ group: billing, commit: after, config: { auto.offset.reset: none } }]
timeouts: fast
admin: [{ at: 100ms, reset-offsets: billing, position: earliest, of: [orders-0] }, { at: 7s, delete-records: orders-0 }]
faults: [{ kill: c1, at: 0s, for: 2s }, { stop: c1, at: 4s, for: 4s }]`;

  test("is named first if its position has been deleted", () => {
    const { status, headline, outcome, polled } = run(OUT_OF_RANGE);
    expect(polled).toBeGreaterThan(0);
    expect([status, headline]).toEqual([
      "expected",
      expect.stringMatching(/^billing never caught up/),
    ]);
    expect(outcome.stuck).toMatchObject([{ error: "OFFSET_OUT_OF_RANGE", unread: 20 - polled }]);
  });

  test("is named first if its records no longer fit", () => {
    const { status, headline } = run(`${TOPIC}\nproducers: [{ rate: 2, padding: 2000 }]
admin: [{ at: 5s, configure: orders, set: { max.message.bytes: 1000 } }]`);
    expect([status, headline]).toEqual([
      "expected",
      expect.stringMatching(/^p1 still could not write/),
    ]);
  });

  test("is not one whose last sends failed only because of a fault", () => {
    const { status, outcome } = run(`${TOPIC}
producers: [{ ${THREE}, config: { request.timeout.ms: 1000, delivery.timeout.ms: 2000 } }]
faults: [{ kill: brokers, at: 1900ms, for: 5s }]`);
    expect([status, outcome.acknowledged, outcome.stuck]).toEqual(["passed", 1, undefined]);
  });

  test("is not a group whose last commits failed in a member that another has replaced", () => {
    const { status, outcome } = run(`timeouts: fast\ncluster: { config: { group.max.size: 1 } }
${TOPIC}\nproducers: [{ rate: 2 }]\nconsumers: [{ group: billing, commit: async, processing: 400ms }, { group: billing, commit: after }]
faults:
  - { kill: c2, at: 0s, for: 1s }
  - { delay-messages: brokers, peers: c1, type: OffsetCommit.request, by: 2s, at: 1s, for: 2s }
  - { pause: c1, at: 2200ms }`);
    expect([status, outcome.stuck]).toEqual(["expected", undefined]);
  });

  test("is not a stream application whose last commits failed in a member that was removed", () => {
    const { status, outcome } = run(`timeouts: fast
topics: [{ name: orders }, { name: out }]\nproducers: [{ rate: 5, topics: [orders] }]
streams: { count: 2, from: orders, to: out, config: { processing.guarantee: at_least_once } }
faults:
  - { kill: s2, at: 0s, for: 8s }
  - { delay-messages: brokers, peers: s1, type: JoinGroup.request, by: 9s, at: 7s, for: 2s }`);
    expect([status, outcome.stuck]).toEqual(["expected", undefined]);
  });

  test("is expected if its commits expire while the followers' fetches are held", () => {
    const { status, outcome } = run(`timeouts: fast
cluster: { config: { replica.fetch.min.bytes: 100000, offsets.commit.timeout.ms: 5 } }
${TOPIC}\nproducers: [{ rate: 2 }]\nconsumers: [{ group: billing }]`);
    expect([status, outcome.stuck]).toMatchObject([
      "expected",
      [{ of: "commits", reason: expect.stringContaining("offsets.commit.timeout.ms=5") }],
    ]);
  });

  test("is not one whose retries would stay in step with the followers' fetches", () => {
    const { outcome } = run(`${TOPIC}
cluster: { config: { replica.fetch.min.bytes: 100000, replica.fetch.wait.max.ms: 2000 } }
producers: [{ rate: 0.5, config: { delivery.timeout.ms: 500, request.timeout.ms: 400 } }]`);
    expect([outcome.acknowledged, outcome.stuck]).toEqual([0, undefined]);
  });

  test("makes the trial inconclusive if nothing shows why", () => {
    // Healing does not undo this, because it is not a fault.
    const onWorld = ({ world }) => world.at(5e6, () => world.pause(world.nodeNamed("c1")));
    const fields = `${TOPIC}\nproducers: [{ rate: 2 }]\nconsumers: [{}]`;
    const { status, headline } = run(fields, { onWorld });
    expect([status, headline]).toEqual([
      "inconclusive",
      expect.stringContaining("c1 never caught up"),
    ]);
  });
});
