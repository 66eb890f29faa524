/**
 * The result of formatting a node's disk: its directory id and the initial voters [KRA-1, KRA-27].
 * With static voters (kraft.version 0) there are no directory ids, so a controller with an empty
 * disk still votes (known weakness) [KRA-26].
 */
import type { ProcessContext } from "../../../sim/index.ts";
import type { VoterKey } from "../../protocol/metadata-records.ts";
import type { BrokerConfig } from "../config.ts";
import type { Voter } from "./peers.ts";

export interface Formatted {
  /** Empty with static voters. */
  readonly directoryId: string;
  readonly voters: readonly VoterKey[];
}

interface Formatting {
  readonly context: ProcessContext;
  readonly id: number;
  readonly voters: readonly Voter[];
  readonly firstVoters?: readonly number[];
  readonly config: BrokerConfig;
}

/** Kafka's directory ids are random. These are also unique, but readable. */
function directoryOf(id: number, incarnation: number): string {
  return `${id}.${incarnation}`;
}

/** Reads meta.properties, formatting an empty disk first. Throws DiskError. */
export function formatted({ context, id, config, ...quorum }: Formatting): Formatted {
  const all = quorum.voters.map((voter) => voter.id);
  const keys = (ids: readonly number[], directory: (id: number) => string) =>
    ids.map((voterId) => ({ voterId, voterDirectoryId: directory(voterId) }));
  if (config["kraft.version"] === 0) return { directoryId: "", voters: keys(all, () => "") };
  // Brokers learn the voters from the log.
  if (id < 0) return { directoryId: "", voters: [] };
  const file = context.disk.cell<Formatted>("metadata/meta.properties");
  const known = file.read();
  if (known !== null) return known;
  const { incarnation } = context;
  const first = quorum.firstVoters ?? all;
  // Only an original voter is formatted with the initial voters. By the time a disk is replaced,
  // they may have changed.
  const isFirst = incarnation === 1 && first.includes(id);
  const content = {
    directoryId: directoryOf(id, incarnation),
    voters: isFirst ? keys(first, (one) => directoryOf(one, 1)) : [],
  };
  file.write(content);
  return content;
}
