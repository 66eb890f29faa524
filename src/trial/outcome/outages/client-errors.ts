/** Collects the errors that clients got from their sends and polls, which explain some of their waits. */

import type { Micros } from "../../../sim/index.ts";
import { listOf } from "../../../util/maps.ts";
import type { ClientProcesses, JoinResult } from "../../../workloads/history-recorder.ts";
import { CAUSED_BY_SETTINGS } from "../../settle/stuck.ts";
import type { ErrorRun } from "../health/cluster-watch.ts";
import type { LockedOut } from "../outcome.ts";
import { ErrorCounts } from "./error-counts.ts";

/** The errors with which a coordinator turns a member away. */
const NOT_ADMITTED: readonly string[] = [
  "INCONSISTENT_GROUP_PROTOCOL",
  "GROUP_MAX_SIZE_REACHED",
  "GROUP_ID_NOT_FOUND",
  "UNRELEASED_INSTANCE_ID",
];
/** The history has these in place of a result. */
const NOT_FROM_LIBRARY: readonly string[] = ["CLIENT_CRASHED", "ABORTED", "STORED_IN_ANOTHER_LIFE"];
/** Errors less than this far apart belong to the same run. */
const REPEATED_WITHIN: Micros = 5_000_000;

export class ClientErrors {
  /** Every error, under the same names as `#runs`. */
  readonly counts = new ErrorCounts();
  /** By reader for polls, and by producer and partition for sends. */
  readonly #runs = new Map<string, ErrorRun[]>();
  /** The producers whose sends failed, by partition and error. */
  readonly #failed = new Map<string, Set<string>>();
  readonly #lockedOut = new Map<string, LockedOut>();

  pollFailed({ name, group }: ClientProcesses, error: string, at: Micros): void {
    if (!NOT_FROM_LIBRARY.includes(error))
      this.counts.add(group ?? name, { request: "poll", error }, at);
    if (group === undefined || !NOT_ADMITTED.includes(error)) this.#add(group ?? name, error, at);
    else
      this.#lockedOut.set(name, {
        client: name,
        group,
        error,
        reason: CAUSED_BY_SETTINGS[error] as string,
      });
  }

  sendFailed(client: string, partition: string, error: string, at: Micros): void {
    if (error !== "" && !NOT_FROM_LIBRARY.includes(error))
      this.counts.add(`${client} ${partition}`, { request: "send", error }, at);
    const name = `${partition} ${error}`;
    this.#failed.set(name, (this.#failed.get(name) ?? new Set<string>()).add(client));
    // Other errors are timeouts, or the brokers' own records explain them better.
    if (error === "RECORD_TOO_LARGE" || error === "BUFFER_TOO_SMALL")
      this.#add(`${client} ${partition}`, error, at);
  }

  /** Other errors, such as NOT_COORDINATOR, say nothing about whether the member may join. */
  joinEnded(member: ClientProcesses, { error, at }: JoinResult): void {
    if (error === null) this.joined(member.name);
    else if (NOT_ADMITTED.includes(error)) this.pollFailed(member, error, at);
  }

  joined(member: string): void {
    this.#lockedOut.delete(member);
  }

  #add(name: string, error: string, at: Micros): void {
    const runs = listOf(this.#runs, name);
    const last = runs.at(-1);
    if (last?.error === error && at - last.to <= REPEATED_WITHIN) last.to = at;
    else runs.push({ error, from: at, to: at });
  }

  ofPolls(reader: string): readonly ErrorRun[] {
    return this.#runs.get(reader) ?? [];
  }

  ofSends(client: string, partition: string): readonly ErrorRun[] {
    return this.#runs.get(`${client} ${partition}`) ?? [];
  }

  /** True if sends to the partition failed with this error, but none of this producer's did. */
  failedOnlyOthers(client: string, partition: string, error: string): boolean {
    return this.#failed.get(`${partition} ${error}`)?.has(client) === false;
  }

  /** The members that their group was still turning away at the end. */
  get lockedOut(): LockedOut[] {
    return [...this.#lockedOut.values()];
  }
}
