/**
 * Decides from an instance's traffic when it has finished starting: it listens, and its consumers have
 * joined their groups and have positions.
 */
import type { ApiName } from "../../../src/protocol/apis.ts";
import { type Micros, SECOND } from "../../../src/sim/index.ts";

/** Longer than a heartbeat interval, within which a member learns of a rebalance or a new assignment. */
const SETTLED_AFTER = 6 * SECOND;
/** An application that has neither listened nor used Kafka may be waiting for its dependencies on a timer. */
const GIVEN_UP_AFTER = 20 * SECOND;

const STARTUP_APIS: ReadonlySet<ApiName> = new Set([
  "CreateTopics",
  "FindCoordinator",
  "JoinGroup",
  "SyncGroup",
]);

export class Readiness {
  #lastStep: Micros = 0;
  #hasBegun = false;
  /** The JoinGroup requests that are waiting for a response. */
  #joins = 0;

  /** A new incarnation starts from the beginning. */
  started(now: Micros): void {
    this.#lastStep = now;
    this.#hasBegun = false;
    this.#joins = 0;
  }

  /** It has opened a port, or fetched from a partition for the first time. */
  stepped(now: Micros): void {
    this.#lastStep = now;
    this.#hasBegun = true;
  }

  /** It is a consumer, even if another instance has all the partitions. */
  consumes(): void {
    this.#hasBegun = true;
  }

  requested(api: ApiName, now: Micros): void {
    if (api === "JoinGroup") this.#joins++;
    if (STARTUP_APIS.has(api)) this.#lastStep = now;
  }

  responded(api: ApiName, now: Micros): void {
    if (api === "JoinGroup") this.#joins = Math.max(0, this.#joins - 1);
    if (STARTUP_APIS.has(api)) this.#lastStep = now;
  }

  isReady(now: Micros): boolean {
    const quiet = now - this.#lastStep;
    return this.#joins === 0 && quiet >= (this.#hasBegun ? SETTLED_AFTER : GIVEN_UP_AFTER);
  }
}
