/**
 * A snapshot of the cluster as plain data. Unchanged parts reuse the previous objects, so little is
 * copied to the page.
 */

import { ModelMember } from "../../../cluster/driver/model-clients.ts";
import type { ModelDriver } from "../../../cluster/driver/model-driver.ts";
import type { PartitionView, ReplicaView } from "../../../observe/state/cluster-view.ts";
import type { SimNode } from "../../../sim/index.ts";
import { formatBytes } from "../../../stories/status/record-tracker.ts";
import type { StatusWatch } from "../../../stories/status/status-watch.ts";
import { GROUP, TOPIC } from "../state/settings.ts";
import type { Frame, InForce, NodeStatus, Partition, Replica } from "./tape.ts";

/** How many records of each log are shown. */
const LAST_RECORDS = 14;

export function statusOf({ running, paused }: SimNode): NodeStatus {
  return running ? (paused ? "paused" : "up") : "down";
}

export class Pictures {
  readonly #driver: ModelDriver;
  readonly #watch: StatusWatch;
  readonly #known = new Map<string, { readonly text: string; readonly value: unknown }>();

  constructor(driver: ModelDriver, watch: StatusWatch) {
    this.#driver = driver;
    this.#watch = watch;
  }

  /** `zero` is the simulator's time at which the playground's clock starts. */
  take(zero: number): Frame {
    const { view, roles, world, brokers } = this.#driver.cluster;
    const watch = this.#watch;
    const status = watch.update();
    const machines = world.nodes.filter(({ name }) => !/^(probe|operator)/.test(name));
    const lives = Object.fromEntries(machines.map((node) => [node.name, statusOf(node)]));
    const started = brokers.flatMap(({ incarnation }, i) => (incarnation > 0 ? i + 1 : []));
    const records = watch.records.records.map((record) =>
      this.#same(`record ${record.id}`, { ...record, sentAt: record.sentAt - zero }),
    );
    return {
      t: world.now - zero,
      controller: roles.controller()?.name ?? null,
      registered: this.#same("registered", [...view.liveBrokers].sort()),
      fenced: this.#same("fenced", watch.fencedBrokers),
      brokers: this.#same("brokers", started),
      lives: this.#same("lives", lives),
      clients: this.#same("clients", this.#clients()),
      cut: this.#same("cut", [
        ...new Set(this.#driver.networkFaults.flatMap(({ label }) => label ?? [])),
      ]),
      partitions: this.#same(
        "partitions",
        watch.partitions.map((one) => this.#partition(one)),
      ),
      groups: this.#same("groups", watch.groups.groups),
      records: this.#same("records", records),
      totals: this.#same("totals", watch.records.totals),
      commands: this.#same("commands", watch.commands.outcomes),
      status: this.#same("status", status),
      settings: this.#same("settings", this.#settings(started)),
    };
  }

  #settings(brokers: readonly number[]): InForce {
    const { cluster, clients, facts, world } = this.#driver;
    const { view, config } = cluster;
    const partitions = view.topics.get(TOPIC) ?? [];
    const listed = (values: readonly unknown[]): string => [...new Set(values)].join(", ");
    const members = [...clients].filter(
      ([name, client]) =>
        client instanceof ModelMember && client.group === GROUP && world.nodeNamed(name)?.running,
    );
    const timeout = view.isKRaft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms";
    return {
      mode: view.isKRaft ? "kraft" : "zookeeper",
      brokers: String(brokers.length),
      partitions: String(partitions.length),
      replicas: listed(partitions.map(({ assignment }) => assignment?.replicas.length)),
      min: listed(
        partitions.map(({ newestLeader }) =>
          view.settings.minIsrOn(newestLeader?.broker ?? 1, TOPIC),
        ),
      ),
      acks: listed(
        facts.facts.producers.slice(0, 1).map(({ acks }) => (acks === -1 ? "all" : acks)),
      ),
      members: String(members.length),
      sessionTimeout: config[timeout] / 1000,
    };
  }

  #clients(): Frame["clients"] {
    const { clients } = this.#driver;
    return Object.fromEntries(
      [...clients].map(([name, client]) => {
        const group = client instanceof ModelMember ? client.group : null;
        return [name, { type: client.type, group }];
      }),
    );
  }

  #partition(view: PartitionView): Partition {
    const { name, topic, partition, state, assignment, replicas } = view;
    const assigned = assignment?.replicas ?? [];
    const shown = [...assigned].sort((a, b) => a - b).map((id) => replicas[id]);
    return this.#same(name, {
      topic,
      partition,
      leader: state?.leader ?? -1,
      epoch: state?.leaderEpoch ?? -1,
      isr: state?.isr ?? [],
      minIsr: this.#watch.minIsrOf(view),
      replicas: shown
        .filter((replica) => replica !== undefined)
        .map((replica) => this.#replica({ topic, partition }, replica)),
    });
  }

  #replica(
    of: { readonly topic: string; readonly partition: number },
    { broker }: ReplicaView,
  ): Replica {
    const view = this.#driver.history.replica({ ...of, broker });
    const { role, leader, leaderEpoch, isr, logStartOffset, logEndOffset } = view;
    const records = this.#driver.history
      .records({ ...of, broker })
      .filter(({ offset }) => offset >= logStartOffset);
    return this.#same(`${of.topic}-${of.partition}/${broker}`, {
      ...{ broker, role, leader, epoch: leaderEpoch, isr },
      ...{ start: logStartOffset, end: logEndOffset, highWatermark: view.highWatermark },
      log: records
        .slice(-LAST_RECORDS)
        .map(
          (record) => [record.offset, formatBytes(record.key, record.value), record.epoch] as const,
        ),
    });
  }

  /** Returns the previous object if its content is unchanged. */
  #same<T>(key: string, value: T): T {
    const text = JSON.stringify(value);
    const known = this.#known.get(key);
    if (known?.text === text) return known.value as T;
    this.#known.set(key, { text, value });
    return value;
  }
}
