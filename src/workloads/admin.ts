/**
 * The operator workload. It runs timed administrative operations through an admin client on a
 * separate machine, and emits an observation when each starts and ends.
 *
 * A failed operation is normally not retried beyond the client's own retries, because failure is
 * part of the scenario. There are two exceptions: a deletion is retried until its outcome is known,
 * and a creation until enough brokers are alive and any older topic of that name is gone.
 * Reconfiguring a broker sends no request and takes effect at its next start.
 */
import { createAdmin } from "../model/clients/admin/admin.ts";
import { type ResetTarget, resetOffsets } from "../model/clients/admin/reset-offsets.ts";
import {
  type Admin,
  KafkaClientError,
  type QuorumVoter,
  type TopicPartition,
} from "../model/clients/api.ts";
import type { AdminConfig } from "../model/clients/config.ts";
import type { MetadataOperation, OperationAttempted } from "../observe/operations.ts";
import { controllerName } from "../observe/state/roles.ts";
import {
  type Flow,
  formatTime,
  MILLISECOND,
  type Micros,
  type ProcessContext,
  type ProcessFactory,
  SECOND,
} from "../sim/index.ts";
import { formatSize } from "../util/format-size.ts";
import { getOrCreate } from "../util/maps.ts";
import { plural } from "../util/numbers.ts";
import { type Described, describe } from "./describe.ts";
import { moveLogs } from "./move-logs.ts";
import { isMove, type PlanOptions, Plans, throttleOfPlan } from "./plans.ts";
import { type Probed, type ProbedCluster, probe } from "./probes/index.ts";
import { configureBroker } from "./throttles.ts";
import { requestByZnode, type ZnodeRequest } from "./zookeeper-tools.ts";

/** The name of the operator's node. */
export const OPERATOR = "operator";

/** The delay between retries. */
const RETRY_PAUSE = SECOND;
/** Only a long list of actions has more requests than this waiting for one broker. */
const MOST_SEEKING = 16;
const PATIENCE = 180 * SECOND;

/** An administrative operation. `at` is relative to the start of the workload. */
export type AdminOperation = { readonly at: Micros } & (
  | MetadataOperation
  | ZnodeRequest
  | { readonly kind: "probe"; readonly what: Probed }
  | {
      readonly kind: "configure";
      readonly topic: string;
      /** A null value removes the topic's override. */
      readonly settings: { readonly [key: string]: string | null };
    }
  | {
      readonly kind: "configure-broker";
      /** Without it, every live broker is meant. */
      readonly broker?: number;
      readonly settings: { readonly [key: string]: string | null };
    }
  | { readonly kind: "describe"; readonly what: Described }
  | { readonly kind: "unregister"; readonly broker: number }
  /** Without `broker`, all of them are meant. */
  | { readonly kind: "enlarge-disk"; readonly broker?: number; readonly size: number }
  | { readonly kind: "delete-records"; readonly of: TopicPartition; readonly before: number }
  | { readonly kind: "move-logs"; readonly of: TopicPartition }
  | { readonly kind: "delete-group"; readonly group: string }
  | {
      readonly kind: "delete-offsets";
      readonly group: string;
      /** Null selects all partitions for which the group has offsets. */
      readonly of: readonly TopicPartition[] | null;
    }
  | {
      readonly kind: "reset-offsets";
      readonly group: string;
      readonly of: readonly TopicPartition[] | null;
      readonly to: ResetTarget | { readonly kind: "ago"; readonly time: Micros };
    }
  | {
      readonly kind: "reconfigure";
      readonly broker: number;
      readonly settings: { readonly [key: string]: unknown };
    }
);

/** The observations that the operator emits. */
export type AdminObservation =
  /** The operator started an operation, such as a reassignment. */
  | {
      readonly kind: "AdminRequested";
      /** A description of the operation, such as `reassign orders-0 to 2,3,4`. */
      readonly operation: string;
    }
  /** An operation of the operator succeeded or failed. */
  | {
      readonly kind: "AdminEnded";
      /** The same text as in `AdminRequested`. */
      readonly operation: string;
      /** The Kafka error name, or null on success. */
      readonly error: string | null;
    };

export interface AdminWorkloadOptions extends ProbedCluster, PlanOptions {
  readonly operations: readonly AdminOperation[];
  /** Registers for the operations that are added to `operations` later. */
  readonly onAdded?: (schedule: (added: readonly AdminOperation[]) => void) => void;
  /** The scenario's topics. */
  readonly topics: readonly string[];
  readonly config: Partial<AdminConfig>;
  /** Shared with the trial. No operation starts once `stopped` is set. */
  readonly control: { stopped: boolean };
  /** Descriptions of the operations in progress. The trial waits for this set to empty. */
  readonly running: Set<string>;
  /** Those operations themselves, by their description. */
  readonly unfinished: Map<string, Set<AdminOperation>>;
  /** Topics that the operator deleted and has not created again. */
  readonly deleted: Set<string>;
  /** Operations already started by any incarnation of the operator. */
  readonly begun: Set<AdminOperation>;
  /** When the operator first started, or null if it has not. */
  readonly clock: { from: Micros | null };
  readonly reconfigure: (broker: number, settings: { readonly [key: string]: unknown }) => void;
  readonly enlargeDisks: (broker: number | undefined, size: number) => void;
  /** Called when a topic's partition count changes. */
  readonly resized: (topic: string, partitions: number) => void;
  /** Called when a topic has been deleted. */
  readonly removed: (topic: string) => void;
}

export function adminWorkload(options: AdminWorkloadOptions): ProcessFactory {
  return (context) => {
    const { kernel } = context;
    options.clock.from ??= kernel.now;
    const { from } = options.clock;
    const admin = createAdmin({
      context,
      clientId: "operator",
      addresses: options.addresses,
      config: options.config,
      mostSeeking: MOST_SEEKING,
    });
    // An operator that was killed during an operation runs it again.
    const interrupted = new Set([...options.unfinished.values()].flatMap((alike) => [...alike]));
    const pending = options.operations.filter(
      (operation) => !options.begun.has(operation) || interrupted.has(operation),
    );
    const schedule = (operations: readonly AdminOperation[]): void => {
      const plans = new Plans(context, admin, operations, options);
      for (const operation of operations) {
        context.after(Math.max(1, from + operation.at - kernel.now), () => {
          if (options.control.stopped && !interrupted.has(operation)) return;
          options.begun.add(operation);
          context.spawn("operation", perform(context, admin, operation, options, plans));
        });
      }
    };
    schedule(pending);
    options.onAdded?.((added) => {
      if (context.alive) schedule(added);
    });
    return {};
  };
}

/** Runs one operation, and emits its observations. */
export function* perform(
  context: ProcessContext,
  admin: Admin,
  operation: AdminOperation,
  options: AdminWorkloadOptions,
  plans: Plans = new Plans(context, admin, [operation], options),
): Flow<void> {
  const description = describeOperation(operation);
  options.running.add(description);
  const alike = getOrCreate(options.unfinished, description, () => new Set()).add(operation);
  state(context, { kind: "AdminRequested", operation: description });
  let error: string | null = null;
  try {
    error = yield* persist(context, admin, operation, options, plans);
  } catch (failure) {
    if (!(failure instanceof KafkaClientError)) throw failure;
    error = failure.code;
  }
  alike.delete(operation);
  if (alike.size === 0) options.running.delete(description);
  state(context, { kind: "AdminEnded", operation: description, error });
}

/** Runs an operation, retrying topic creation and deletion for up to PATIENCE. */
function* persist(
  context: ProcessContext,
  admin: Admin,
  operation: AdminOperation,
  options: AdminWorkloadOptions,
  plans: Plans,
): Flow<string | null> {
  const deadline = context.now() + PATIENCE;
  const attempt = {
    kind: "OperationAttempted",
    operation,
    description: describeOperation(operation),
  } as const;
  const report = (outcome: string | null): void =>
    context.observeStep<OperationAttempted>({ ...attempt, outcome });
  for (;;) {
    try {
      report(null);
      const error = yield* act(context, admin, operation, options, plans);
      report(error ?? "NONE");
      if (operation.kind === "delete-topic") {
        options.deleted.add(operation.topic);
        options.removed(operation.topic);
      }
      if (operation.kind === "create-topic") options.deleted.delete(operation.topic);
      return error;
    } catch (failure) {
      if (!(failure instanceof KafkaClientError)) throw failure;
      report(failure.code);
      if (operation.kind === "create-topic" && hasCreated(operation.topic, failure, options)) {
        options.deleted.delete(operation.topic);
        options.resized(operation.topic, options.livePartitions(operation.topic));
        return failure.code;
      }
      const again = isWorthAnotherTry(operation, failure, options);
      if (!again || context.now() >= deadline) throw failure;
    }
    yield* context.sleep(RETRY_PAUSE);
  }
}

/** True if the topic is new: this request was executed twice [K-5], or a client has had it created. */
function hasCreated(
  topic: string,
  { code }: KafkaClientError,
  options: AdminWorkloadOptions,
): boolean {
  if (code !== "TOPIC_ALREADY_EXISTS" || options.livePartitions(topic) === 0) return false;
  return options.deleted.has(topic) && !isDeleting(topic, options);
}

function isDeleting(topic: string, { running }: AdminWorkloadOptions): boolean {
  return running.has(describeOperation({ kind: "delete-topic", topic, at: 0 }));
}

function isWorthAnotherTry(
  operation: AdminOperation,
  { code, definite }: KafkaClientError,
  options: AdminWorkloadOptions,
): boolean {
  if (operation.kind === "delete-topic") return !definite;
  if (operation.kind !== "create-topic") return false;
  // A deletion can stay pending for as long as a broker is down.
  if (code === "TOPIC_ALREADY_EXISTS") {
    return options.deleted.has(operation.topic) || isDeleting(operation.topic, options);
  }
  return code === "INVALID_REPLICATION_FACTOR" || !definite;
}

function state(context: ProcessContext, fact: AdminObservation): void {
  context.observe(fact);
}

/**
 * Runs an operation once. Returns the error name if the API reports it as a value, and otherwise
 * null.
 */
function* act(
  context: ProcessContext,
  admin: Admin,
  operation: AdminOperation,
  options: AdminWorkloadOptions,
  plans: Plans,
): Flow<string | null> {
  switch (operation.kind) {
    case "reassign":
      return yield* plans.start(operation);
    case "cancel-reassignment":
      yield* admin.alterPartitionReassignment(operation.of, null);
      return null;
    case "elect":
      return firstError(yield* admin.electLeaders(operation.type, operation.of));
    case "create-topic": {
      const { topic, partitions, replicationFactor, settings } = operation;
      const created = { name: topic, numPartitions: partitions, replicationFactor };
      yield* admin.createTopics([{ ...created, configs: settings }]);
      options.resized(topic, partitions);
      return null;
    }
    case "delete-topic":
      yield* admin.deleteTopic(operation.topic);
      return null;
    case "add-partitions":
      yield* admin.createPartitions(operation.topic, operation.count);
      options.resized(operation.topic, operation.count);
      return null;
    case "configure":
      yield* admin.alterTopicConfig(operation.topic, operation.settings);
      return null;
    case "configure-broker":
      return yield* configureBrokers(context, admin, operation);
    case "delete-records":
      yield* admin.deleteRecords(operation.of, operation.before);
      return null;
    case "move-logs":
      return yield* moveLogs(context, options.addresses, operation.of);
    case "delete-group":
      yield* admin.groups.delete(operation.group);
      return null;
    case "delete-offsets": {
      const { group, of } = operation;
      yield* admin.groups.deleteOffsets(group, of ?? (yield* admin.groups.committed(group)));
      return null;
    }
    case "reset-offsets":
      yield* resetOffsets(admin, operation.group, operation.of, resetTarget(context, operation.to));
      return null;
    case "add-voter":
      yield* admin.addVoter(yield* observerOf(context, admin, operation.controller));
      return null;
    case "remove-voter":
      yield* admin.removeVoter(yield* voterOf(admin, operation.controller));
      return null;
    case "unregister":
      yield* admin.unregisterBroker(operation.broker);
      return null;
    case "describe":
      return yield* describe(admin, operation.what, options.topics, options.release);
    case "reconfigure":
    case "enlarge-disk":
      return changeMachine(operation, options);
    case "probe":
      return yield* probe(context, admin, operation.what, options);
    default:
      return yield* requestByZnode(context, options.zooKeepers, operation);
  }
}

/** These operations send no request. */
function changeMachine(
  operation: Extract<AdminOperation, { kind: "reconfigure" | "enlarge-disk" }>,
  options: AdminWorkloadOptions,
): null {
  if (operation.kind === "reconfigure") options.reconfigure(operation.broker, operation.settings);
  else options.enlargeDisks(operation.broker, operation.size);
  return null;
}

/** Only a broker itself accepts a change of its settings, so "every broker" leaves out those that are down. */
function* configureBrokers(
  context: ProcessContext,
  admin: Admin,
  operation: Extract<AdminOperation, { kind: "configure-broker" }>,
): Flow<null> {
  const { broker, settings } = operation;
  const brokers =
    broker === undefined ? (yield* admin.describeCluster()).brokers : [{ id: broker }];
  for (const { id } of brokers) yield* configureBroker(context, admin, [operation], id, settings);
  return null;
}

function firstError(results: readonly { readonly error: string | null }[]): string | null {
  return results.find(({ error }) => error !== null)?.error ?? null;
}

function resetTarget(
  context: ProcessContext,
  to: Extract<AdminOperation, { kind: "reset-offsets" }>["to"],
): ResetTarget {
  if (to.kind !== "ago") return to;
  return { kind: "timestamp", timestamp: context.wallMillis() - Math.floor(to.time / MILLISECOND) };
}

function* voterOf(admin: Admin, id: number): Flow<QuorumVoter> {
  const { voters } = yield* admin.describeQuorum();
  return voters.find((voter) => voter.id === id) ?? { id, directoryId: "" };
}

/**
 * Waits until the controller appears in the quorum description, because it must be running to
 * become a voter.
 */
function* observerOf(context: ProcessContext, admin: Admin, id: number): Flow<QuorumVoter> {
  const deadline = context.now() + PATIENCE;
  for (;;) {
    const { voters, observers } = yield* admin.describeQuorum();
    // The last entry is the one with the newest disk.
    const found = observers.findLast((one) => one.id === id) ?? voters.find((one) => one.id === id);
    if (found !== undefined) return found;
    if (context.now() >= deadline) return { id, directoryId: "" };
    yield* context.sleep(RETRY_PAUSE);
  }
}

/** Describes an operation in one line, such as `reassign orders-0 to 4,5,6`. */
export function describeOperation(operation: AdminOperation): string {
  switch (operation.kind) {
    case "reassign": {
      const { of, to, throttle } = operation;
      return `reassign ${nameOf(of)} to ${to.join(",")}${throttleText(throttle)}`;
    }
    case "configure-broker": {
      const { broker, settings } = operation;
      return `configure ${broker === undefined ? "the brokers" : `b${broker}`}: ${settingsText(settings)}`;
    }
    case "cancel-reassignment":
      return `cancel reassignment of ${nameOf(operation.of)}`;
    case "elect": {
      const of = operation.of === null ? "all that need it" : operation.of.map(nameOf).join(",");
      return `elect ${operation.type} leaders of ${of}`;
    }
    case "create-topic": {
      const { topic, partitions, replicationFactor } = operation;
      return `create ${topic}, ${partitions} partitions, ${replicationFactor} replicas`;
    }
    case "delete-topic":
      return `delete ${operation.topic}`;
    case "add-partitions":
      return `add partitions to ${operation.topic}, ${operation.count} in all`;
    case "configure":
      return `configure ${operation.topic}: ${settingsText(operation.settings)}`;
    case "delete-records":
      return `delete records of ${nameOf(operation.of)} before ${operation.before}`;
    case "move-logs":
      return `move the logs of ${nameOf(operation.of)} to other directories`;
    case "delete-group":
      return `delete group ${operation.group}`;
    case "delete-offsets":
      return `delete offsets of ${placesOf(operation)}`;
    case "reset-offsets":
      return `reset ${placesOf(operation)} to ${targetText(operation.to)}`;
    case "add-voter":
      return `add ${controllerName(operation.controller)} to the voters`;
    case "describe":
    case "probe":
      return `${operation.kind} ${operation.what}`;
    case "depose-by-znode":
      return "depose the controller";
    case "reassign-by-znode":
      return `${describeOperation({ ...operation, kind: "reassign" })} via ZooKeeper`;
    case "elect-by-znode":
      return `${describeOperation({ ...operation, kind: "elect", type: "preferred" })} via ZooKeeper`;
    case "unregister":
      return `unregister b${operation.broker}`;
    case "enlarge-disk":
      return `enlarge the disks of ${operation.broker === undefined ? "the brokers" : `b${operation.broker}`} to ${formatSize(operation.size)}`;
    case "remove-voter":
      return `remove ${controllerName(operation.controller)} from the voters`;
    case "reconfigure":
      return `reconfigure b${operation.broker} from its next start: ${settingsText(operation.settings)}`;
  }
}

/** Describes several moves, such as `reassign 50 partitions of orders`. */
export function describePlan(operations: readonly AdminOperation[]): string {
  const moves = operations.filter(isMove);
  const topics = [...new Set(moves.map(({ of }) => of.topic))];
  const partitions = plural(new Set(moves.map(({ of }) => nameOf(of))).size, "partition");
  const place = topics.length === 1 ? topics[0] : plural(topics.length, "topic");
  return `reassign ${partitions} of ${place}${throttleText(throttleOfPlan(moves))}`;
}

function throttleText(throttle: number | undefined): string {
  return throttle === undefined ? "" : `, throttled to ${throttle} bytes/s`;
}

function nameOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Returns `billing` or `billing on orders-0`. */
function placesOf(o: {
  readonly group: string;
  readonly of: readonly TopicPartition[] | null;
}): string {
  return o.of === null ? o.group : `${o.group} on ${o.of.map(nameOf).join(",")}`;
}

function targetText(to: Extract<AdminOperation, { kind: "reset-offsets" }>["to"]): string {
  switch (to.kind) {
    case "offset":
      return `offset ${to.offset}`;
    case "shift":
      return `${Math.abs(to.by)} ${to.by < 0 ? "before" : "after"} the committed offset`;
    case "timestamp":
      return `the records from ${to.timestamp} on`;
    case "ago":
      return `the records of the last ${formatTime(to.time)}`;
    default:
      return `the ${to.kind} offset`;
  }
}

function settingsText(settings: { readonly [key: string]: unknown }): string {
  return Object.entries(settings)
    .map(([key, value]) => (value === null ? `${key} unset` : `${key}=${value}`))
    .join(" ");
}
