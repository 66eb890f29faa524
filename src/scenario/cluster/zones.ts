/** Availability zones: the `zones:` field, and the zone of each node. */

import * as z from "zod";
import { durationSchema } from "../schema/duration-schema.ts";
import { brokerIds, brokerIndex, type NumberedBrokers } from "./broker-ids.ts";

export function zonesSchema() {
  return z
    .strictObject({
      names: z
        .array(z.string().regex(/^[\w.-]+$/, "expected a name such as eu-west-1a"))
        .min(1)
        .describe(
          "Each kind of node is spread over these zones round-robin, starting with the first",
        ),
      latency: durationSchema()
        .default("1ms")
        .describe("The delay that is added to each message between two zones"),
      nodes: z
        .record(z.string(), z.string())
        .default({})
        .describe("The zones of individual nodes, such as `{ p1: a }`"),
    })
    .optional()
    .describe(
      "Places servers and clients in availability zones, which faults can target as `zone(a)`. Without `cluster.racks`, each broker's zone is also its rack",
    );
}

export type Zones = NonNullable<z.output<ReturnType<typeof zonesSchema>>>;

/** Returns null for the trial's own clients, which have no number and belong to no zone. */
export function zoneOf(
  { names, nodes }: Zones,
  node: string,
  cluster: NumberedBrokers,
): string | null {
  const [, kind, number] = /^(.*?)(\d+)$/.exec(node) ?? [];
  if (number === undefined) return null;
  const index = kind === "b" ? brokerIndex(cluster, Number(number)) : Number(number) - 1;
  return nodes[node] ?? names[index % names.length] ?? null;
}

interface Layout {
  readonly zones?: Zones | undefined;
  readonly cluster: NumberedBrokers & { readonly racks?: readonly string[] | undefined };
}

/** Makes each broker's zone its rack, unless the scenario has racks of its own. */
export function withRacksOfZones<Scenario extends Layout>(scenario: Scenario): Scenario {
  const { zones, cluster } = scenario;
  if (zones === undefined || cluster.racks !== undefined) return scenario;
  const all = brokerIds(cluster).map((id) => zoneOf(zones, `b${id}`, cluster) as string);
  const isRoundRobin = all.every((zone, i) => zone === zones.names[i % zones.names.length]);
  const racks = isRoundRobin ? all.slice(0, zones.names.length) : all;
  return { ...scenario, cluster: { ...cluster, racks } };
}

/** States that a scenario with zones has no racks, so that it means the same if it is written as a file. */
export function withUnknownZones<Scenario extends Layout>(scenario: Scenario): Scenario {
  const { zones, cluster } = scenario;
  if (zones === undefined || cluster.racks !== undefined) return scenario;
  return { ...scenario, cluster: { ...cluster, racks: [] } };
}
