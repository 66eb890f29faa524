/** Writes a node's snapshots and deletes old ones every minute [KRA-24]. */

import { afterSyncs, DiskError, type Micros, SECOND, type Timer } from "../../../sim/index.ts";
import type { MetadataSnapshot } from "../../protocol/metadata-records.ts";
import { SYNCS_PER_CHECKPOINT } from "../checkpoint-syncs.ts";
import { assertSnapshotsCleaned } from "./assertions.ts";
import type { QuorumState } from "./quorum-state.ts";

const CLEANING_PERIOD = 60 * SECOND;

export class SnapshotKeeper {
  readonly #quorum: QuorumState;
  readonly #clean: Timer;
  readonly #startedAt: Micros;

  constructor(quorum: QuorumState) {
    this.#quorum = quorum;
    const { context } = quorum.options;
    this.#startedAt = context.now();
    this.#clean = context.timer(() => this.#dropOld());
    this.#arm();
  }

  write(snapshot: MetadataSnapshot): void {
    const { log, options } = this.#quorum;
    afterSyncs(options.context, SYNCS_PER_CHECKPOINT, () => {
      // The leader's snapshot may have replaced the log in the meantime.
      if ((log.snapshots.latest?.endOffset ?? 0) <= snapshot.endOffset) this.#add(snapshot);
    });
  }

  /** Ignores disk errors, since the node can continue without the snapshot. */
  #add(snapshot: MetadataSnapshot): void {
    const { log, options } = this.#quorum;
    const voters = log.voters.before(snapshot.endOffset);
    const whole = options.config["kraft.version"] === 0 ? snapshot : { ...snapshot, voters };
    try {
      log.snapshots.add(whole);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return;
    }
    const { endOffset, epoch } = snapshot;
    this.#quorum.observe({ kind: "MetadataSnapshotWritten", endOffset, epoch });
    this.#arm();
  }

  /** The latest snapshot is always kept, so cleaning needs at least two. */
  #arm(): void {
    if (this.#clean.armed || this.#quorum.log.snapshots.count < 2) return;
    const since = this.#quorum.options.context.now() - this.#startedAt;
    this.#clean.set(CLEANING_PERIOD - (since % CLEANING_PERIOD));
  }

  #dropOld(): void {
    const { log, options, now } = this.#quorum;
    const { config } = options;
    const bytes = config["metadata.max.retention.bytes"];
    const retention = { bytes, ms: config["metadata.max.retention.ms"] };
    log.clean(retention, now);
    assertSnapshotsCleaned(this.#quorum, retention);
    this.#arm();
  }
}
