/** Holds messages back until a step lets them through, and waits for their effects. */
import {
  ActiveRule,
  type HeldMessage,
  MILLISECOND,
  type Micros,
  type SimNode,
  type World,
} from "../../sim/index.ts";

/** A part of a step. It yields the time to wait before it continues. */
export type Script<Result = void> = Generator<Micros, Result, void>;

/** Selects messages. A field that is left out matches any. */
export interface Route {
  readonly type?: string;
  readonly from?: SimNode;
  readonly to?: SimNode;
}

/** Enough for a few messages and a flush. */
export const REACTION_TIME: Micros = 50 * MILLISECOND;

const SHORTEST_POLL: Micros = MILLISECOND;
const LONGEST_POLL: Micros = 50 * MILLISECOND;

export class MessageGate {
  readonly world: World;
  readonly #rules = new Set<ActiveRule>();

  constructor(world: World) {
    this.world = world;
  }

  /** Returns false if the condition does not hold within `limit`. */
  *until(condition: () => boolean, limit: Micros): Script<boolean> {
    const from = this.world.now;
    while (!condition()) {
      const waited = this.world.now - from;
      if (waited >= limit) return false;
      yield Math.min(Math.max(SHORTEST_POLL, Math.floor(waited / 4)), LONGEST_POLL);
    }
    return true;
  }

  /** Holds messages until the returned function is called. Those that wait by then keep waiting. */
  hold({ type, from, to }: Route): () => void {
    const { rules } = this.world.network;
    const rule = new ActiveRule({
      type: type ?? null,
      from: from?.id ?? null,
      to: to?.id ?? null,
      action: { kind: "hold" },
      perMille: 1000,
      times: null,
    });
    rules.push(rule);
    this.#rules.add(rule);
    return () => this.#remove(rule);
  }

  /** Removes every rule, and resets the connections on which messages wait. */
  holdNothing(): void {
    for (const rule of this.#rules) this.#remove(rule);
    this.discard({});
  }

  #remove(rule: ActiveRule): void {
    const { rules } = this.world.network;
    if (this.#rules.delete(rule)) rules.splice(rules.indexOf(rule), 1);
  }

  /** The held messages, oldest first. */
  held({ type, from, to }: Route): HeldMessage[] {
    return [...this.world.network.held].filter(
      (held) =>
        (type === undefined || held.type === type) &&
        (from === undefined || held.from === from.id) &&
        (to === undefined || held.to === to.id),
    );
  }

  /** The newest held message whose sender has not given up on it. */
  pending(route: Route): HeldMessage | undefined {
    return this.held(route).findLast((held) => !held.isAbandoned());
  }

  /** Waits for a pending message. */
  *arrival(route: Route, limit: Micros): Script<HeldMessage | undefined> {
    yield* this.until(() => this.pending(route) !== undefined, limit);
    return this.pending(route);
  }

  discard(route: Route): void {
    for (const held of this.held(route)) held.discard();
  }
}

/** Runs a script in the world's time. The returned function says whether it has ended. */
export function startScript(world: World, script: Script): () => boolean {
  let isDone = false;
  const proceed = (): void => {
    const { done, value } = script.next();
    if (done) isDone = true;
    else world.at(world.now + value, proceed);
  };
  world.at(world.now + 1, proceed);
  return () => isDone;
}
