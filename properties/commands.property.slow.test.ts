/** A model-based test: under any sequence of commands, the partition contains every acknowledged value. */
import * as fc from "fast-check";
import {
  clusterProperty,
  clusters,
  type KafkaSettings,
  type SimulatedCluster,
} from "kafka-trial/fast-check";
import { expect, test } from "vitest";
import { failureOf, RUNS } from "./support/runs.js";

interface Model {
  sent: number;
  readonly acknowledged: (string | null)[];
}

type Command = fc.Command<Model, SimulatedCluster>;

const command = (name: string, run: Command["run"]): Command => ({
  check: () => true,
  run,
  toString: () => name,
});
const broker = fc.constantFrom("b1", "b2", "b3");

function containsAcknowledged(model: Model, cluster: SimulatedCluster) {
  const values = (cluster.consume() ?? []).map(({ value }) => value);
  expect(values.filter((value) => model.acknowledged.includes(value))).toEqual(model.acknowledged);
}

const produce = command("produce", (model, cluster) => {
  const value = `v${model.sent++}`;
  if (cluster.produce(value).status === "acknowledged") model.acknowledged.push(value);
});

const commands = fc.commands(
  [
    fc.constant(produce),
    fc.constant(produce),
    broker.map((name) => command(`kill ${name}`, (_, cluster) => cluster.kill(name))),
    broker.map((name) =>
      command(`partition ${name}`, (_, cluster) => cluster.partition(name, "brokers")),
    ),
    fc
      .shuffledSubarray([1, 2, 3], { minLength: 3 })
      .map((to) => command(`reassign ${to}`, (_, cluster) => cluster.reassign(to))),
    fc.constant(command("advance 5s", (_, cluster) => cluster.advance("5s"))),
    fc.constant(command("heal", (_, cluster) => cluster.heal())),
  ],
  { maxCommands: 12, size: "max" },
);

function property(settings: KafkaSettings, cwd = ".") {
  const cluster = clusters({ partitions: 1, brokers: 3 }).map((shape) => ({ ...shape, settings }));
  const run = (real: SimulatedCluster, sequence: Iterable<Command>) => {
    const model: Model = { sent: 0, acknowledged: [] };
    fc.modelRun(() => ({ model, real }), sequence);
    real.heal();
    containsAcknowledged(model, real);
  };
  return clusterProperty({ cluster, commands }, run, { cwd });
}

test("acks=all keeps every acknowledged value", async () => {
  await fc.assert(property({ acks: "all", "min.insync.replicas": 2 }), RUNS);
});

test("acks=1 loses a value in a few commands", async () => {
  const { values } = await failureOf((cwd) => property({ acks: 1 }, cwd), {
    seed: 1,
    numRuns: 300,
  });
  const steps = [...values[1]].map(String);
  expect(steps).toContain("produce");
  expect(steps.length).toBeLessThanOrEqual(4);
});
