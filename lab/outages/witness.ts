/**
 * Looks at a trial while it runs. It reads the simulated machines and links, the messages on the wire and raw
 * observations, and nothing that the product derives from them.
 */

import type { RequestFrame, ResponseFrame } from "../../src/model/protocol/frame.ts";
import { errorName } from "../../src/protocol/errors.ts";
import type { RecordBatch } from "../../src/protocol/records.ts";
import type { ConnectionWatcher, Micros, SimNode, World } from "../../src/sim/index.ts";
import type { Trial } from "../../src/trial/trial.ts";
import { listOf } from "../../src/util/maps.ts";
import { Monitor } from "../recount/health.ts";

export interface Connection {
  readonly client: string;
  readonly server: string;
  readonly since: Micros;
  isOpen: boolean;
  unanswered: number;
  /** The partitions that it has carried requests for. */
  readonly partitions: Set<string>;
  /** The directions in which a message waits. True is the direction from the client. */
  readonly blocked: Set<boolean>;
}

/** What a process has said. A restart forgets it. */
export class Process {
  readonly startedAt: Micros;
  /** By partition. */
  readonly roles = new Map<
    string,
    { readonly leads: boolean; readonly epoch: number; isr: readonly number[] | null }
  >();
  readonly logEnds = new Map<string, number>();
  readonly highWatermarks = new Map<string, number>();
  readonly assigned = new Set<string>();
  hasFailedDirectory = false;

  constructor(startedAt: Micros) {
    this.startedAt = startedAt;
  }
}

const nameOf = ({ topic, partition }: { topic: string; partition: number }): string =>
  `${topic}-${partition}`;

export class Witness {
  readonly trial: Trial;
  readonly world: World;
  readonly monitor: Monitor;
  readonly connections = new Set<Connection>();
  /** The broker that got the last request, by client and partition. */
  readonly routes = new Map<string, string>();
  /** When each backoff ends, by node and subject. */
  readonly backoffs = new Map<string, Micros>();
  /** When the last hindered message arrives, by the two ends of its connection. */
  readonly arrivals = new Map<string, Micros>();
  /** The transactional batches in each partition's leader's log. */
  readonly #transactional = new Map<string, RecordBatch[]>();
  /** When a client last got an error, by client, error and API. */
  readonly errors = new Map<string, Micros>();
  readonly rebalancing = new Set<string>();
  /** The members whose session was said to be awaited, and has not expired since. */
  readonly dueExpiries = new Set<string>();
  controller = "";
  readonly #processes = new Map<number, Process>();

  constructor(trial: Trial) {
    this.trial = trial;
    this.world = trial.world;
    this.monitor = new Monitor(trial.world, trial.scenario);
    this.#watchReplicas();
    this.#watchClients();
    const { network } = this.world;
    const { watch } = network;
    network.watch = (from, to, service) =>
      this.#tap(this.world.node(from).name, this.world.node(to).name, watch?.(from, to, service));
  }

  node(name: string): SimNode {
    return this.world.nodeNamed(name) as SimNode;
  }

  runs(name: string): boolean {
    const { running, paused } = this.node(name);
    return running && !paused;
  }

  isCut(node: string, peer: string): boolean {
    const { network } = this.world;
    const [one, other] = [this.node(node).id, this.node(peer).id];
    return !network.link(one, other).open || !network.link(other, one).open;
  }

  process(node: string | number): Process {
    return (
      this.#processes.get(typeof node === "string" ? this.node(node).id : node) ?? new Process(0)
    );
  }

  #watchReplicas(): void {
    const { observers } = this.world;
    observers.on("NodeStarted", (_, node, at) => void this.#processes.set(node, new Process(at)));
    observers.on("LogDirectoryFailed", (_, node) => {
      this.process(node).hasFailedDirectory = true;
    });
    observers.on("ControllerElected", (_, node) => {
      this.controller = this.world.node(node).name;
    });
    for (const kind of ["BecameLeader", "IsrCommitted", "IsrProposed", "BecameFollower"] as const) {
      observers.on(kind, (role, node) => {
        const isr = role.kind === "BecameLeader" || role.kind === "IsrCommitted" ? role.isr : null;
        this.process(node).roles.set(nameOf(role), {
          leads: kind !== "BecameFollower",
          epoch: role.leaderEpoch,
          isr,
        });
      });
    }
    observers.on(
      "LogLoaded",
      (log, node) => void this.process(node).logEnds.set(nameOf(log), log.logEndOffset),
    );
    observers.on(
      "LogTruncated",
      (log, node) => void this.process(node).logEnds.set(nameOf(log), log.to),
    );
    observers.on(
      "HighWatermarkMoved",
      (log, node) => void this.process(node).highWatermarks.set(nameOf(log), log.to),
    );
    observers.on("LogAppended", (log, node) => {
      const { baseOffset, lastOffsetDelta, isTransactional } = log.batch;
      this.process(node).logEnds.set(nameOf(log), baseOffset + lastOffsetDelta + 1);
      if (isTransactional && log.asLeader) listOf(this.#transactional, nameOf(log)).push(log.batch);
    });
    // A transaction is open again if its marker is lost.
    observers.on("BecameLeader", (log) => {
      const batches = listOf(this.#transactional, nameOf(log));
      const kept = batches.filter(({ baseOffset }) => baseOffset < log.logEndOffset);
      this.#transactional.set(nameOf(log), kept);
    });
  }

  hasOpenTransaction(partition: string): boolean {
    const batches = listOf(this.#transactional, partition);
    const lastOfEach = new Map(batches.map((batch) => [batch.producerId, batch]));
    return [...lastOfEach.values()].some(({ isControl }) => !isControl);
  }

  #watchClients(): void {
    const { observers } = this.world;
    const backOff = (node: number, subject: string | number, duration: Micros): void => {
      const key = `${this.world.node(node).name} ${subject}`;
      this.backoffs.set(key, Math.max(this.backoffs.get(key) ?? 0, this.world.now + duration));
    };
    observers.onStep("ClientBackedOff", ({ before, duration }, node) =>
      backOff(node, before, duration),
    );
    observers.onStep("FetchDelayed", (step, node) => backOff(node, nameOf(step), step.duration));
    observers.on("RebalanceBegan", ({ group }) => void this.rebalancing.add(group));
    observers.on("GenerationBegan", ({ group }) => void this.rebalancing.delete(group));
    observers.on("MemberRemoved", ({ member, reason }) => {
      if (reason === "session expired") this.dueExpiries.delete(member.clientId);
    });
    observers.on("AssignmentChanged", ({ change, partitions }, node) => {
      for (const partition of partitions)
        this.process(node).assigned[change === "assigned" ? "add" : "delete"](nameOf(partition));
    });
  }

  #tap(client: string, server: string, next: ConnectionWatcher | undefined): ConnectionWatcher {
    const connection: Connection = {
      client,
      server,
      since: this.world.now,
      isOpen: false,
      unanswered: 0,
      partitions: new Set(),
      blocked: new Set(),
    };
    this.connections.add(connection);
    return {
      opened: () => {
        connection.isOpen = true;
        next?.opened();
      },
      sent: (message) => {
        this.#sent(connection, message as RequestFrame);
        next?.sent(message);
      },
      received: (message) => {
        connection.unanswered--;
        const { api, body } = message as ResponseFrame;
        if (!/^(b|zk|ctl)\d/.test(client))
          for (const [, code] of JSON.stringify(body).matchAll(/rrorCode":([1-9]\d*)/g))
            this.errors.set(`${client} ${errorName(Number(code))} for ${api}`, this.world.now);
        next?.received(message);
      },
      hindered: (isFromOpener, hindrance, delay) => {
        const key = `${client} ${server}`;
        if (delay === Infinity) connection.blocked.add(isFromOpener);
        else this.arrivals.set(key, Math.max(this.arrivals.get(key) ?? 0, this.world.now + delay));
        next?.hindered(isFromOpener, hindrance, delay);
      },
      released: (isFromOpener) => {
        connection.blocked.delete(isFromOpener);
        next?.released(isFromOpener);
      },
      retransmittedBy: (isFromOpener, time) => next?.retransmittedBy(isFromOpener, time),
      closed: (isByOpener) => {
        this.connections.delete(connection);
        next?.closed(isByOpener);
      },
    };
  }

  #sent(connection: Connection, { api, body }: RequestFrame): void {
    const route = (topic: string, partition: number): void => {
      this.routes.set(`${connection.client} ${topic}-${partition}`, connection.server);
      connection.partitions.add(`${topic}-${partition}`);
    };
    if (api !== "Produce" || body.acks !== 0) connection.unanswered++;
    if (api === "Metadata") this.routes.set(`${connection.client} metadata`, connection.server);
    if (api === "Produce")
      for (const { name, partitionData } of body.topicData)
        for (const { index } of partitionData) route(name, index);
    if (api === "Fetch")
      for (const { topic, partitions } of body.topics)
        for (const { partition } of partitions) route(topic, partition);
  }
}
