/** The step that group leaders and coordinators share. Types only. */
import type { GroupPartition } from "./consumer-protocol.ts";

/** One of Kafka's assignors has run. A coordinator identifies topics by their IDs. */
export interface AssignmentComputed {
  readonly kind: "AssignmentComputed";
  readonly group: string;
  readonly assignor: string;
  /** The partition count of each topic that exists. */
  readonly counts: ReadonlyMap<string, number>;
  /** False if the coordinator treats the subscriptions as different, even if their topics are the same. */
  readonly mayBeHomogeneous: boolean;
  readonly members: readonly {
    readonly memberId: string;
    readonly topics: readonly string[];
    /** The partitions that the assignor takes the member to have had. */
    readonly previous: readonly GroupPartition[];
    readonly assigned: readonly GroupPartition[];
  }[];
}
