/** The KRaft specifications that can be explored, with their sizes and properties. */
import type { VariantId } from "../../../model/variants/registry.ts";
import type { Exploration } from "../explore.ts";
import { exploreMachine } from "../machine.ts";
import { PARTITION_PROPERTIES, type PartitionOptions, partitionMachine } from "./partition.ts";
import { QUORUM_PROPERTIES, type QuorumOptions, quorumMachine } from "./quorum.ts";

/** Describes one of the numbers in `--sizes`. */
export interface Size {
  readonly description: string;
  readonly usual: number;
  /** Defaults to 1. */
  readonly least?: number;
  readonly most: number;
}

export interface ExploreRequest {
  /** In the order of `sizes`. */
  readonly sizes: readonly number[];
  readonly variant?: VariantId;
  /** Stops at the first state that violates it. If absent, all states are visited. */
  readonly property?: string;
}

export interface ExplorableDecisions {
  readonly name: string;
  readonly description: string;
  readonly sizes: readonly Size[];
  /** States that differ only in the names of these are treated as one. */
  readonly symmetry?: string;
  /** Property descriptions by name. */
  readonly properties: { readonly [name: string]: { readonly description: string } };
  readonly explore: (request: ExploreRequest) => Exploration;
}

const PARTITION_SIZES: readonly Size[] = [
  { description: "replicas", usual: 3, most: 4 },
  { description: "min.insync.replicas", usual: 2, most: 4 },
  { description: "restarts that may lose records", usual: 1, least: 0, most: 4 },
];

/** No restarts by default, because they lose records with or without a reassignment. */
const MOVING_SIZES: readonly Size[] = [
  ...PARTITION_SIZES.map((size) => (size.least === 0 ? { ...size, usual: 0 } : size)),
  { description: "reassignments started or canceled", usual: 1, most: 2 },
];

function partitions(
  name: string,
  description: string,
  { eligible = false, moves = false }: { readonly eligible?: boolean; readonly moves?: boolean },
): ExplorableDecisions {
  return {
    name,
    description,
    sizes: moves ? MOVING_SIZES : PARTITION_SIZES,
    properties: PARTITION_PROPERTIES,
    explore: ({ sizes, variant, property }) => {
      const [replicas = 0, minIsr = 0, restarts = 0, moved = 0] = sizes;
      const given = {
        ...(variant === undefined ? {} : { variant }),
        ...(moves ? { moves: moved } : {}),
      };
      const options: PartitionOptions = { replicas, minIsr, restarts, eligible, ...given };
      const machine = partitionMachine(options);
      if (property === undefined) return exploreMachine(machine);
      const { holds } = PARTITION_PROPERTIES[property as keyof typeof PARTITION_PROPERTIES];
      return exploreMachine(machine, (state) => holds(state, options));
    },
  };
}

const QUORUM_SIZES: readonly Size[] = [
  { description: "records in a log", usual: 2, most: 4 },
  { description: "highest epoch", usual: 2, most: 4 },
];

function quorums(
  of: Pick<ExplorableDecisions, "name" | "description" | "sizes" | "symmetry">,
  optionsOf: (sizes: readonly number[]) => QuorumOptions,
): ExplorableDecisions {
  return {
    ...of,
    properties: QUORUM_PROPERTIES,
    explore: ({ sizes, variant, property }) => {
      const given = variant === undefined ? {} : { variant };
      const machine = quorumMachine({ ...optionsOf(sizes), ...given });
      if (property === undefined) return exploreMachine(machine);
      const { holds } = QUORUM_PROPERTIES[property as keyof typeof QUORUM_PROPERTIES];
      return exploreMachine(machine, holds);
    },
  };
}

export const DECISIONS: readonly ExplorableDecisions[] = [
  quorums(
    {
      name: "Quorum",
      description: "the KRaft quorum: votes, fetches, commits, truncation and restarts",
      sizes: [{ description: "controllers", usual: 3, most: 3 }, ...QUORUM_SIZES],
      symmetry: "controllers",
    },
    ([voters = 0, logSize = 0, maxEpoch = 0]) => ({ voters, logSize, maxEpoch }),
  ),
  quorums(
    {
      name: "QuorumOfTwoLists",
      description: "five controllers, two of which know only three voters (K-11)",
      sizes: QUORUM_SIZES.map((size) => ({ ...size, usual: 1 })),
    },
    ([logSize = 0, maxEpoch = 0]) => ({
      voters: 5,
      logSize,
      maxEpoch,
      lists: [0, 1, 2, 3, 4].map((id) => (id < 2 ? [0, 1, 2] : [0, 1, 2, 3, 4])),
    }),
  ),
  partitions("Partition", "one partition, as managed by the KRaft controller", {}),
  partitions("PartitionWithElr", "the same with eligible leader replicas (KIP-966)", {
    eligible: true,
  }),
  partitions("PartitionMoves", "the same during a reassignment to another broker", {
    moves: true,
  }),
];
