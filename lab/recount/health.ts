/** Recounts a cluster's health by looking at it once every millisecond, as a monitoring system would. */
import type { Health } from "../../src/observe/state/health.ts";
import { MILLISECOND } from "../../src/sim/index.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { Trial, type TrialOptions } from "../../src/trial/trial.ts";

const TIMES = ["underReplicated", "underMinIsr", "offline", "noQuorum", "noController"] as const;

type Sample = { readonly [Field in (typeof TIMES)[number]]: number };

function isUp({ world }: Trial, id: number): boolean {
  const node = world.node(id);
  return node.running && !node.paused;
}

function hasQuorum(trial: Trial): boolean {
  const { view, world } = trial;
  const servers = view.isKRaft
    ? [...view.quorum.voters.values()].map(({ node, role, epoch }) => ({
        node,
        epoch,
        leads: role === "leader",
        follows: role === "follower",
      }))
    : [...view.ensemble.servers.values()].map(({ node, state, epoch }) => ({
        node,
        epoch: 0,
        leads: state === "LEADING" && epoch > 0,
        follows: state === "FOLLOWING",
      }));
  const up = servers.filter(({ node }) => isUp(trial, node));
  const isOpen = (a: number, b: number): boolean =>
    world.network.link(a, b).open && world.network.link(b, a).open;
  return up.some((leader) => {
    const followers = up.filter(
      ({ node, epoch, follows }) => follows && epoch === leader.epoch && isOpen(node, leader.node),
    );
    return leader.leads && followers.length + 1 > servers.length / 2;
  });
}

function sampleOf(trial: Trial, controllers: ReadonlyMap<number, number>): Sample {
  const { view, facts, world } = trial;
  const partitions = [...view.topics.values()].flat().flatMap(({ topic, state, assignment }) => {
    if (state === null || assignment === null) return [];
    const configured =
      facts.topics.find(({ name }) => name === topic)?.minInsyncReplicas ??
      facts.minIsrs?.byDefault ??
      1;
    const replicas = assignment.replicas.length;
    return {
      isLed: state.leader >= 0 && view.liveBrokers.size > 0,
      inSync: state.isr.length,
      replicas,
      minIsr: Math.min(configured, replicas),
    };
  });
  const isActive = ([node, incarnation]: [number, number]): boolean =>
    isUp(trial, node) &&
    world.node(node).incarnation === incarnation &&
    (view.isKRaft || view.liveBrokers.has(Number(world.node(node).name.slice(1))));
  return {
    underReplicated: partitions.filter(({ isLed, inSync, replicas }) => isLed && inSync < replicas)
      .length,
    underMinIsr: partitions.filter(({ isLed, inSync, minIsr }) => isLed && inSync < minIsr).length,
    offline: partitions.filter(({ isLed }) => !isLed).length,
    noQuorum: hasQuorum(trial) ? 0 : 1,
    noController: [...controllers].some(isActive) ? 0 : 1,
  };
}

/** The scenario must have no operations or transactions, and must have recovered when its load ends. */
export function compareHealth(options: TrialOptions): {
  readonly result: TrialResult;
  readonly differences: string[];
} {
  const trial = new Trial(options);
  const { world, view } = trial;
  const controllers = new Map<number, number>();
  world.observers.on(
    "ControllerElected",
    (_, node) => void controllers.set(node, world.node(node).incarnation),
  );
  world.observers.on("ControllerResigned", (_, node) => void controllers.delete(node));
  const counts = { isrShrinks: 0, isrExpands: 0 };
  trial.start();
  view.onState(({ state }, before) => {
    if (before === null || state === null) return;
    if (before.isr.some((id) => !state.isr.includes(id))) counts.isrShrinks++;
    if (state.isr.some((id) => !before.isr.includes(id))) counts.isrExpands++;
  });
  const samples: Sample[] = [];
  const end = world.now + Number.parseFloat(trial.scenario.duration) * 1e6;
  for (let at = world.now; at < end && trial.advance(at); at += MILLISECOND)
    samples.push(sampleOf(trial, controllers));
  const isRecovered = TIMES.every((field) => samples.at(-1)?.[field] === 0);
  const recounted = { ...counts };
  const result = trial.finish();
  world.close();
  const health = result.outcome.health as Health;
  const differences = TIMES.flatMap((field) => {
    const time = samples.filter((sample) => sample[field] > 0).length * MILLISECOND;
    // A ZooKeeper leader has its epoch a few round trips before it serves.
    const slack = (field === "noQuorum" ? 60 : 10) * MILLISECOND;
    const isRight = isRecovered
      ? Math.abs(health[field] - time) <= slack
      : health[field] >= time - slack;
    return isRight ? [] : `${field} is ${health[field]}, but the recount has ${time}`;
  });
  for (const field of ["isrShrinks", "isrExpands"] as const) {
    if (isRecovered ? health[field] !== recounted[field] : health[field] < recounted[field])
      differences.push(`${field} is ${health[field]}, but the recount has ${recounted[field]}`);
  }
  for (const [field, most] of Object.entries(health.mostPartitions)) {
    const peak = Math.max(...samples.map((sample) => sample[field as keyof Sample]));
    if (most < peak) differences.push(`${field} peaked at ${most}, but the recount saw ${peak}`);
  }
  return { result, differences };
}
