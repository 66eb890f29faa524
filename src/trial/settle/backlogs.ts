/**
 * Bounds the wait for the sends to a deleted partition. Each blocks for `max.block.ms` in turn, so the records
 * of a few seconds can take days to fail.
 */
import type { Micros } from "../../sim/index.ts";
import type { Assembly } from "../assembly.ts";
import { longestWait } from "./stuck.ts";

type Parts = Pick<Assembly, "world" | "scenario" | "liveness" | "clients">;

export class Backlogs {
  readonly #parts: Parts;
  #until: Micros;

  /** The wait starts now. */
  constructor(parts: Parts) {
    this.#parts = parts;
    this.#until = parts.world.now + longestWait(parts.scenario);
  }

  get areOverdue(): boolean {
    const { world, liveness, clients } = this.#parts;
    return (
      world.now >= this.#until && liveness.sendsBlockFor > 0 && clients.words.backlogs.size > 0
    );
  }

  giveUp(): void {
    this.#until = Infinity;
    for (const giveUp of this.#parts.clients.words.backlogs.values()) giveUp();
  }
}
