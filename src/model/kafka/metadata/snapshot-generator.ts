/**
 * Decides when a node snapshots its metadata [KRA-23]. Each node does so independently, after
 * enough bytes or time. The check runs only when metadata is applied.
 */
import { MILLISECOND, type Micros, type ProcessContext } from "../../../sim/index.ts";
import type { MetadataBatch, MetadataSnapshot } from "../../protocol/metadata-records.ts";
import type { BrokerConfig } from "../config.ts";
import type { MetadataImage } from "./image.ts";
import { snapshotOf } from "./snapshot.ts";

const BYTES_PER_RECORD = 100;

export class SnapshotGenerator {
  readonly #context: ProcessContext;
  readonly #config: BrokerConfig;
  readonly #write: (snapshot: MetadataSnapshot) => void;
  #bytes = 0;
  #since: Micros;
  /** Records loaded at startup do not count. */
  #isLoaded = false;

  constructor(
    context: ProcessContext,
    config: BrokerConfig,
    write: (snapshot: MetadataSnapshot) => void,
  ) {
    this.#context = context;
    this.#config = config;
    this.#write = write;
    this.#since = context.now();
  }

  /** The node has just read a snapshot, or written one. */
  reset(): void {
    this.#bytes = 0;
    this.#since = this.#context.now();
    this.#isLoaded = true;
  }

  /** Called after these batches were applied to `image`. */
  applied(batches: readonly MetadataBatch[], image: MetadataImage): void {
    const last = batches[batches.length - 1];
    if (last === undefined) return;
    if (!this.#isLoaded) {
      this.reset();
      return;
    }
    for (const { records } of batches) this.#bytes += BYTES_PER_RECORD * records.length;
    if (!this.#isDue) return;
    this.reset();
    this.#write(snapshotOf(image, last, this.#context.wallMillis()));
  }

  get #isDue(): boolean {
    const mostBytes = this.#config["metadata.log.max.record.bytes.between.snapshots"];
    const interval = this.#config["metadata.log.max.snapshot.interval.ms"];
    if (this.#bytes >= mostBytes) return true;
    return interval > 0 && this.#context.now() - this.#since >= interval * MILLISECOND;
  }
}
