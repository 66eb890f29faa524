/**
 * One partition of a follower's or consumer's fetch request.
 *
 * This is a class for speed. With object literals on this hot path, V8 kept a deprecated layout
 * after one offset arrived as a double, and then migrated every object on first use.
 */
export class FetchPartition {
  readonly partition: number;
  /** -1 skips the epoch check. */
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  /** -1 if unknown, and for consumers. */
  readonly lastFetchedEpoch: number;
  /** -1 for consumers. */
  readonly logStartOffset: number;
  readonly partitionMaxBytes: number;

  constructor(
    partition: number,
    currentLeaderEpoch: number,
    fetchOffset: number,
    lastFetchedEpoch: number,
    logStartOffset: number,
    partitionMaxBytes: number,
  ) {
    this.partition = partition;
    this.currentLeaderEpoch = currentLeaderEpoch;
    this.fetchOffset = fetchOffset;
    this.lastFetchedEpoch = lastFetchedEpoch;
    this.logStartOffset = logStartOffset;
    this.partitionMaxBytes = partitionMaxBytes;
  }
}
