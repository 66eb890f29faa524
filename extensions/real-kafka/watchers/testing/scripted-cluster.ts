/** The real backend with all of its watchers and checks, and with scripted servers in place of its JVMs. */
import { onTestFinished, vi } from "vitest";
import { Cluster } from "../../../../src/cluster/cluster.ts";
import { controllerId } from "../../../../src/observe/state/roles.ts";
import { newBatch } from "../../../../src/protocol/records.ts";
import { clusterFacts } from "../../../../src/scenario/facts.ts";
import { resolveScenario } from "../../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../../src/scenario/scenario-file.ts";
import { MILLISECOND } from "../../../../src/sim/index.ts";
import { RealCluster } from "../../cluster.ts";
import { RealMachine } from "../../nodes/real-machine.ts";
import {
  featureLevel,
  heartbeatRequest,
  heartbeatResponse,
  leaderChange,
  partitionChange,
  partitionRecord,
  record,
  registration,
  registrationRequest,
  topicRecord,
  unfencing,
} from "./encodings.ts";
import { Controller, Replica, Server } from "./scripted-servers.ts";

const SCENARIO = {
  name: "scripted",
  description: "Scripted servers.",
  kafka: "4.4",
  timeouts: "fast",
  cluster: { controllers: 3, config: { "min.insync.replicas": 2 } },
  topics: [{ name: "orders", replicationFactor: 3 }],
};
const TURN_MS = 250;

/** A batch of one record with the key `k`. */
export function batchOf(value, producer = {}) {
  return newBatch({ records: [record(value, "k")], ...producer });
}

export class ScriptedCluster {
  findings = [];
  #specs = new Map();

  /** `fields` replace those of the scenario. */
  constructor(fields = {}) {
    const file = { ...SCENARIO, ...fields };
    const { scenario } = resolveScenario(parseScenarioFile(JSON.stringify(file), "test.yaml"), "1");
    const version = `${file.kafka}.2`;
    const installation = { release: version, version, jars: "", formatted: "no-template" };
    this.cluster = new Cluster({
      seed: "1",
      backend: (world) => new RealCluster(world, scenario, { installation, logs: null }),
      checks: { facts: clusterFacts(scenario), report: (finding) => this.findings.push(finding) },
    });
    this.world = this.cluster.world;
    const specs = this.#specs;
    const launch = vi.spyOn(RealMachine.prototype, "launch").mockImplementation(function (context) {
      if (!specs.has(context.node)) this.spec.prepare();
      specs.set(context.node, this.spec);
      this.spec.watcher.started(context);
      return { shutdown: () => context.exit() };
    });
    onTestFinished(() => {
      launch.mockRestore();
      this.world.close();
    });
    this.zooKeepers = this.#start(this.cluster.zooKeepers, Server, 1);
    this.controllers = this.#start(this.cluster.controllers, Controller, controllerId(1));
    this.brokers = this.#start(this.cluster.brokers, Server, 1);
    if (this.controllers.length > 0) this.#elect();
    if (this.zooKeepers.length === 0) this.#boot();
  }

  #start(nodes, Type, firstId) {
    return nodes.map((node, index) => {
      this.world.start(node);
      return new Type(firstId + index, node, this.#specs.get(node.id));
    });
  }

  #elect() {
    const [active, ...voters] = this.controllers;
    this.active = active;
    this.voter = voters.at(-1);
    for (const controller of this.controllers) controller.set();
    active.set({ role: "Candidate", epoch: 1, vote: active.id });
    for (const voter of voters) voter.set({ epoch: 1, vote: active.id });
    active.set({ role: "Leader", vote: -1 });
    for (const voter of voters) voter.set({ role: "Follower", leader: active.id });
    this.commitBatch(leaderChange(active.id));
    active.set({ active: 1 });
  }

  #boot() {
    this.commit(featureLevel("eligible.leader.replicas.version", 1));
    for (const broker of this.brokers) this.join(broker);
    this.replicas = this.createTopic("orders");
    this.leader = this.replicas[0];
    this.follower = this.replicas[2];
  }

  commitBatch(batch, controllers = this.controllers) {
    for (const controller of controllers) controller.append(batch);
    for (const controller of controllers) controller.set({ highWatermark: controller.log.end });
  }

  commit(...records) {
    this.commitBatch(newBatch({ records }));
  }

  /** `changes` precede the registration in its batch. */
  register(broker, { epoch = this.active.log.end, changes = [] } = {}) {
    const incarnation = `${broker.id}/${broker.node.incarnation}`;
    broker.epoch = epoch;
    broker.watcher.heard(registrationRequest(broker.id, incarnation), { node: 0 });
    this.commit(...changes, registration(broker.id, incarnation, epoch));
  }

  heartbeat(broker, offset = this.active.log.end - 1) {
    const request = heartbeatRequest(broker, offset);
    broker.watcher.heard(request, { node: 0 });
    this.active.watcher.served(request);
    this.active.watcher.served(heartbeatResponse(), request);
    this.active.turn();
  }

  join(broker) {
    this.register(broker);
    this.heartbeat(broker);
    this.commit(unfencing(broker));
  }

  applyMetadata() {
    for (const broker of this.brokers) broker.turn(`applied ${this.active.log.end - 1} 1`);
  }

  /** Returns the replicas of its only partition. The first one leads. */
  createTopic(topic) {
    this.commit(topicRecord(topic), partitionRecord(topic));
    const replicas = this.brokers.map((broker) => new Replica(broker, topic));
    for (const replica of replicas) replica.configure();
    this.applyMetadata();
    return replicas;
  }

  /** Commits a change of a partition, which these replicas then apply. */
  change(fields, replicas = this.replicas) {
    this.commit(partitionChange(fields));
    const { state } = this.cluster.view.partition(fields.topic ?? "orders", 0);
    for (const replica of replicas) replica.set(state);
  }

  /** Appends a batch to these replicas, and commits it. The first one leads. */
  write(batch = batchOf("a"), replicas = this.replicas) {
    const [leader, ...followers] = replicas;
    for (const replica of replicas) replica.append(batch);
    for (const follower of followers) follower.fetchFrom(leader);
    leader.set({ highWatermark: leader.log.end });
  }

  restart({ node }) {
    this.world.kill(node);
    this.world.start(node);
  }

  /** Lets time pass, in which each running server has idle turns. */
  wait(ms, eachTurn = () => {}) {
    for (let left = ms; left > 0; left -= TURN_MS) {
      this.cluster.advance(Math.min(left, TURN_MS) * MILLISECOND);
      eachTurn();
      for (const { node, watcher } of [...this.controllers, ...this.brokers])
        if (node.running) watcher.turnEnded();
    }
  }

  /** Reports what a built-in client saw of `orders-0`, which passes through no watcher. */
  client(kind, fields) {
    this.world.observe({ kind, topic: "orders", partition: 0, ...fields }, 99);
  }

  /** The final reader gets the leader's records at these offsets. */
  poll(offsets, { topic, log } = this.leader) {
    const records = offsets.map((offset) => log.batches[offset].records[0]);
    const range = { firstOffset: offsets[0], lastOffset: offsets.at(-1) };
    this.client("RecordsPolled", {
      consumer: "final",
      topic,
      readCommitted: true,
      offsets,
      records,
      ...range,
    });
  }

  /** Runs the final checks, and returns all findings. */
  finish() {
    this.cluster.backendChecks.finish();
    this.cluster.invariants.finish(this.world.now);
    return this.findings;
  }
}
