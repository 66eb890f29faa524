/**
 * Starts generated, untidy clusters as ordinary Kafka processes on loopback, audits each once, and then kills
 * each running broker in turn. For every topic and group, it compares whether it stops with the audit's
 * prediction. Run `npm run bench -- audit-kills`. It exits with 1 if a prediction is wrong.
 *
 * A topic has stopped if a partition that took writes with `acks=all` no longer does, and a group if it can no
 * longer commit. `--only 2,4` selects clusters, `--seed` generates others, and `--save` keeps their snapshots in
 * a folder. `--patience` is the number of seconds without any recovery after which the rest counts as stopped.
 */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import fc from "fast-check";
import { readLiveCluster } from "../../../extensions/audit/cli/live-cluster.ts";
import { INCIDENTS } from "../../../extensions/audit/incidents.ts";
import { assemble } from "../../../extensions/audit/reading/assemble.ts";
import { boundsOf } from "../../../extensions/audit/reading/bounds.ts";
import {
  confirmationOf,
  exposureReport,
} from "../../../extensions/audit/screens/audit-exposure.ts";
import { type Exposure, exposuresOf } from "../../../extensions/audit/state/exposure.ts";
import type { System } from "../../../extensions/audit/system.ts";
import { memoryDisk } from "../../../extensions/audit/testing/memory-disk.ts";
import { timingOf } from "../../../extensions/audit/timing.ts";
import { Trials } from "../../../extensions/audit/trials.ts";
import { releaseFolder } from "../../../extensions/real-kafka/install/kafka-jars.ts";
import {
  type Configuration,
  configure,
} from "../../../extensions/serve/describe/testing/configured.ts";
import { RealCluster } from "../../../extensions/serve/testing/real-cluster.ts";
import { readFiles } from "../../../extensions/settings-files/system/files.ts";
import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { inlineRunner } from "../../../src/campaign/workers/runners.ts";
import { distinctBy } from "../../../src/util/group-by.ts";
import { failing, type Probe, withClient } from "./probes.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "1,2,3,4,5" },
    seed: { type: "string", default: "1" },
    patience: { type: "string", default: "10" },
    save: { type: "string" },
  },
});
const PATIENCE_MS = Number(values.patience) * 1_000;
const SESSION_MS = 6_000;
const STARTUP_MS = 180_000;
const GROUPS = ["app-a", "app-b", "app-c", "app-d"];
const SHAPES = [
  { release: "4.4.0", ids: [1, 2, 3, 4], voters: [1, 2, 3], down: 4 },
  { release: "3.9.2", ids: [0, 10, 11], voters: [], down: 10 },
  { release: "4.4.0", ids: [5, 7, 21], voters: [7], down: null },
  { release: "4.4.0", ids: [1, 2, 101], voters: [3000], down: null },
  { release: "3.9.2", ids: [1, 2, 3], voters: [1, 2, 3], down: 3 },
];
type Shape = (typeof SHAPES)[number];
const total = { right: 0, wrong: 0, stopped: 0, kills: 0 };

function generate({ release, ids, voters }: Shape, firstSeed: number): Configuration {
  let seed = firstSeed;
  const sample = <Value>(arbitrary: fc.Arbitrary<Value>): Value =>
    fc.sample(arbitrary, { seed: seed++, numRuns: 5, unbiased: true }).at(-1) as Value;
  const pick = <Value>(...choices: Value[]): Value => sample(fc.constantFrom(...choices));
  const placed = (length: number, factor: number): number[][] =>
    Array.from({ length }, () =>
      sample(fc.shuffledSubarray(ids, { minLength: factor, maxLength: factor })),
    );
  const hasRacks = pick(true, true, false);
  const common = {
    "offsets.topic.num.partitions": GROUPS.length,
    "auto.create.topics.enable": false,
    "broker.heartbeat.interval.ms": 1_000,
    "zookeeper.session.timeout.ms": SESSION_MS,
  };
  const topics = Array.from({ length: 8 }, (_, i) => ({
    name: `topic-${i}`,
    replicas: placed(pick(1, 2, 3), pick(1, 2, 3, 3)),
    config: {
      ...(pick(true, false) && { [MIN_ISR]: pick(1, 2, 3) }),
      ...(pick(true, false, false) && { [UNCLEAN]: true }),
    },
  }));
  return {
    release,
    voters,
    common,
    sessionMs: SESSION_MS,
    brokers: ids.map((id) => ({
      id,
      config: { ...common, ...(hasRacks && { "broker.rack": pick("a", "b", "c") }) },
    })),
    clusterWide: { [MIN_ISR]: pick(1, 2, 2) },
    topics: [
      { name: "__consumer_offsets", replicas: placed(GROUPS.length, pick(1, 2, 3)), config: {} },
      ...topics,
    ],
  };
}

/** Returns the option that shares a release's classes. A broker writes their archive once, as it exits. */
async function classSharing(release: string): Promise<string> {
  const archive = join(releaseFolder(release), "ordinary-broker.jsa");
  if (!existsSync(archive)) {
    const javaOptions = [`-XX:ArchiveClassesAtExit=${archive}`];
    const cluster = await RealCluster.start({
      release,
      brokers: [{ id: 1, config: {} }],
      voters: [1],
      javaOptions,
    });
    await cluster.stopBroker(1).finally(() => cluster.stop());
  }
  return `-XX:SharedArchiveFile=${archive}`;
}

/** Waits until exactly the replicas on these brokers are in sync. Returns false if that takes too long. */
async function settles(
  cluster: RealCluster,
  running: readonly number[],
  withinMs: number,
): Promise<boolean> {
  const isSettledOn = async (id: number): Promise<boolean> => {
    const { topics, brokers } = await withClient(cluster.address(id), (client) =>
      client.metadata(null),
    );
    return (
      brokers.length === running.length &&
      topics
        .flatMap(({ partitions }) => partitions)
        .every(({ replicaNodes, isrNodes, leaderId }) =>
          replicaNodes.every(
            (replica) =>
              running.includes(replica) === (leaderId >= 0 && isrNodes.includes(replica)),
          ),
        )
    );
  };
  for (const deadline = Date.now() + withinMs; Date.now() < deadline; await pause(1_000)) {
    if ((await Promise.all(running.map((id) => isSettledOn(id).catch(() => false)))).every(Boolean))
      return true;
  }
  return false;
}

/** A cluster cannot list a group whose coordinator is offline, so only such a group gets a consumer's file. */
async function audit(bootstrapServer: string, number: number): Promise<System> {
  const { text = "" } = (await readLiveCluster({ bootstrapServer }, ".")) ?? {};
  if (values.save) writeFileSync(join(values.save, `cluster-${number}.json`), text);
  const unlisted = GROUPS.filter((group) => !text.includes(group));
  const files = {
    text,
    ...Object.fromEntries(unlisted.map((group) => [`${group}.properties`, `group.id=${group}`])),
  };
  const readings = readFiles(Object.keys(files), memoryDisk(files));
  const given = { overrides: [{ key: "rate", value: "2" }] };
  return boundsOf(assemble(readings, given), readings, given).safe;
}

function compare(
  event: string,
  probes: readonly Probe[],
  stopped: readonly Probe[],
  predicted: readonly Exposure[],
): void {
  const names = distinctBy(probes, ({ name }) => name).map(({ name }) => name);
  const observed = names.filter((name) => stopped.some((probe) => probe.name === name));
  const wrong = names.filter(
    (name) => observed.includes(name) !== predicted.some((exposure) => exposure.name === name),
  );
  total.right += names.length - wrong.length;
  total.wrong += wrong.length;
  total.stopped += observed.length;
  console.log(
    `  ${event}: stopped [${observed}]; ${wrong.length > 0 ? `WRONG for ${wrong}` : "as predicted"}`,
  );
}

async function killEach(
  cluster: RealCluster,
  configured: Configuration,
  { ids, down }: Shape,
  number: number,
): Promise<System> {
  const serversOf = (some: readonly number[]): string =>
    some.map((id) => cluster.address(id)).join();
  const probes: Probe[] = [
    ...configured.topics
      .slice(1)
      .flatMap(({ name, replicas }) =>
        replicas.map((_, partition): Probe => ({ kind: "topic", name, partition })),
      ),
    ...GROUPS.map((name): Probe => ({ kind: "group", name, partition: 0 })),
  ];
  const running = ids.filter((id) => id !== down);
  const settle = async (some: readonly number[]): Promise<void> => {
    if (!(await settles(cluster, some, STARTUP_MS)))
      throw new Error("the replicas are not in sync");
  };
  await configure(cluster, configured);
  if ((await failing(probes, serversOf(ids), STARTUP_MS)).length > 0)
    throw new Error("the cluster does not work");
  await settle(ids);
  if (down !== null) await cluster.killBroker(down);
  await settle(running);
  const system = await audit(serversOf(running), number);
  const exposures = exposuresOf(system);
  for (const exposure of exposures) console.log(`    ${exposureReport(exposure).text}`);
  const broken = await failing(probes, serversOf(running), PATIENCE_MS);
  compare(
    "now",
    probes,
    broken,
    exposures.filter(({ offline, belowMinIsr }) => offline.length + belowMinIsr.length > 0),
  );
  for (const victim of running) {
    const others = running.filter((id) => id !== victim);
    await cluster.killBroker(victim);
    total.kills++;
    // Without a quorum, the metadata never changes.
    await settles(cluster, others, 2 * SESSION_MS + PATIENCE_MS);
    const stopped = await failing(
      probes.filter((probe) => !broken.includes(probe)),
      serversOf(others),
      PATIENCE_MS,
    );
    compare(
      `without broker ${victim}`,
      probes,
      stopped,
      exposures.filter(({ stoppedBy }) => stoppedBy.brokers.includes(victim)),
    );
    if (victim === running.at(-1)) break;
    await cluster.restartBroker(victim);
    await settle(running);
    if ((await failing(stopped, serversOf(running), STARTUP_MS)).length > 0)
      throw new Error("the repair did not help");
  }
  return system;
}

for (const number of values.only.split(",").map(Number)) {
  const shape = SHAPES[(number - 1) % SHAPES.length] as Shape;
  console.log(`cluster ${number}: ${JSON.stringify(shape)}`);
  const configured = generate(shape, Number(values.seed) * 1_000_000 + number * 1_000);
  const cluster = await RealCluster.start({
    ...configured,
    javaOptions: [await classSharing(shape.release)],
  });
  const system = await killEach(cluster, configured, shape, number).finally(() => cluster.stop());
  const options = {
    incidents: INCIDENTS.slice(0, 1),
    runner: inlineRunner(),
    onTrial() {},
    now: () => 0,
  };
  const { summary, warnings } = confirmationOf(
    await new Trials(options, timingOf(system)).impactsOn(system, { from: 1, to: 1 }),
  );
  console.log(`  on the model, ${[summary, ...warnings].join("\n  ")}`);
  if (warnings.length + total.wrong > 0) process.exitCode = 1;
}
console.log(
  `${total.right} of ${total.right + total.wrong} predictions held, over ${total.kills} kills and ${total.stopped} stops`,
);
