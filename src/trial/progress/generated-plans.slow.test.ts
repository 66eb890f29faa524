/** No `duration` that cuts a generated plan passes a condition that the whole plan breaks. */
import { expect, test } from "vitest";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { RandomStream, SECOND } from "../../sim/index.ts";
import { seeds } from "../../util/testing/samples.ts";
import { whyUntestable } from "../gate/before-run.ts";
import { decideTrial } from "../gate/question.ts";
import { runTrial } from "../trial.ts";

const CONDITIONS = [
  ...["loss", "duplicate", "reorder", "skip", "reprocessed", "failed-send", "known-bug"],
  ...["lag>20", "lag>100", "unavailable>10s", "unavailable>2m", "p99>5s", "isr-shrinks>1"],
  ...["offline>1m", "under-min-isr>1m", "under-replicated>2m", "resync>30s", "procedure>2m"],
];

/** Returns a scenario, and the time until which its plan lasts at least. */
function generate(random) {
  const at = random.between(5, 20);
  const length = random.between(30, 570);
  const step = Math.floor(length / 4);
  const restart = random.pick(["kill", "stop", "power-off", "pause", "partition"]);
  // Each of the two partitions takes 500 B/s.
  const move = (i, to) => ({ reassign: `orders-${i}`, to, throttle: 4_000 });
  const plans = [
    [
      {
        faults: [
          { [restart]: random.pick(["b1", "b1, b2", "c1"]), at: `${at}s`, for: `${length}s` },
        ],
      },
      length,
    ],
    [
      {
        faults: [
          {
            "rolling-restart": "brokers",
            at: `${at}s`,
            for: `${step}s`,
            ...random.pick([{}, { when: "in sync" }]),
          },
        ],
      },
      4 * step,
    ],
    [
      {
        faults: [
          { [restart]: "b2", at: `${at}s`, for: `${step}s` },
          { stop: "b3", when: "previous ends and in sync", for: `${step}s` },
        ],
      },
      2 * step,
    ],
    [
      {
        admin: [
          { at: `${at}s`, ...move(0, [4, 2, 3]) },
          { when: "previous ends", ...move(1, [2, 3, 4]) },
        ],
      },
      0,
    ],
    [
      {
        admin: [{ at: `${at}s`, ...move(0, [4, 2, 3]), throttle: random.pick([900, 4_000]) }],
        faults: [{ [restart]: "b4", at: `${at + 2}s`, for: `${step}s` }],
      },
      step,
    ],
  ];
  const replacement = {
    faults: [{ kill: "b1", at: `${at}s`, for: "ever" }],
    admin: [{ at: `${at + 25}s`, ...move(0, [4, 2, 3]), throttle: random.pick([900, 4_000]) }],
  };
  const [plan, lasts] = random.pick([...plans, [replacement, 25]]);
  const isKRaft = random.below(2) === 0;
  const scenario = {
    kafka: isKRaft ? "4.4" : "3.9",
    cluster: {
      brokers: 4,
      [isKRaft ? "controllers" : "zookeeper"]: 1,
      config: { "replica.fetch.max.bytes": 4_000, "offsets.topic.num.partitions": 1 },
    },
    topics: [
      {
        name: "orders",
        partitions: 2,
        replicas: [
          [1, 2, 3],
          [2, 3, 1],
        ],
        config: { "min.insync.replicas": 2 },
      },
    ],
    producers: [
      {
        rate: 1,
        padding: 900,
        config: random.pick([{}, { acks: 1, "enable.idempotence": false }]),
      },
    ],
    consumers: [{ group: "billing" }],
    ...plan,
  };
  return { scenario, end: at + lasts };
}

function decisions(fields, seed) {
  const scenario = resolveScenario(parseScenarioFile(JSON.stringify(fields), "s.yaml"), seed);
  const result = runTrial({ scenario, seed });
  const decide = (failOn) => decideTrial({ failOn }, result);
  const isRefused = whyUntestable([], scenario).length > 0;
  return { result, isRefused, plain: decide([]), each: CONDITIONS.map((one) => decide([one])) };
}

test.each(seeds([1, 2, 3], 97))(
  "plan %s",
  (number) => {
    const [seed, random] = [String(number), new RandomStream("plans", String(number))];
    const { scenario, end } = generate(random);
    const whole = decisions(scenario, seed);
    const [, load] = whole.result.phases;
    expect(load.to - load.from).toBeGreaterThanOrEqual(end * SECOND);
    const reasons = [whole.plain, ...whole.each].flatMap(({ untested }) => untested);
    const ofLength = reasons.filter(({ reason, remedy }) =>
      /duration|load (had already )?ended|end of the load/.test(reason + remedy),
    );
    // What never ends under the load has no time to measure, and the trial fails for that.
    expect([whole.isRefused, whole.result.why, whole.plain.exitCode === 1 ? [] : ofLength]).toEqual(
      [false, null, []],
    );
    const moved = whole.result.actions.map(
      ({ from, duration }) => (from + duration - load.from) / SECOND,
    );
    const last = Math.ceil(Math.min(Math.max(end, ...moved), (load.to - load.from) / SECOND)) - 1;
    const broken = CONDITIONS.filter((_, i) => whole.each[i].exitCode === 1);
    for (const duration of [random.between(Math.min(last, 25), Math.min(last, 60)), last]) {
      const cut = decisions({ ...scenario, duration: `${duration}s` }, seed);
      const passed = CONDITIONS.filter((_, i) => cut.each[i].exitCode === 0);
      expect(
        passed.filter((one) => broken.includes(one)),
        `${duration}s of ${JSON.stringify(scenario)}`,
      ).toEqual([]);
    }
  },
  120_000,
);
