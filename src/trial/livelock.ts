/**
 * Bounds the work of a trial in which a node or client spins. A loop, such as truncating and fetching the
 * same records, can make the remaining virtual time take hours to simulate. All bounds are counts, so a
 * seed is cut short at the same point on every machine.
 */
import { PRODUCER_DEFAULTS } from "../model/clients/config.ts";
import type { ExistingDataView } from "../observe/state/existing-data.ts";
import {
  formatTime,
  LimitReached,
  MILLISECOND,
  type Micros,
  SECOND,
  type World,
} from "../sim/index.ts";
import { onAdvancingFetch } from "./advancing-fetches.ts";
import { type Loop, Repetitions, type Route } from "./repetitions.ts";

/**
 * A token bucket of events, which fills as time passes and as clients and copies make progress. An ordinary
 * trial that has a violation never empties it, and runs to its end.
 */
const BURST = 20_000;
const EVENTS_PER_OPERATION = 30;
const EVENTS_PER_NODE_SECOND = 200;
/** Real Kafka and applications have their own event rates, so the rate so far may grow by this factor. */
const GROWTH = 3;

/** A truncation costs a token for each record that was truncated before, up to this many. */
const MAX_TRUNCATION_COST = 100;

/**
 * A recovery may take this many events, plus those of a minute or twice the time so far, at the rate so far.
 * Beyond that, it continues unless it spins.
 */
const RECOVERY_EVENTS = 30_000;
const RECOVERY_TIME = 60 * SECOND;
/** The fewest events in which a loop is looked for. It must show in two such windows in a row. */
const WINDOW = 10_000;
/** Messages per second, of one type between two nodes. A backoff of more than 5 ms stays below it. */
const SPINNING_RATE = 200;

/** Brings a loop well below that rate, and stays far below every timeout. */
const BRAKE = 50 * MILLISECOND;

/** Enough to read the partitions that work. */
const AFTER_STALL = 3 * SECOND;

export class LivelockGuard {
  /** Says that the trial was cut short, or that a loop was slowed down. */
  readonly notes: string[] = [];
  readonly #world: World;
  readonly #operations: () => number;
  readonly #existing: ExistingDataView;
  readonly #slowed = new Set<string>();
  #isArmed = false;

  /** `operations` returns the length of the clients' history. */
  constructor(world: World, operations: () => number, existing: ExistingDataView) {
    this.#existing = existing;
    this.#world = world;
    this.#operations = operations;
  }

  /** Called at a violation. The verdict is then known, so any lasting excess of work ends the trial. */
  arm(): void {
    if (this.#isArmed) return;
    this.#isArmed = true;
    const world = this.#world;
    let tokens = BURST;
    let time = world.now;
    let operations = this.#operations();
    const rate = Math.max(
      EVENTS_PER_NODE_SECOND * world.nodes.length,
      (GROWTH * world.events * SECOND) / Math.max(time, SECOND),
    );
    /** Counted only while the bucket is less than half full. */
    let recent: { readonly messages: Repetitions; readonly truncations: Repetitions } | null = null;
    onRepeatedTruncation(world, (action, records) => {
      tokens -= Math.min(records, MAX_TRUNCATION_COST);
      recent?.truncations.count(action);
    });
    onAdvancingFetch(world, this.#existing, (node) => {
      tokens += EVENTS_PER_OPERATION;
      recent?.messages.excuseFetch(node);
    });
    this.#afterEachEvent(() => {
      const ofClients = EVENTS_PER_OPERATION * (this.#operations() - operations);
      tokens = Math.min(BURST, tokens + ofClients + (rate * (world.now - time)) / SECOND) - 1;
      time = world.now;
      operations = this.#operations();
      if (tokens >= BURST / 2) {
        recent = null;
        return;
      }
      recent ??= { messages: new Repetitions(world), truncations: new Repetitions(world) };
      recent.messages.countMessage();
      if (tokens >= 0) return;
      const loops = [recent.truncations, recent.messages].flatMap(
        (counted) => counted.mostFrequent()?.description ?? [],
      );
      const named = loops.length === 0 ? "" : `: ${loops.join(", and ")}`;
      this.#cutShort(`its nodes were in a loop after the violation${named}`);
    });
  }

  /**
   * Called when the faults end. A loop that outlasts them would fill every wait for recovery. If `explain`
   * knows why Kafka has it too, the loop is slowed down instead, so that the trial can still be checked.
   */
  watchRecovery(explain: (route: Route) => string | null = () => null): void {
    const world = this.#world;
    const elapsed: Micros = Math.max(world.now, SECOND);
    const allowed = RECOVERY_EVENTS + world.events * Math.max(2, RECOVERY_TIME / elapsed);
    // In a large cluster, a single failover sends many similar requests.
    const length = Math.max(WINDOW, world.events / 2);
    // A producer resends an oversized batch without a backoff, but only until the batch expires.
    const sendsExpireAt = world.now + PRODUCER_DEFAULTS["delivery.timeout.ms"] * MILLISECOND;
    let windowEnd = world.events + allowed;
    let messages: Repetitions | null = null;
    let operations = 0;
    let wasSpinning = false;
    onAdvancingFetch(world, this.#existing, (node) => messages?.excuseFetch(node));
    this.#afterEachEvent(() => {
      messages?.countMessage(world.now < sendsExpireAt ? "Produce.request" : null);
      if (world.events < windowEnd) return;
      const loop = messages?.mostFrequent() ?? null;
      const isBusy = EVENTS_PER_OPERATION * (this.#operations() - operations) >= length;
      const isSpinning = loop !== null && loop.perSecond >= SPINNING_RATE && !isBusy;
      const isLasting: boolean = isSpinning && wasSpinning;
      if (isSpinning && isLasting && !this.#slowDownKnown(loop, explain))
        this.#cutShort(`it was in a loop: ${loop.description}`);
      wasSpinning = isSpinning && !isLasting;
      windowEnd = world.events + length;
      messages = new Repetitions(world);
      operations = this.#operations();
    });
  }

  /**
   * Called when real Kafka has violated `Convergence`. The remaining phases would wait for the same thing for
   * several more minutes, which costs thirty times as much as an ordinary trial.
   */
  stalled(): void {
    this.#world.at(this.#world.now + AFTER_STALL, () =>
      this.#cutShort("the cluster did not recover"),
    );
  }

  /** Returns false if nothing explains the loop, or if its link has been slowed down before. */
  #slowDownKnown({ route, description }: Loop, explain: (route: Route) => string | null): boolean {
    const why = route === undefined ? null : explain(route);
    if (route === undefined || why === null) return false;
    return this.slowDown(route, `${description} ${why}`);
  }

  /** Delays the messages of a loop, and notes the reason. Returns false if they are already delayed. */
  slowDown({ from, to }: Route, reason: string): boolean {
    const name = `${from.name} to ${to.name}`;
    if (this.#slowed.has(name)) return false;
    this.#slowed.add(name);
    const { network, now } = this.#world;
    const link = network.link(from.id, to.id);
    link.latency = { ...link.latency, minimum: link.latency.minimum + BRAKE };
    this.notes.push(
      `${reason}, so from ${formatTime(now)} on, messages from ${name} ` +
        `took ${BRAKE / MILLISECOND}ms longer to let the trial end`,
    );
    return true;
  }

  #afterEachEvent(listener: () => void): void {
    const before = this.#world.afterEvent;
    this.#world.afterEvent = (world) => {
      before?.(world);
      listener();
    };
  }

  #cutShort(reason: string): never {
    const { now, events } = this.#world;
    const message = `the trial was cut short at ${formatTime(now)}, because ${reason}`;
    this.notes.push(message);
    throw Object.assign(new LimitReached("maxEvents", events), { message });
  }
}

/** Reports truncations of offsets that the same replica has just truncated. */
function onRepeatedTruncation(
  world: World,
  listener: (action: string, records: number) => void,
): void {
  const previous = new Map<string, { readonly from: number; readonly leaderEpoch: number }>();
  world.observers.on("LogTruncated", (truncation, node) => {
    const { topic, partition, from, to, leaderEpoch } = truncation;
    const action = `${world.node(node).name} truncated ${topic}-${partition}`;
    const last = previous.get(action);
    previous.set(action, truncation);
    const records = last?.leaderEpoch === leaderEpoch ? Math.min(from, last.from) - to : 0;
    if (records > 0) listener(action, records);
  });
}
