/** The parts of a rollout that need no JVM. lab/real-kafka/rollouts has the trials on real Kafka. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { COMMAND_EXTENSIONS } from "../../../entries/command-extensions.ts";
import { findScenario, prepare } from "../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../entries/trials.ts";
import { Deployments } from "../../../extensions/real-kafka/nodes/deployments.ts";
import { MetadataCopies } from "../../../extensions/real-kafka/rollout/metadata-copies.ts";
import { MigrationChecks } from "../../../extensions/real-kafka/rollout/migration-checks.ts";
import { cutSteps } from "../../../src/analysis/shrink/rollout.ts";
import { shippedRollouts } from "../../../src/campaign/library.ts";
import { Stream } from "../../../src/checks/testing/stream.ts";
import { WaiverRegistry } from "../../../src/checks/waivers/registry.ts";
import { MigrationStory } from "../../../src/checks/waivers/testing/rollout-premises.ts";
import { forScenarios, readRequest } from "../../../src/cli/request/request-options.ts";
import { GENERAL_FAULT_KINDS } from "../../../src/faults/plan.ts";
import { BROKER_DEFAULTS } from "../../../src/model/kafka/config.ts";
import { clusterFacts } from "../../../src/scenario/facts.ts";
import { cellAt } from "../../../src/scenario/rollout/search.ts";
import { settingWarnings } from "../../../src/scenario/settings/names/relevance.ts";
import { SECOND } from "../../../src/sim/index.ts";
import { ClusterWatch } from "../../../src/trial/outcome/health/cluster-watch.ts";
import { stepResults } from "../../../src/trial/outcome/health/rollout-steps.ts";
import { PastState } from "../../../src/trial/outcome/outages/past-state.ts";
import { handover } from "../../../src/trial/outcome/waits/leadership.ts";
import { Trial } from "../../../src/trial/trial.ts";

const io = { cwd: ".", extensions: COMMAND_EXTENSIONS };

/** `scenario` is a shipped name, or lines of YAML. */
function prepared(scenario: string, given = {}) {
  const text = `name: a\ndescription: a\ntopics: [{ name: orders }]\n${scenario}`;
  const source = scenario.includes(":")
    ? { argument: "a.yaml", file: "a.yaml", text }
    : findScenario(scenario, ".");
  const options = { real: true, ...given };
  const flags = forScenarios(readRequest(options, io, [source]), [source], options, io);
  const trial = prepare({ ...flags, source });
  return (seed: string) => ({ ...trial.scenarioFor(seed), real: flags.kafka?.real });
}

const resolved = (scenario: string, given = {}, seed = "1") => prepared(scenario, given)(seed);

test.each([
  ["60s", "expected", ["election-connections-dead"]],
  ["20m", "passed", []],
])(
  "half-open connections between all ZooKeeper servers, with %s to converge",
  (converge, status, waivers) => {
    const text = `converge: ${converge}\nduration: 20s\nproducers: [{ rate: 1 }]\nfaults: [{ half-open: zookeeper, at: 1s }]`;
    const result = runTrial({
      scenario: resolved(text, { real: undefined, mode: "zookeeper" }),
      seed: "1",
    });
    expect([result.status, [...new Set(result.outside.map(({ waiver }) => waiver))]]).toEqual([
      status,
      waivers,
    ]);
  },
);

test.each([
  ["b3", 11.5, "the rollout shut down b3"],
  ["b2", 11.5, undefined],
  ["b3", 20, undefined],
])(
  "after a shutdown of %s, a wait for b3's successor at %ds has the root: %s",
  (server, at, root) => {
    const { scenario } = resolved("duration: 1s", { real: undefined });
    const { world, view } = new Trial({ scenario: { scenario, drawn: [] }, seed: "1" });
    const watch = new ClusterWatch(world, view);
    watch.shutdowns.push({ server, at: 10 * SECOND });
    watch.machineAt = () => "running";
    watch.statesOf = () => [
      { at: 0, leader: 3, replicas: [1, 2, 3] },
      { at: 11 * SECOND, leader: 1, replicas: [1, 2, 3] },
    ];
    const state = new PastState(
      { watch, facts: clusterFacts(scenario), faults: [] },
      at * SECOND,
      at * SECOND,
    );
    expect(handover(state, "orders-0")?.root?.description).toBe(root);
  },
);

describe("a scenario with a rollout", () => {
  // The names come from `KafkaConfig.configDef()` of both releases.
  test.each(
    `controlled.shutdown.max.retries=7 eligible.leader.replicas.enable=true
    inter.broker.protocol.version=3.6 leader.imbalance.per.broker.percentage=20 log.message.format.version=3.0
    log.message.downconversion.enable=false log.message.timestamp.difference.max.ms=1000 transaction.version=1
    offsets.commit.required.acks=1 reserved.broker.max.id=5 zookeeper.connection.timeout.ms=1000
    feature.preVote=false zookeeper.max.in.flight.requests=3 message.timestamp.difference.max.ms=1000`.split(
      /\s+/,
    ),
  )("an upgrade warns of %s, which Kafka 4 does not read", (setting) => {
    const { notes } = resolved("upgrade", { set: [setting] });
    expect(settingWarnings(notes).join()).toContain(setting.split("=")[0]);
  });

  test.each(Object.entries(BROKER_DEFAULTS).filter(([key]) => key.startsWith("feature.")))(
    "warns of %s without a rollout too",
    (key, value) => {
      const { notes } = resolved("healthy", { kafka: "3.9", set: [`${key}=${value}`] });
      expect(settingWarnings(notes).join()).toContain(key);
    },
  );

  test("the search on real Kafka sets none of the model's switches", () => {
    const scenarioFor = prepared("kafka-search");
    for (let seed = 1; seed <= 40; seed++)
      expect(settingWarnings(scenarioFor(`${seed}`).notes).join()).not.toContain("feature.");
  });

  test("takes kraft.version from a settings file", () => {
    const folder = mkdtempSync(join(tmpdir(), "rollout-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "server.properties");
    const levelWith = (text) => {
      writeFileSync(file, text);
      return resolved("upgrade", { config: [file] }).scenario.cluster.config["kraft.version"];
    };
    expect([levelWith("kraft.version=1"), levelWith("num.partitions=2")]).toEqual([1, 0]);
  });

  test("rejects a broker that has a new controller's ID", () => {
    expect(() => resolved("migration", { set: ["cluster.firstBroker=3001"] })).toThrow("reserved");
  });

  test.each(shippedRollouts())(
    "%s starts on 3.9, and its search generates valid faults",
    (name) => {
      for (let seed = 1; seed <= 11; seed++) {
        const { scenario, real, notes } = resolved(
          name,
          { set: ["rollout.search=true"] },
          `${seed}`,
        );
        expect([real, scenario.faults.length, settingWarnings(notes)]).toEqual(["3.9.2", 3, []]);
      }
    },
  );

  test.each([
    ["migration", 300],
    ["upgrade", 200],
  ])("%s has each general kind of fault during each step, twice, in %i seeds", (name, seeds) => {
    const scenarioFor = prepared(name, { set: ["rollout.search=true", "timeouts=fast"] });
    const faults = Array.from(
      { length: seeds },
      (_, i) => scenarioFor(`${i + 1}`).scenario.faults,
    ).flat();
    for (const { name: step, roll } of scenarioFor("1").scenario.rollout.steps) {
      const own = faults.filter(({ when }) =>
        new RegExp(`step ${step}( starts)?$`).test(when.moment),
      );
      const rare = GENERAL_FAULT_KINDS.filter(
        (kind) => own.filter((fault) => fault.kind === kind).length < 2,
      );
      expect(rare, step).toEqual([]);
      // The shortest step lasts 100 ms, and a restart more than a second.
      expect(Math.max(...own.map(({ when }) => when.after))).toBeLessThanOrEqual(
        roll ? SECOND : 99_000,
      );
      const servers = new Set(own.flatMap(({ when }) => /^\w+ shuts/.exec(when.moment) ?? []));
      expect(servers.size, step).toBe(roll ? 3 : 0);
    }
    const hitsEnsemble = faults.some(
      ({ kind, target }) => kind === "half-open" && target === "zookeeper",
    );
    expect(hitsEnsemble).toBe(name === "migration");
  });

  test("shrinks to the steps that the finding needs", () => {
    const steps = [0, 1, 2, 3, 4, 9, null].map((from) => ({ from }));
    const outcome = { finding: { at: 5 }, trial: { cluster: { rollout: { steps } } } };
    const search = cutSteps({ case: resolved("migration"), outcome });
    const tried = [];
    for (let next = search.next(); !next.done; next = search.next(tried.at(-1) >= 4))
      tried.push(next.value.scenario.rollout.steps.length);
    expect(tried).toEqual([5, 4, 3]);
  });

  test("is no pass on the model", () => {
    expect(() => resolved("migration", { real: undefined })).toThrow(
      "npx --no -- trial run migration --real",
    );
    expect(runTrial({ scenario: resolved("upgrade"), seed: "1" }).why).toContain("--real");
  });

  test.each([
    ["{ roll: b4 }", "has no b4"],
    ["{ roll: b1, wait: 1s }", "exactly one of"],
    ["{ roll: brokers, kafka: 4.4 }", "b1 is in ZooKeeper mode"],
    ["{ roll: ctl1, mode: zookeeper }", "retire the controllers"],
    ["{ features: 9.9 }", "found 9.9"],
    ["{ set-znode: /a }", "go together"],
    ["{ name: a, wait: 1s }, { name: a, wait: 1s }", "already named"],
    ["{ wait: 1s }", 'no step "2"'],
  ])("rejects %s", (steps, message) => {
    const fault = steps === "{ wait: 1s }" ? "faults: [{ kill: b1, when: step 2 starts }]" : "";
    expect(() => resolved(`rollout: { controllers: 1, steps: [${steps}] }\n${fault}`)).toThrow(
      message,
    );
  });
});

test.each([1, 4, 9, 11, GENERAL_FAULT_KINDS.length])(
  "every prefix of the search is even over %i steps",
  (steps) => {
    const [ofSteps, ofKinds] = [Array(steps).fill(0), GENERAL_FAULT_KINDS.map(() => 0)];
    const cells = new Set();
    for (let place = 0; place < steps * GENERAL_FAULT_KINDS.length; place++) {
      const { step, kind } = cellAt(place, steps);
      ofSteps[step]++;
      ofKinds[GENERAL_FAULT_KINDS.indexOf(kind)]++;
      for (const counts of [ofSteps, ofKinds])
        expect(Math.max(...counts) - Math.min(...counts)).toBeLessThan(2);
      expect(cells.add(`${step} ${kind}`).size).toBe(place + 1);
    }
  },
);

test("a record counts for the step in which it was sent", () => {
  const records = {
    sentAt: [1, 9, 10, 12],
    endedAt: [2, 15, 11, 40],
    isAcknowledged: (i) => i < 3,
  };
  const steps = [
    { from: 0, to: 10 },
    { from: 10, to: null },
    { from: null, to: null },
  ];
  expect(stepResults(steps, records, [{ of: "reads", from: 7, to: 30 }])).toMatchObject([
    { acknowledged: 2, unacknowledged: 0, slowestWrite: 6, readOutage: 3 },
    { acknowledged: 1, unacknowledged: 1, slowestWrite: 1, readOutage: 20 },
    { acknowledged: 0, unacknowledged: 0, slowestWrite: 0, readOutage: 0 },
  ]);
});

describe("the checks of a migration", () => {
  function migrate({
    topicId = "id",
    value = "2",
    nextProducerId = 1000,
    rate = 5,
    operation = 3,
    ...partition
  } = {}) {
    const stream = new Stream();
    const { view } = stream.invariants.shadow;
    const found = [];
    const checks = new MigrationChecks(view, new MetadataCopies(view), ({ check }) =>
      found.push(check),
    );
    const story = new MigrationStory("3.9.2", stream)
      .write("/config/topics/orders", '{"version":1,"config":{"min.insync.replicas":"2"}}')
      .write("/config/users/a%40b", '{"config":{"producer_byte_rate":"5","SCRAM-SHA-256":"x"}}')
      .write(
        "/kafka-acl-extended/prefixed/Group/bill",
        '{"acls":[{"principal":"User:a","permissionType":"Deny","operation":"Read","host":"*"}]}',
      )
      .write("/latest_producer_id_block", '{"block_start":"0","block_end":"999"}');
    const state = {
      leader: 1,
      leaderEpoch: 0,
      replicas: [1, 2, 3],
      isr: [1, 2, 3],
      addingReplicas: [],
      removingReplicas: [],
    };
    story.commit(
      { type: "Topic", name: "orders", topicId },
      { type: "Partition", topicId, partitionId: 0, partitionEpoch: 0, ...state, ...partition },
      { type: "Config", resourceName: "orders", name: "min.insync.replicas", value },
      { type: "ProducerIds", nextProducerId },
      {
        type: "NoOp",
        quota: {
          entity: [{ entityType: "user", entityName: "a@b" }],
          key: "producer_byte_rate",
          value: rate,
        },
      },
      {
        type: "NoOp",
        acl: {
          id: "1",
          resourceType: 3,
          resourceName: "bill",
          patternType: 4,
          principal: "User:a",
          host: "*",
          operation,
          permissionType: 2,
        },
      },
    );
    return { story: story.dualWrite(), checks, found };
  }

  test.each([
    { topicId: "other" },
    { replicas: [2, 1, 3] },
    { leader: 2 },
    { leaderEpoch: 1 },
    { isr: [1, 2] },
    { value: "1" },
    { value: null },
    { nextProducerId: 999 },
    { rate: 6 },
    { operation: 4 },
  ])("a copy with %j fails", (change) => {
    expect(migrate(change).found).toEqual(["MigrationKeepsMetadata"]);
  });

  test.each([
    ["catches up", []],
    ["is hindered", []],
    ["lags", ["DualWriteKeepsUp"]],
  ])("ZooKeeper %s", (how, expected) => {
    const { story, checks, found } = migrate();
    story.commit({ type: "PartitionChange", topicId: "id", partitionId: 0, isr: [1, 2] });
    checks.review(0, SECOND, false);
    if (how === "catches up") story.stream.isr(1, 0, [1, 2]);
    checks.review(2 * SECOND, SECOND, how === "is hindered");
    expect(found).toEqual(expected);
  });
});

describe("after an upgrade", () => {
  test("a fix and a newer check count once the last server has restarted", () => {
    const install = (release) => ({ release, version: release });
    const { view } = new Stream().invariants.shadow;
    const deployments = new Deployments(
      resolved("upgrade").scenario,
      view,
      install("3.9.2"),
      install,
    );
    const seen = [];
    deployments.onChange((features) =>
      seen.push([features.registrationLeavesIsr, deployments.unjudged.has("GroupRequestsApplied")]),
    );
    for (const node of ["b1", "b2", "b3", "ctl1", "ctl2", "ctl3"]) {
      deployments.plan(node, undefined, "4.4.0");
      deployments.starting(node);
    }
    expect([seen[1], seen[4], seen[5]]).toEqual([
      [false, true],
      [false, false],
      [true, false],
    ]);
    expect(deployments.suspended.has("GroupRequestsApplied")).toBe(true);
  });

  test("the cluster has the facts, and so the bugs, of a new cluster on that release", () => {
    const install = (release) => ({ release, version: release });
    const stream = new Stream();
    const { view } = stream.invariants.shadow;
    const deployments = new Deployments(
      resolved("upgrade").scenario,
      view,
      install("3.9.2"),
      install,
    );
    const seen = [];
    deployments.onChange((features) => seen.push(features));
    for (const node of ["b1", "b2", "b3", "ctl1", "ctl2", "ctl3", "b1"]) {
      deployments.plan(node, undefined, "4.4.0");
      deployments.starting(node);
    }
    new MigrationStory("4.4.0", stream)
      .dualWrite()
      .commit(
        { type: "FeatureLevel", name: "transaction.version", featureLevel: 2 },
        { type: "FeatureLevel", name: "metadata.version", featureLevel: 30 },
        { type: "FeatureLevel", name: "eligible.leader.replicas.version", featureLevel: 1 },
      );
    expect(seen.at(-1)).toEqual({
      ...clusterFacts(resolved("kafka: 4.4").scenario).features,
      fetchesWithoutEpoch: false,
    });
    expect(deployments.notes).toEqual(["the rollout did not upgrade b1, which already ran 4.4.0"]);
  });

  test("the waiver of a fixed bug covers only the records that it had damaged", () => {
    const facts = { features: { kraft: false } };
    const cause = {
      waives: ["Convergence", "lost-write"],
      bug: { needs: { features: { kraft: false } } },
    };
    const registry = new WaiverRegistry(new Stream().invariants.shadow, facts, [cause]);
    registry.open(cause, { at: 0 });
    registry.open(cause, { at: 0, records: new Set(["a"]) });
    facts.features = { kraft: true };
    registry.featuresChanged(1);
    const subjects = [
      { check: "Convergence" },
      ...["a", "b"].map((record) => ({ check: "lost-write", record })),
    ];
    expect(subjects.map((one) => registry.find({ ...one, at: 2 }) !== null)).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe("real brokers", () => {
  test("get a setting from the scenario, a settings file and --set, but no secret or address", () => {
    const folder = mkdtempSync(join(tmpdir(), "rollout-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "server.properties");
    writeFileSync(file, "log.roll.jitter.ms=7\nssl.key.password=hunter2\nlisteners=SSL://:1\n");
    const cluster =
      "cluster: { config: { num.io.threads: 3 }, brokerConfig: { 2: { num.io.threads: 4 } } }";
    const result = resolved(`mode: kraft\n${cluster}`, {
      config: [file],
      set: ["queued.max.requests=9"],
    });
    const { properties, brokerProperties } = result.scenario.cluster;
    expect(properties).toEqual({
      "num.io.threads": 3,
      "log.roll.jitter.ms": "7",
      "queued.max.requests": "9",
    });
    expect(brokerProperties).toEqual({ 2: { "num.io.threads": 4 } });
    expect(JSON.stringify(result)).not.toContain("hunter2");
    expect(settingWarnings(result.notes).map((one) => one.split(" (")[0])).toEqual([
      "not passed to real Kafka: ssl.key.password",
      "not passed to real Kafka: listeners",
    ]);
  });

  test("get a topic's settings from a settings file and --set", () => {
    const folder = mkdtempSync(join(tmpdir(), "rollout-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "topic.properties");
    writeFileSync(file, "segment.jitter.ms=7\npreallocate=true\n");
    const set = ["index.interval.bytes=9", "topics[orders].config.compression.type=lz4"];
    const { scenario, notes } = resolved("mode: kraft", { config: [`topic=${file}`], set });
    expect(scenario.topics[0].properties).toEqual({
      "segment.jitter.ms": "7",
      "index.interval.bytes": "9",
      "compression.type": "lz4",
    });
    expect(settingWarnings(notes)).toEqual([
      expect.stringContaining("not passed to real Kafka: preallocate"),
    ]);
  });

  test.each(["metadata.log.dir: /a", "replica.selector.class: com.acme.A", 'a: "b\\nlog.dirs=/c"'])(
    "reject %s",
    (line) => {
      expect(() => resolved(`cluster: { properties: { ${line} } }`)).toThrow(
        "not passed to real Kafka",
      );
    },
  );

  test("keep the levels of the release that formatted them", () => {
    expect(resolved("kafka: { version: 4.4, from: 4.0 }").scenario.cluster.features).toEqual({
      "metadata.version": 25,
      "eligible.leader.replicas.version": 0,
      "share.version": 0,
      "streams.version": 0,
    });
  });
});
