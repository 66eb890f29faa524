/**
 * Generates maintenance operations from the seed. They become explicit `admin:` entries in the
 * resolved scenario, and faults for the brokers that are restarted.
 *
 * All randomness comes from streams named `configure/maintenance...`, so it shifts no other choice.
 */

import type { Fault } from "../../faults/plan.ts";
import {
  formatDuration,
  parseDuration,
  type RandomStream,
  type RandomStreams,
} from "../../sim/index.ts";
import { brokerIds } from "../cluster/broker-ids.ts";
import type { AdminEntry } from "../schema/admin-schema.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";

type Kind =
  | "reassign"
  | "rebuild"
  | "cancel"
  | "elect"
  | "grow"
  | "recreate"
  | "configure"
  | "bounce";

/** The default operations. Reassignment is listed twice because it is the most common. */
const KINDS: readonly Kind[] = [
  "reassign",
  "reassign",
  "rebuild",
  "cancel",
  "elect",
  "grow",
  "recreate",
  "configure",
  "bounce",
];

export interface DrawnMaintenance {
  readonly admin: readonly AdminEntry[];
  readonly faults: readonly Fault[];
}

export function drawMaintenance(scenario: Scenario, streams: RandomStreams): DrawnMaintenance {
  const admin: AdminEntry[] = [];
  const faults: Fault[] = [];
  const { maintenance } = scenario;
  if (maintenance === undefined) return { admin, faults };
  const count = streams
    .stream("configure/maintenance/count")
    .between(maintenance.operations[0], maintenance.operations[1]);
  const kinds = maintenance.kinds ?? KINDS;
  for (let i = 0; i < count; i++) {
    const random = streams.stream(`configure/maintenance/${i}`);
    const draw = new Draw(scenario, random);
    const kind = random.pick(kinds);
    if (kind === "bounce") faults.push(draw.bounce());
    else admin.push(...draw.operation(kind));
    // Operators rebuild followers before a restart, and do not always wait for them to catch up.
    if (kind === "rebuild") faults.push(...draw.restart(admin.at(-1) as AdminEntry));
  }
  admin.push(...drawVoters(scenario, streams));
  return { admin: admin.map((entry) => notSmaller(entry, admin)), faults };
}

/** In a dynamic KRaft quorum, removes some voters and adds them back, one after another. */
function drawVoters(scenario: Scenario, streams: RandomStreams): AdminEntry[] {
  const { controllers = 0, config } = scenario.cluster;
  const isDrawn = scenario.maintenance?.kinds === undefined && controllers >= 3;
  if (config["kraft.version"] !== 1 || !isDrawn) return [];
  const random = streams.stream("configure/maintenance/voters");
  const millis = Math.floor((parseDuration(scenario.duration) as number) / 1000);
  const entries: AdminEntry[] = [];
  let at = random.between(1_000, 3_000);
  for (let left = random.between(1, 3); left > 0; left--) {
    const name = `ctl${random.between(1, controllers)}`;
    const addedAt = at + random.between(500, 6_000);
    if (addedAt >= millis) break;
    entries.push({ at: formatDuration(at * 1000), "remove-voter": name });
    entries.push({ at: formatDuration(addedAt * 1000), "add-voter": name });
    at = addedAt + random.between(500, 3_000);
  }
  return entries;
}

/** A recreated topic gets the most partitions that it ever had, because clients may keep using them. */
function notSmaller(entry: AdminEntry, all: readonly AdminEntry[]): AdminEntry {
  const topic = entry["create-topic"];
  if (topic === undefined) return entry;
  const counts = all.flatMap((one) => (one["add-partitions"] === topic ? (one.count ?? 0) : []));
  return { ...entry, partitions: Math.max(entry.partitions ?? 1, ...counts) };
}

class Draw {
  readonly #scenario: Scenario;
  readonly #random: RandomStream;
  readonly #millis: number;
  /** Time of the operation in milliseconds, within the first four fifths of the load. */
  readonly #at: number;

  constructor(scenario: Scenario, random: RandomStream) {
    this.#scenario = scenario;
    this.#random = random;
    this.#millis = Math.floor((parseDuration(scenario.duration) as number) / 1000);
    this.#at = random.between(1_000, Math.max(1_001, Math.floor((this.#millis * 4) / 5)));
  }

  #time(offsetMs = 0): string {
    return formatDuration((this.#at + offsetMs) * 1000);
  }

  #topic(): Scenario["topics"][number] {
    return this.#random.pick(this.#scenario.topics);
  }

  #partition(): { topic: Scenario["topics"][number]; name: string } {
    const topic = this.#topic();
    return { topic, name: `${topic.name}-${this.#random.below(topic.partitions)}` };
  }

  operation(kind: Exclude<Kind, "bounce">): AdminEntry[] {
    const random = this.#random;
    const at = this.#time();
    switch (kind) {
      case "reassign": {
        const { topic, name } = this.#partition();
        return [{ at, reassign: name, to: this.#replicas(topic.replicationFactor) }];
      }
      case "rebuild": {
        // Rebuilds the followers by reducing the partition to one replica and growing it again.
        const { topic, name } = this.#partition();
        const replicas = this.#replicas(topic.replicationFactor);
        return [
          { at, reassign: name, to: replicas.slice(0, 1) },
          { at: this.#time(random.between(500, 3_000)), reassign: name, to: replicas },
        ];
      }
      case "cancel": {
        const { topic, name } = this.#partition();
        const to = this.#replicas(topic.replicationFactor);
        const cancelAt = this.#time(random.between(1, 3_000));
        return [
          { at, reassign: name, to },
          { at: cancelAt, "cancel-reassignment": name },
        ];
      }
      case "elect":
        return [{ at, elect: "preferred" }];
      case "grow": {
        const topic = this.#topic();
        return [
          { at, "add-partitions": topic.name, count: topic.partitions + random.between(1, 2) },
        ];
      }
      case "recreate": {
        const topic = this.#topic();
        // No operation starts after the load ends, and every send blocks for a minute while the
        // topic is missing.
        const left = Math.max(1, this.#millis - this.#at - 1);
        return [
          { at, "delete-topic": topic.name },
          {
            at: this.#time(Math.min(random.between(500, 10_000), left)),
            "create-topic": topic.name,
            partitions: topic.partitions,
            replicationFactor: topic.replicationFactor,
            config: topic.config as { [key: string]: string | number | boolean },
          },
        ];
      }
      case "configure": {
        const topic = this.#topic();
        const value = random.between(1, Math.min(2, topic.replicationFactor));
        return [{ at, configure: topic.name, set: { "min.insync.replicas": value } }];
      }
    }
  }

  /** Random replicas for a partition, occasionally one more than its replication factor. */
  #replicas(factor: number): number[] {
    const ids = brokerIds(this.#scenario.cluster);
    const wanted = factor + this.#random.pick([0, 0, 0, 0, 1]);
    return [...this.#random.shuffle(ids)].slice(0, Math.min(wanted, ids.length));
  }

  /** Half of the time, restarts the broker that has the records, which is the preferred leader. */
  restart({ at, to }: AdminEntry): Fault[] {
    const random = this.#random;
    const isDone = random.pick([true, false]);
    const soon = random.between(0, 150) * 1000;
    const duration = random.between(1_000, 8_000) * 1000;
    const target = `b${to?.[0]}`;
    return isDone
      ? [{ kind: "stop", target, at: (parseDuration(at) as number) + soon, duration }]
      : [];
  }

  /** A graceful shutdown, followed by a restart some time later. */
  bounce(): Fault {
    const ids = brokerIds(this.#scenario.cluster);
    return {
      kind: "stop",
      target: `b${this.#random.between(ids[0] as number, ids.at(-1) as number)}`,
      at: this.#at * 1000,
      duration: this.#random.between(2_000, 15_000) * 1000,
    };
  }
}
