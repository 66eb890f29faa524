/** The `disk` of a node's `capacity`, and the input that needs it. */
import { effectsOf } from "../../faults/plan.ts";
import { brokerName } from "../../observe/state/roles.ts";
import type { DiskLimits } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import type { ParsedScenario as Scenario } from "../schema/scenario-schema.ts";
import { brokerIds } from "./broker-ids.ts";
import { ALL_BROKERS } from "./capacity.ts";

const DEFAULT_CACHE = 8_000_000_000;

type Limited = Pick<Scenario, "capacity">;

/** Returns null if the broker's disks have neither a size nor a rate. */
export function diskLimitsOf({ capacity = {} }: Limited, broker: string): DiskLimits | null {
  const given = { ...capacity[ALL_BROKERS]?.disk, ...capacity[broker]?.disk };
  const { size = Infinity, rate = Infinity, cache = DEFAULT_CACHE } = given;
  return size === Infinity && rate === Infinity ? null : { size, rate, cache };
}

/** True if the scenario gives some broker's disks this limit. */
export function hasDiskLimit({ capacity = {} }: Limited, limit: "size" | "rate"): boolean {
  return Object.values(capacity).some(({ disk }) => disk?.[limit] !== undefined);
}

/** The key in `capacity` that gives a broker's disks their size. */
export function keyOfDiskSize({ capacity }: Limited, broker: string): string {
  return capacity?.[broker]?.disk?.size === undefined ? ALL_BROKERS : broker;
}

interface Contradiction {
  readonly path: (string | number)[];
  readonly message: string;
}

export function diskContradictions(scenario: Scenario): Contradiction[] {
  return [...uselessLimits(scenario), ...uselessFaults(scenario), ...uselessEnlargements(scenario)];
}

function brokersNamed({ cluster }: Scenario, name: string): string[] {
  return name === ALL_BROKERS ? brokerIds(cluster).map(brokerName) : [name];
}

function uselessLimits(scenario: Scenario): Contradiction[] {
  return Object.entries(scenario.capacity ?? {}).flatMap(([name, { disk }]) => {
    if (disk === undefined) return [];
    const path = ["capacity", name, "disk"];
    if (name !== ALL_BROKERS && !/^b\d+$/.test(name))
      return {
        path,
        message: `only a broker's disks have limits: expected "${ALL_BROKERS}" or a broker such as b1`,
      };
    const hasRate = brokersNamed(scenario, name).some((broker) =>
      Number.isFinite(diskLimitsOf(scenario, broker)?.rate),
    );
    if (disk.cache === undefined || hasRate) return [];
    const message = "the cache matters only to a disk with a rate: add one, such as rate: 250MB/s";
    return { path: [...path, "cache"], message };
  });
}

function uselessFaults(scenario: Scenario): Contradiction[] {
  return scenario.faults.flatMap((fault, i) => {
    if (effectsOf(fault).disk?.rate === undefined) return [];
    if ("direction" in fault && fault.direction !== "both") {
      const message = "a disk's reads and writes share one rate: leave out the direction";
      return { path: ["faults", i, "direction"], message };
    }
    if (hasDiskLimit(scenario, "rate")) return [];
    const message =
      "no disk has a rate to lower: add capacity: { brokers: { disk: { rate: 250MB/s } } }";
    return { path: ["faults", i, "of"], message };
  });
}

function uselessEnlargements(scenario: Scenario): Contradiction[] {
  return scenario.admin.flatMap(({ "enlarge-disk": name, size = 0 }, i) => {
    if (name === undefined) return [];
    const sizes = brokersNamed(scenario, name).map((one) => diskLimitsOf(scenario, one)?.size);
    const smallest = Math.min(...sizes.map((own) => own ?? Infinity));
    if (smallest === Infinity) {
      const message = `the disk has no size: add capacity: { ${name}: { disk: { size: 500GB } } }`;
      return { path: ["admin", i, "enlarge-disk"], message };
    }
    const message = `expected more than the disk's ${formatSize(smallest)}`;
    return size > smallest ? [] : { path: ["admin", i, "size"], message };
  });
}
