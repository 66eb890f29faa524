/**
 * Tracks members that exceeded `max.poll.interval.ms`. They leave the group without noticing, and
 * their later commits are rejected [GRP-82, CON-7].
 */

import { MILLISECOND, type Micros, type Observers } from "../sim/index.ts";

/** A member that did not call `poll()` within `max.poll.interval.ms`. */
export interface LatePolls {
  /** Client id. */
  readonly member: string;
  readonly times: number;
  /** The longest time from one poll to the next. */
  readonly longest: Micros;
  readonly maxPollIntervalMs: number;
  /** The number of commits rejected because the member had left the group. */
  readonly refusedCommits: number;
}

type Counts = { -readonly [K in keyof LatePolls]: LatePolls[K] };

export class LatePollWatch {
  /** By group, then by member. */
  readonly #groups = new Map<string, Map<string, Counts>>();
  /** The members that are currently out of their group, with the time of their last poll. */
  readonly #out = new Map<string, { readonly polledAt: Micros; readonly counts: Counts }>();

  constructor(observers: Observers) {
    observers.on("PollIntervalExceeded", (o, _node, at) => {
      const { consumer, group, maxPollIntervalMs } = o;
      const members = this.#groups.get(group) ?? new Map<string, Counts>();
      this.#groups.set(group, members);
      const none = { member: consumer, times: 0, longest: 0, maxPollIntervalMs, refusedCommits: 0 };
      const counts = members.get(consumer) ?? none;
      members.set(consumer, counts);
      counts.times++;
      this.#out.set(consumer, { polledAt: at - maxPollIntervalMs * MILLISECOND, counts });
    });
    observers.on("OffsetsCommitted", ({ consumer, error }) => {
      const out = this.#out.get(consumer);
      if (out !== undefined && error !== null) out.counts.refusedCommits++;
    });
    // The member learns at its next poll that it has lost its partitions.
    observers.on("AssignmentChanged", ({ consumer }, _node, at) => {
      this.#back(consumer, at);
    });
  }

  isOut(member: string): boolean {
    return this.#out.has(member);
  }

  #back(member: string, at: Micros): void {
    const out = this.#out.get(member);
    if (out === undefined) return;
    this.#out.delete(member);
    out.counts.longest = Math.max(out.counts.longest, at - out.polledAt);
  }

  /** Returns one group's late members. A poll interval that is still open is counted up to `now`. */
  of(group: string, now: Micros): readonly LatePolls[] {
    const members = [...(this.#groups.get(group)?.values() ?? [])];
    for (const { member } of members) this.#back(member, now);
    return members.sort((a, b) => b.longest - a.longest);
  }
}
