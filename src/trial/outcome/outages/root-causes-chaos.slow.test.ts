/**
 * Checks over swarm trials that an outage is never blamed on a healthy node. What was really faulty is
 * read from the simulator's nodes, disks and links after each event, not from what the chains use.
 */

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { type Micros, SECOND, type SimNode, type World } from "../../../sim/index.ts";
import { seeds, sized } from "../../../util/testing/samples.ts";
import { Trial } from "../../trial.ts";
import type { Cause } from "../outcome.ts";
import { causesOf } from "./outages.ts";
import type { RootCause } from "./root-causes.ts";

const SEEDS = seeds(sized(4, 12), 200);
const SWARM = new URL("../../../../scenarios/swarm.yaml", import.meta.url);
/** These faults leave no lasting state on a node or link, so the injector's record stands in for it. */
const STATELESS = /^(half-open|stop|slow|.*-messages)$/;
const CHANGES = /^(Node|Fault)/;

type Health = "down" | "paused" | "machine" | "network";

function healthOf(node: SimNode, world: World): Health[] {
  const { disk } = node;
  const hasBadDisk =
    disk.full ||
    disk.failing ||
    disk.failingPrefixes.length > 0 ||
    disk.extraSyncLatency > 0 ||
    disk.stalledUntil > world.now;
  const links = world.nodes
    .filter((peer) => peer !== node)
    .flatMap(({ id }) => [world.network.link(node.id, id), world.network.link(id, node.id)]);
  const hasBadLink = links.some(
    (link) =>
      !link.open || link.extraLatency !== null || link.lossPerMille + link.bytesPerSecond > 0,
  );
  const found = {
    down: !node.running,
    paused: node.paused,
    machine: hasBadDisk,
    network: hasBadLink,
  };
  return (Object.keys(found) as Health[]).filter((health) => found[health]);
}

/** Runs a trial, and returns its outages with a test of what was faulty in a span. */
function observed(seed: string) {
  const file = parseScenarioFile(readFileSync(SWARM, "utf8"), "swarm.yaml");
  const trial = new Trial({
    scenario: resolveScenario(file, seed, [{ key: "focus", value: "none" }]),
    seed,
    invariants: false,
  });
  const { world } = trial;
  const samples: { at: Micros; nodes: Map<string, Health[]> }[] = [];
  const sample = () => {
    const nodes = new Map(world.nodes.map((node) => [node.name, healthOf(node, world)]));
    samples.push({ at: world.now, nodes });
    world.afterEvent = null;
  };
  world.observers.onAny(({ kind }) => {
    // A process can be killed and restarted within one event.
    if (kind === "NodeKilled") sample();
    if (CHANGES.test(kind)) world.afterEvent = sample;
  });
  const absences: { node: string; from: Micros; to: Micros }[] = [];
  const left = (node: string, from: Micros) => void absences.push({ node, from, to: Infinity });
  const returned = ({ broker }: { broker: number }, _node: number, at: Micros) => {
    for (const one of absences) if (one.node === `b${broker}`) one.to = Math.min(one.to, at);
  };
  world.observers.on("BrokerFenced", ({ broker }, _node, at) => left(`b${broker}`, at));
  world.observers.on("BrokerStarting", ({ broker }, _node, at) => left(`b${broker}`, at));
  world.observers.on(
    trial.scenario.cluster.controllers ? "BrokerUnfenced" : "BrokerRegistered",
    returned,
  );
  /** Goes back to the start of the time in which a broker had yet to rejoin the cluster. */
  const beforeAbsence = (node: string, at: Micros): Micros =>
    absences.find((one) => one.node === node && one.from < at && at <= one.to)?.from ?? at;
  const { outages } = trial.run().outcome;
  const wasFaulty = (node: string, kind: RootCause["kind"], from: Micros, to: Micros) =>
    samples.some(({ at, nodes }, i) => {
      if (at > to || (samples[i + 1]?.at ?? Infinity) < from) return false;
      return nodes.get(node)?.some((health) => kind === "quorum" || health === kind);
    }) ||
    trial.injector.applied.some(
      (fault) =>
        !["down", "paused"].includes(kind) &&
        STATELESS.test(fault.kind) &&
        fault.targets.includes(node) &&
        fault.at <= to &&
        (fault.end ?? Infinity) >= from,
    );
  const hadClockFault = (node: string, before: Micros) =>
    trial.injector.applied.some(
      ({ kind, targets, at }) =>
        /^clock-(jump|offset)$/.test(kind) && targets.includes(node) && at <= before,
    );
  return { outages, wasFaulty, hadClockFault, beforeAbsence };
}

test(`a root cause was really faulty at the time, in ${SEEDS.length} swarm seeds`, () => {
  const wronglyBlamed: string[] = [];
  const time = { all: 0, unknown: 0 };
  let roots = 0;
  for (const seed of SEEDS) {
    const { outages, wasFaulty, hadClockFault, beforeAbsence } = observed(String(seed));
    const check = ({ from, to, root, reason }: Cause, start: Micros) => {
      time.all += to - from;
      if (reason.startsWith("cause unknown")) time.unknown += to - from;
      if (root == null) return;
      roots++;
      if (reason.startsWith("the clock of") && hadClockFault(root.nodes[0], to)) return;
      const since = (node: string) => (root.isOver ? beforeAbsence(node, start) : from);
      if (root.nodes.every((node) => wasFaulty(node, root.kind, since(node), to))) return;
      wronglyBlamed.push(`seed ${seed}, ${from} to ${to}: ${reason}`);
    };
    // A fault that has ended can be blamed only if it lasted until shortly before the outage, or if its
    // broker had not rejoined the cluster by then.
    for (const outage of outages)
      for (const cause of causesOf(outage)) check(cause, outage.from - 2 * SECOND);
  }
  const share = ((100 * time.unknown) / time.all).toFixed(1);
  console.log(`${roots} root causes; ${share}% of the outage time has an unknown cause`);
  expect(wronglyBlamed).toEqual([]);
  expect(roots).toBeGreaterThan(SEEDS.length);
  expect(time.unknown / time.all).toBeLessThan(0.15);
}, 1_200_000);
