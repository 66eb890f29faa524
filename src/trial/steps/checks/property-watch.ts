/**
 * Evaluates the `stepCheck` of a trial that has no `steps`, on every partition of its topics.
 *
 * A step of the search includes the messages that follow from it, so the property must not see a partition
 * halfway through them. It gets a state only once the next change shows that the state has lasted. That needs
 * no timer, so a property changes no event of a trial.
 */
import type { CustomCheck } from "../../../checks/finding.ts";
import { ClusterHistory } from "../../../cluster/driver/cluster-history.ts";
import { effectsOf } from "../../../faults/plan.ts";
import type { Leadership } from "../../../model/kafka/zookeeper/znodes.ts";
import type { PartitionView } from "../../../observe/state/partition-view.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { formatTime, MILLISECOND, type Micros, parseDuration } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type { TrialParts } from "../../extension.ts";
import type { TrialExtension } from "../../options.ts";
import type { Participant } from "../../participant.ts";
import { type Frame, type FrameSources, PartitionFrames } from "./partition-frames.ts";
import { RecordNames } from "./record-names.ts";
import { replicationProperty } from "./replication-properties.ts";
import { evaluate, type NamedProperty, type PartitionSnapshot } from "./snapshot.ts";
import { findProperty } from "./step-check.ts";

/** Nothing about the partition is in flight after this long. */
const AT_REST: Micros = 10 * MILLISECOND;
/** While only records change, the property is called this often during the load. */
const CALLS_FOR_RECORDS = 20;

const OF_ROLES = [
  "BecameLeader",
  "BecameFollower",
  "ReplicaStopped",
  "LogLoaded",
  "LogTruncated",
] as const;
const OF_NODES = ["NodeStarted", "NodeKilled", "NodePoweredOff", "NodeExited"] as const;

interface Watched {
  readonly partition: PartitionView;
  readonly frames: PartitionFrames;
  changedAt: Micros;
  /** The state since then. */
  frame: Frame | null;
  /** Until then, the property is not called for a change to the records alone. */
  dueAt: Micros;
  /** True if a broker, a role or the controller's state has changed since `before`. */
  hasControlChanged: boolean;
  before: PartitionSnapshot | null;
  /** The controller's changes since `before`. */
  commits: number;
  hasFailed: boolean;
}

/** A trial evaluates its own checks anyway, so only a predicate needs to be watched. */
export function propertyWatches(
  parts: TrialParts,
  extensions: readonly TrialExtension[] = [],
): Participant[] {
  const { stepCheck, steps, quorumSteps } = parts.scenario;
  if (stepCheck === undefined || steps || quorumSteps || replicationProperty(stepCheck)) return [];
  return [new PropertyWatch(parts, findProperty(stepCheck, extensions))];
}

class PropertyWatch implements Participant {
  readonly #parts: TrialParts;
  readonly #property: NamedProperty;
  readonly #sources: FrameSources;
  readonly #period: Micros;
  readonly #watched = new Map<PartitionView, Watched>();
  readonly #topics: ReadonlySet<string>;
  /** If such a partition is created again, the property sees a new one. */
  readonly #deleted = new Set<PartitionView>();
  #isWatching = false;

  constructor(parts: TrialParts, property: NamedProperty) {
    const { cluster, scenario, recorder } = parts;
    const history = new ClusterHistory(cluster.world, cluster.view);
    this.#parts = parts;
    this.#property = property;
    this.#sources = { cluster, scenario, history, names: new RecordNames(recorder.ops) };
    this.#period = (parseDuration(scenario.duration) as Micros) / CALLS_FOR_RECORDS;
    this.#topics = new Set(scenario.topics.map(({ name }) => name));
    this.#watchControl();
    this.#watchLogs();
  }

  startLoad(): void {
    this.#isWatching = true;
    for (const watched of this.#watched.values()) this.#changed(watched, true);
  }

  /** No change follows the last state. */
  checkHistory(): void {
    if (!this.#isWatching) return;
    this.#isWatching = false;
    for (const watched of this.#watched.values()) {
      if (this.#isAtRest(watched)) this.#call(watched, watched.frames.take());
    }
  }

  #watchControl(): void {
    const { world, view } = this.#parts.cluster;
    view.onState((partition, before) => {
      const watched = this.#of(partition);
      if (watched !== null) this.#committed(watched, before);
    });
    view.onAssigned((partition) => {
      if (partition.assignment === null) {
        this.#deleted.add(partition);
        this.#watched.delete(partition);
      }
      this.#changed(this.#of(partition), true);
    });
    for (const kind of ["BecameLeader", "BecameFollower"] as const)
      world.observers.on(kind, (replica) => this.#of(replica)?.frames.noteRole(replica.broker));
    for (const kind of OF_ROLES)
      world.observers.on(kind, (replica) => this.#changed(this.#of(replica), true));
    for (const kind of OF_NODES) world.observers.on(kind, (_, node) => this.#nodeChanged(node));
  }

  #watchLogs(): void {
    const { observers } = this.#parts.cluster.world;
    observers.onStep("LogOpened", (opened) => {
      const { broker, root, topic, partition } = opened;
      this.#of(opened)?.frames.directories.set(broker, `${root}${topic}-${partition}/`);
    });
    observers.on("LogCleaned", (cleaned) => this.#of(cleaned)?.frames.noteCompaction());
    observers.on("LogAppended", (appended) => this.#changed(this.#of(appended), false));
    observers.on("HighWatermarkMoved", (moved) => {
      const watched = this.#of(moved);
      if (moved.isLeader) watched?.frames.noteReadable(moved.broker, moved.from, moved.to);
      this.#changed(watched, false);
    });
    observers.on("FaultStarted", ({ fault, targets }) => {
      if (effectsOf(fault).disk?.loses !== "everything") return;
      for (const watched of this.#watched.values()) {
        const { directories } = watched.frames;
        const wiped = [...directories.keys()].filter((id) => targets.includes(brokerName(id)));
        if (wiped.length > 0) this.#changed(watched, true);
        for (const id of wiped) directories.set(id, null);
      }
    });
  }

  #of({ topic, partition: number }: { topic: string; partition: number }): Watched | null {
    if (!this.#topics.has(topic)) return null;
    const partition = this.#parts.cluster.view.partition(topic, number);
    const isRecreated = this.#deleted.has(partition);
    if (isRecreated && partition.assignment === null) return null;
    return getOrCreate(this.#watched, partition, () => ({
      partition,
      frames: new PartitionFrames(this.#sources, partition, isRecreated),
      changedAt: 0,
      frame: null,
      dueAt: 0,
      hasControlChanged: true,
      before: null,
      commits: 0,
      hasFailed: false,
    }));
  }

  #nodeChanged(node: number): void {
    const { name } = this.#parts.cluster.world.node(node);
    for (const watched of this.#watched.values()) {
      const brokers = [...watched.frames.directories.keys()];
      if (brokers.some((id) => brokerName(id) === name)) this.#changed(watched, true);
    }
  }

  /** In the search, `before` is never more than one of the controller's changes behind. */
  #committed(watched: Watched, former: Leadership | null): void {
    this.#changed(watched, true);
    if (!this.#isWatching || ++watched.commits === 1) return;
    const frame = watched.frames.take(former);
    watched.before = frame && watched.frames.snapshotOf(frame);
  }

  #changed(watched: Watched | null, isOfControl: boolean): void {
    if (watched === null || !this.#isWatching || watched.hasFailed) return;
    const { now } = this.#parts.cluster.world;
    const { frame, frames, hasControlChanged } = watched;
    if (this.#isAtRest(watched) && (isOfControl || hasControlChanged || now >= watched.dueAt)) {
      this.#call(watched, frame);
      watched.dueAt = now + this.#period;
    } else if (isOfControl && !hasControlChanged && frame !== null) {
      // The property must not take the latest writes for a part of this change.
      watched.before = frames.snapshotOf(frame);
    }
    watched.hasControlChanged ||= isOfControl;
    watched.changedAt = now;
    watched.frame = frames.take();
  }

  #isAtRest({ changedAt }: Watched): boolean {
    return this.#parts.cluster.world.now - changedAt >= AT_REST;
  }

  #call(watched: Watched, frame: Frame | null): void {
    const { topic, partition, name } = watched.partition;
    if (frame === null || watched.hasFailed) return;
    const now = watched.frames.snapshotOf(frame);
    watched.hasFailed = !evaluate(this.#property, now, watched.before ?? now);
    watched.before = now;
    watched.commits = 0;
    watched.hasControlChanged = false;
    if (!watched.hasFailed) return;
    this.#parts.report({
      check: this.#property.name as CustomCheck,
      isCustom: true,
      at: watched.changedAt,
      description: "The property is true whenever a partition is at rest.",
      observed: `false for ${name} at ${formatTime(watched.changedAt)}`,
      topic,
      partition,
    });
  }
}
