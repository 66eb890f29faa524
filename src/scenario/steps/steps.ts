/**
 * The steps of a partition, which a scenario lists in `steps`. The exhaustive search takes them in every
 * order, and a trial takes them one after another.
 */
import type { ProducerConfig } from "../../model/clients/config.ts";
import type { BrokerConfig } from "../../model/kafka/config.ts";
import { MILLISECOND, type Micros } from "../../sim/index.ts";

/** In a description, `%` stands for the next broker that the step names. */
const ORDINARY = {
  write: "a producer writes a record to %",
  "write-two": "p1 sends two batches, and the first reaches %",
  "next-batch": "the next batch of p1 reaches its broker",
  retry: "p1 connects to % and sends again",
  fetch: "% fetches from its leader",
  "late-response": "% gets its delayed fetch response",
  "late-fetch": "an old fetch of % reaches %",
  "check-isr": "the leaders look for followers that lag",
  checkpoint: "the brokers store their high watermarks",
  "alter-isr": "the controller answers the ISR proposal of %",
  resume: "% gets the metadata that it has missed",
  "late-metadata": "a request of the former controller reaches %",
  restart: "% restarts",
  reconnect: "% gets its session back",
  register: "the old session of % ends, and it registers",
  rebalance: "the controller moves the leadership back by itself",
  reassign: "a reassignment starts to replace % with %",
  "cancel-reassignment": "the reassignment is canceled",
} as const;

/** Each of these counts toward the bound of a search. */
const FAULTS = {
  kill: "% is killed",
  isolate: "% loses its session, and keeps running",
  stall: "no follower fetches for replica.lag.time.max.ms",
  elect: "the preferred leader is elected",
  "delay-metadata": "metadata stops reaching %",
  "delay-response": "% fetches, and the response is delayed",
  "lose-response": "the next response to p1 will be lost",
  stop: "% does a controlled shutdown",
  "fast-restart": "% is killed, and restarts within its session",
  "change-controller": "the controller fails, and a new one takes over",
  "power-off": "% loses power, and its unflushed records",
  "wipe-disk": "% loses its disk",
  "kill-rack": "every broker in the rack of % is killed",
  "power-off-rack": "the rack of % loses power",
  "cut-off": "% stays cut off from the other replicas",
  "hang-disk": "the disk of % hangs for good",
} as const;

/**
 * The steps of a producer whose writes time out. That takes minutes, so a sequence with one of these steps
 * lets the followers fetch freely. It starts with an empty log.
 */
const WITH_TIMEOUTS = {
  send: "p1 sends a new batch to %",
  resend: "p1 connects to % and retries",
  deliver: "the next request of p1 reaches %",
  "time-out": "the requests of p1 time out",
  "late-write": "a request that has timed out reaches %",
  expire: "the oldest batch of p1 expires",
  "use-up-retries": "the oldest batch of p1 runs out of retries",
  "shrink-isr": "the followers that lag leave the ISR",
  "unblock-fetches": "the followers reach the leader again",
  "slow-takeover": "% will be slow to learn that it leads",
} as const;

const FAULTS_WITH_TIMEOUTS = {
  "delay-requests": "the network delays p1 until it times out",
  "block-fetches": "the followers cannot reach the leader",
  "power-off-unnoticed": "% loses power, and no controller notices",
  "wipe-disk-unnoticed": "% loses its disk, and no controller notices",
} as const;

/**
 * With ZooKeeper, a broker that is the controller can register again just after its session has timed out,
 * and before the next controller lists the brokers. This has the crash with which each such step begins.
 */
export const UNNOTICED_CRASHES = {
  "power-off-unnoticed": "power-off",
  "wipe-disk-unnoticed": "wipe-disk",
} as const;

/** The other steps that such a sequence can have. */
export const BROKER_STEP_KINDS = [
  "restart",
  "reconnect",
  "resume",
  "kill",
  "stop",
  "isolate",
  "power-off",
  "wipe-disk",
] as const;

const DESCRIPTIONS = { ...ORDINARY, ...FAULTS, ...WITH_TIMEOUTS, ...FAULTS_WITH_TIMEOUTS };

export type FaultStepKind = keyof typeof FAULTS;
export type TimeoutStepKind = keyof typeof WITH_TIMEOUTS | keyof typeof FAULTS_WITH_TIMEOUTS;
export type UnnoticedStepKind = keyof typeof UNNOTICED_CRASHES;
export type StepKind = keyof typeof DESCRIPTIONS;

export const STEP_KINDS = Object.keys(DESCRIPTIONS) as readonly StepKind[];

export interface Step {
  readonly kind: StepKind;
  /** The IDs of the brokers that it names. */
  readonly brokers: readonly number[];
}

/** A trial has taken one of its steps, and the cluster has reacted. The setup has the index -1. */
export interface StepTaken {
  readonly kind: "StepTaken";
  readonly index: number;
}

/** The most replicas that steps can act on. */
export const MAX_REPLICAS = 5;

/**
 * The producers of a scenario with steps. The first writes one record before the steps, and one or two in
 * them. The second writes the record of a second `write`, and the third writes one after the steps.
 */
export const STEP_PRODUCERS = ["p1", "p2", "p3"] as const;

/** A batch with more retries than this expires before it has used them up. */
export const MOST_USED_RETRIES = 100;

/** With one request for each connection, it takes two timeouts to leave two requests on their way. */
export function keepsEarlierRequest(config: ProducerConfig): boolean {
  return config["max.in.flight.requests.per.connection"] === 1;
}

const LONGEST_CHECKPOINT_WAIT_MS = 60_000;

/** How long the setup waits for a checkpoint of the high watermarks, or null if that takes too long. */
export function checkpointWait(config: BrokerConfig): Micros | null {
  const interval = config["replica.high.watermark.checkpoint.interval.ms"];
  return interval > LONGEST_CHECKPOINT_WAIT_MS ? null : interval * MILLISECOND;
}

/** A leader looks for followers that lag this often. */
export function lagCheckPeriod(config: BrokerConfig): Micros {
  return (config["replica.lag.time.max.ms"] * MILLISECOND) / 2;
}

/** A stall takes three periods of the lag check, so that a check follows the end of the allowed lag. */
export function stallTime(config: BrokerConfig): Micros {
  return 3 * lagCheckPeriod(config);
}

export function isFault({ kind }: Pick<Step, "kind">): boolean {
  return Object.hasOwn(FAULTS, kind) || Object.hasOwn(FAULTS_WITH_TIMEOUTS, kind);
}

export function isTimeoutStep(kind: StepKind): kind is TimeoutStepKind {
  return Object.hasOwn(WITH_TIMEOUTS, kind) || Object.hasOwn(FAULTS_WITH_TIMEOUTS, kind);
}

/** `steps` are as a scenario has them. */
export function hasTimeoutSteps(steps: readonly string[]): boolean {
  return steps.flatMap((text) => parseStep(text) ?? []).some(({ kind }) => isTimeoutStep(kind));
}

export function isUnnoticed(kind: StepKind): kind is UnnoticedStepKind {
  return Object.hasOwn(UNNOTICED_CRASHES, kind);
}

/** True if a broker hands over its leadership in this step, before its process ends. */
export function isControlledShutdown({ kind }: Pick<Step, "kind">, config: BrokerConfig): boolean {
  return kind === "stop" && config["controlled.shutdown.enable"];
}

export function faultsIn(steps: readonly Step[]): number {
  return steps.filter(isFault).length;
}

/** The brokers that fail with a rack, in the order in which their sessions end. `racks` is by ID minus one. */
export function rackmatesOf(broker: number, racks: readonly (string | null)[]): number[] {
  const rack = racks[broker - 1] ?? null;
  const all = racks.flatMap((other, index) => (rack !== null && other === rack ? index + 1 : []));
  return [broker, ...all.filter((id) => id > broker), ...all.filter((id) => id < broker)];
}

/** The brokers that steps act on: those of the initial replicas, and the next one if a step reassigns. */
export function brokersOfSteps(
  replicas: readonly number[],
  steps: readonly string[] = [],
): readonly number[] {
  const reassigns = steps.some((text) => parseStep(text)?.kind === "reassign");
  return reassigns ? [...replicas, Math.max(...replicas) + 1] : replicas;
}

/** The target of a `reassign` step, or null unless it replaces a replica with a broker that has none. */
export function replacedIn(replicas: readonly number[], from: number, to: number): number[] | null {
  if (!replicas.includes(from) || replicas.includes(to)) return null;
  return replicas.map((id) => (id === from ? to : id));
}

/** The number of brokers that a step of this kind names. */
export function brokerCount(kind: StepKind): number {
  return DESCRIPTIONS[kind].split("%").length - 1;
}

export function describeStep({ kind, brokers }: Step): string {
  let next = 0;
  return DESCRIPTIONS[kind].replaceAll("%", () => `b${brokers[next++]}`);
}

/** Returns the form that scenario files have, such as `kill b1`. */
export function formatStep({ kind, brokers }: Step): string {
  return [kind, ...brokers.map((id) => `b${id}`)].join(" ");
}

/** Returns null unless `text` is a kind of step with the right number of brokers. */
export function parseStep(text: string): Step | null {
  const [word, ...names] = text.trim().split(/\s+/);
  const kind = STEP_KINDS.find((known) => known === word);
  if (kind === undefined || names.length !== brokerCount(kind)) return null;
  if (!names.every((name) => /^b\d+$/.test(name))) return null;
  return { kind, brokers: names.map((name) => Number(name.slice(1))) };
}
