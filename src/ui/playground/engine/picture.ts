/**
 * A snapshot of the cluster as plain data. Unchanged parts reuse the previous objects, so little is
 * copied to the page.
 */

import { ModelMember } from "../../../cluster/driver/model-clients.ts";
import type { ModelDriver } from "../../../cluster/driver/model-driver.ts";
import type { PartitionView, ReplicaView } from "../../../observe/state/cluster-view.ts";
import type { SimNode } from "../../../sim/index.ts";
import { formatRecord } from "../../../stories/notation.ts";
import { getOrCreate } from "../../../util/maps.ts";
import { isUserTopic } from "./messages.ts";
import type { Frame, Group, Member, NodeStatus, Partition, Replica } from "./tape.ts";

/** How many records of each log are shown. */
const LAST_RECORDS = 14;

export function statusOf({ running, paused }: SimNode): NodeStatus {
  return running ? (paused ? "paused" : "up") : "down";
}

export class Pictures {
  readonly #driver: ModelDriver;
  readonly #known = new Map<string, { readonly text: string; readonly value: unknown }>();
  readonly #groups = new Map<
    string,
    { members: readonly Member[]; committed: Map<string, number> }
  >();

  constructor(driver: ModelDriver) {
    this.#driver = driver;
    const { observers } = driver.world;
    observers.on("GroupAssigned", ({ group, members }) => {
      this.#group(group).members = members
        .map(({ clientId, partitions }) => ({
          name: clientId,
          partitions: (partitions ?? []).map((one) => `${one.topic}-${one.partition}`).sort(),
        }))
        .sort((a, b) => (a.name < b.name ? -1 : 1));
    });
    // With the consumer protocol, members change one at a time.
    observers.on("MemberReconciled", ({ group, member, assigned, revoking }) => {
      const partitions = [...assigned, ...revoking].map((one) => `${one.topic}-${one.partition}`);
      const others = this.#group(group)
        .members.filter(({ name }) => name !== member.clientId)
        .map((one) => ({
          ...one,
          partitions: one.partitions.filter((p) => !partitions.includes(p)),
        }));
      this.#group(group).members = [
        ...others,
        { name: member.clientId, partitions: partitions.sort() },
      ].sort((a, b) => (a.name < b.name ? -1 : 1));
    });
    observers.on("OffsetCommitAnswered", (o) => {
      if (o.errorCode !== 0) return;
      this.#group(o.group).committed.set(`${o.topic}-${o.partition}`, o.offset);
    });
  }

  #group(name: string) {
    return getOrCreate(this.#groups, name, () => ({ members: [], committed: new Map() }));
  }

  take(t: number): Frame {
    const { view, roles, world } = this.#driver.cluster;
    const topics = [...view.topics].filter(([name]) => isUserTopic(name));
    const machines = world.nodes.filter(({ name }) => !/^(probe|operator)/.test(name));
    const lives = Object.fromEntries(machines.map((node) => [node.name, statusOf(node)]));
    return {
      t,
      controller: roles.controller()?.name ?? null,
      registered: this.#same("registered", [...view.liveBrokers].sort()),
      lives: this.#same("lives", lives),
      clients: this.#same("clients", this.#clients()),
      cut: this.#same("cut", [
        ...new Set(this.#driver.networkFaults.flatMap(({ label }) => label ?? [])),
      ]),
      partitions: this.#same(
        "partitions",
        topics.flatMap(([, partitions]) => partitions.map((one) => this.#partition(one))),
      ),
      groups: this.#same(
        "groups",
        [...this.#groups.keys()].sort().map((name) => this.#groupPicture(name)),
      ),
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

  #partition({ name, topic, partition, state, assignment, replicas }: PartitionView): Partition {
    const assigned = assignment?.replicas ?? [];
    const shown = [...assigned].sort((a, b) => a - b).map((id) => replicas[id]);
    return this.#same(name, {
      topic,
      partition,
      leader: state?.leader ?? -1,
      epoch: state?.leaderEpoch ?? -1,
      isr: state?.isr ?? [],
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
        .map((record) => [record.offset, formatRecord(record), record.epoch] as const),
    });
  }

  #groupPicture(name: string): Group {
    const groups = this.#driver.cluster.view.groups.coordinators;
    const { members, committed } = this.#group(name);
    // A member that has left is hidden, even if no new assignment followed because the group is
    // empty.
    const present = groups.members(name);
    return this.#same(`group ${name}`, {
      name,
      rebalances: groups.rebalances(name),
      members: present === null ? members : members.filter((one) => present.includes(one.name)),
      committed: Object.fromEntries([...committed].sort(([a], [b]) => (a < b ? -1 : 1))),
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
