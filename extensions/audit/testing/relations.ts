/**
 * The relations between audits that need trials. Each returns the ways in which it does not hold.
 * They share no assumption with the audit about which targets matter.
 */

import type { Measure } from "../../../src/advice/measures.ts";
import { inlineRunner } from "../../../src/campaign/workers/runners.ts";
import type { Override } from "../../../src/scenario/overrides.ts";
import { type Audit, differences, runAudit } from "../audit.ts";
import { type Edit, PLACEMENT, QUORUM_ZONES } from "../edits.ts";
import { type Impact, improvements } from "../impact.ts";
import { INCIDENTS } from "../incidents.ts";
import { timingOf } from "../timing.ts";
import { type Impacts, type TrialOptions, Trials } from "../trials.ts";
import { noSaferThan, type PlainBroker, type PlainSystem, type PlainTopic } from "./generated.ts";
import { systemIn } from "./memory-disk.ts";
import { filesOf } from "./writers.ts";

const SEED = { from: 1, to: 1 };

export class Relations {
  /** The number of trials so far. */
  trials = 0;
  readonly #options: TrialOptions;
  readonly #overrides: readonly Override[];
  #shared: Trials | undefined;

  /** `names` selects incidents. `overrides` apply to every system, as with `--set`. */
  constructor(names: readonly string[], overrides: readonly Override[]) {
    const incidents = INCIDENTS.filter(({ name }) => names.includes(name));
    this.#options = {
      incidents,
      runner: inlineRunner(),
      onTrial: () => this.trials++,
      now: () => 0,
    };
    this.#overrides = overrides;
  }

  /** Replicas, racks and quorums alone decide whether writes stop until the repair. */
  async agreesWithCalculation(plain: PlainSystem): Promise<string[]> {
    return [...(await this.#impactsOn(plain))].flatMap(([{ name }, { untilRepair }]) => {
      const expected = stopsWrites(name, plain);
      const isSame = expected === undefined || expected === untilRepair.includes("noWrites");
      return isSame
        ? []
        : `${name}: writes should ${expected ? "stop until the repair" : "resume"}`;
    });
  }

  async ignoresNames(plain: PlainSystem, renamed: PlainSystem): Promise<string[]> {
    const [own, other] = [
      findingsOf(await this.#impactsOn(plain)),
      findingsOf(await this.#impactsOn(renamed)),
    ];
    return [...own, ...other]
      .filter((one) => own.includes(one) !== other.includes(one))
      .map((one) => `only under one set of names: ${one}`);
  }

  /** If a system loses records, so does every system that is no safer. */
  async neverHidesLoss(plain: PlainSystem): Promise<string[]> {
    const worstLoss = async (system: PlainSystem): Promise<number> =>
      Math.max(
        ...[...(await this.#impactsOn(system)).values()].map(
          ({ lost, unreadable }) => lost + unreadable,
        ),
      );
    const before = await worstLoss(plain);
    const problems: string[] = [];
    for (const other of before === 0 ? [] : noSaferThan(plain)) {
      const after = await worstLoss(other);
      // A few records more or less are in flight when a fault starts.
      if (after < 0.9 * before)
        problems.push(`${before} lost, but ${after} in ${JSON.stringify(other)}`);
    }
    return problems;
  }

  /** Follows the advice as a user would, by editing the files, and audits them again. */
  async namesItsPrice(plain: PlainSystem): Promise<string[]> {
    const { impacts, recommended }: Audit = await runAudit({
      ...this.#options,
      system: this.#read(plain),
      range: SEED,
    });
    if (recommended === null) return [];
    const named = differences(recommended.after, impacts, improvements).map(
      ({ incident, measure }) => `${incident.name}: ${measure}`,
    );
    const before = findingsOf(impacts);
    return findingsOf(await this.#impactsOn(recommended.edits.reduce(edited, plain)))
      .filter((one) => !before.includes(one) && !named.includes(one))
      .map((one) => `the advice causes ${one}`);
  }

  #read(plain: PlainSystem) {
    return systemIn(filesOf(plain), ["."], { overrides: this.#overrides });
  }

  #impactsOn(plain: PlainSystem): Promise<Impacts> {
    const system = this.#read(plain);
    // Generated systems have the same timeouts.
    this.#shared ??= new Trials(this.#options, timingOf(system));
    return this.#shared.impactsOn(system, SEED);
  }
}

/** Lists the losses and the write outages that do not end by themselves. */
function findingsOf(impacts: Impacts): string[] {
  const harmsOf = ({ lost, untilRepair }: Impact): Measure[] => [
    ...(lost > 0 ? (["lost"] as const) : []),
    ...(untilRepair.includes("noWrites") ? (["noWrites"] as const) : []),
  ];
  return [...impacts].flatMap(([{ name }, impact]) =>
    harmsOf(impact).map((harm) => `${name}: ${harm}`),
  );
}

export function edited(system: PlainSystem, { setting, value, topics: names }: Edit): PlainSystem {
  const { brokers, topics, mode } = system;
  const withTopics = (change: Partial<PlainTopic>): PlainSystem => ({
    ...system,
    topics: topics.map((one) => (names?.includes(one.name) ? { ...one, ...change } : one)),
  });
  const count = Number(value);
  const byRole = brokers.toSorted((a, b) => Number(b.isController) - Number(a.isController));
  switch (setting) {
    case "brokers": {
      const added = Array.from({ length: count - brokers.length }, (_, i) => {
        return { id: 50 + brokers.length + i, rack: brokers[0]?.rack ?? null, isController: false };
      });
      return { ...system, brokers: [...brokers, ...added] };
    }
    case "controllers":
    case "zookeeper":
      return {
        ...system,
        quorum: count,
        brokers: byRole.map((one, i) => ({
          ...one,
          isController: mode === "combined" && i < count,
        })),
      };
    case QUORUM_ZONES: {
      const voters: PlainBroker[] = [];
      for (const zone of String(value).split(","))
        voters.push(
          ...byRole.filter((one) => one.rack === zone && !voters.includes(one)).slice(0, 1),
        );
      const isController = (one: PlainBroker): boolean =>
        mode === "combined" && voters.includes(one);
      return {
        ...system,
        brokers: brokers.map((one) => ({ ...one, isController: isController(one) })),
      };
    }
    case PLACEMENT:
      return withTopics({ replicas: null });
    case "racks": {
      const racks = String(value).split(",");
      return {
        ...system,
        brokers: byRole.map((one, i) => ({ ...one, rack: racks[i % racks.length] as string })),
        topics: topics.map((one) => ({ ...one, replicas: null })),
      };
    }
    case "replicationFactor":
      return withTopics({ factor: count, replicas: null });
    case "min.insync.replicas":
      return names === undefined ? { ...system, minIsr: count } : withTopics({ minIsr: count });
    // Every generated topic has its own replication factor.
    case "default.replication.factor":
      return system;
    case "offsets.topic.replication.factor":
      return { ...system, offsetsFactor: count };
    case "unclean.leader.election.enable":
      return { ...system, isUnclean: value === true };
    case "acks":
      return { ...system, acks: value === "all" ? "all" : "1" };
    case "enable.idempotence":
      return { ...system, isIdempotent: value === true };
    default:
      throw new Error(`a generated system has no ${setting}`);
  }
}

function subsets<Item>(items: readonly Item[], size: number): Item[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, i) =>
    subsets(items.slice(i + 1), size - 1).map((rest) => [item, ...rest]),
  );
}

/** Returns every set of brokers that may hold a partition. With racks, Kafka fills them evenly. */
function replicaSets(
  { factor, replicas }: PlainTopic,
  brokers: readonly PlainBroker[],
): PlainBroker[][] {
  if (brokers[0]?.rack === null) return subsets(brokers, factor);
  if (replicas !== null) return [brokers.filter(({ id }) => replicas.includes(id))];
  const inRack = (some: readonly PlainBroker[], { rack }: PlainBroker): number =>
    some.filter((one) => one.rack === rack).length;
  return subsets(brokers, factor).filter((set) =>
    brokers.every(
      (spare) =>
        set.includes(spare) || set.every((one) => inRack(set, one) <= inRack(set, spare) + 1),
    ),
  );
}

/** Returns undefined if the calculation does not cover the incident. */
function stopsWrites(incident: string, system: PlainSystem): boolean | undefined {
  const { mode, quorum, brokers, topics, acks } = system;
  const stops = (down: readonly PlainBroker[], otherMembersDown = 0): boolean => {
    const hasQuorum =
      2 * (down.filter((one) => one.isController).length + otherMembersDown) < quorum;
    return topics.some((topic) => {
      const needed = acks === "all" ? Math.min(topic.minIsr ?? system.minIsr, topic.factor) : 1;
      return replicaSets(topic, brokers).some((set) => {
        const left = set.filter((one) => !down.includes(one)).length;
        return left < needed || (left < set.length && !hasQuorum);
      });
    });
  };
  if (["broker-crash", "power-loss", "lost-disk"].includes(incident))
    return brokers.some((one) => stops([one]));
  // Other causes can stop a rolling restart too, such as a client that knows only one broker.
  if (incident === "rolling-restart") return brokers.some((one) => stops([one])) || undefined;
  if (incident === "lost-quorum")
    return mode === "combined" && stops(brokers.filter((one) => one.isController));
  const racks = [...new Set(brokers.map(({ rack }) => rack))];
  if (incident !== "lost-zone" || racks[0] === null) return undefined;
  // A dedicated quorum is spread evenly, and the largest racks get the members that are left over.
  const zones = racks.map((rack) => brokers.filter((one) => one.rack === rack));
  const largest = Math.max(...zones.map(({ length }) => length));
  const membersIn = ({ length }: readonly PlainBroker[]): number =>
    mode === "combined" ? 0 : (length === largest ? Math.ceil : Math.floor)(quorum / zones.length);
  return zones.some((zone) => stops(zone, membersIn(zone)));
}
