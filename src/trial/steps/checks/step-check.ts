/**
 * Evaluates a scenario's `stepCheck`: a property after every step, or the clients' recovery after the
 * last.
 */
import type { CustomCheck } from "../../../checks/finding.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import { ScenarioError } from "../../../scenario/scenario-error.ts";
import { isControlledShutdown, parseStep, stallTime } from "../../../scenario/steps/steps.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import type { TrialExtension } from "../../options.ts";
import type { Script } from "../message-gate.ts";
import type { ProducerSteps } from "../producer-steps.ts";
import { promisesIn } from "../promises.ts";
import type { Stage } from "../stage.ts";
import type { StepClient } from "../step-client.ts";
import { REPLICATION_PROPERTIES, replicationProperty } from "./replication-properties.ts";
import {
  evaluate,
  justAfterCrash,
  justBeforeCompletion,
  type NamedProperty,
  type PartitionSnapshot,
  sealed,
} from "./snapshot.ts";
import { watchSnapshots } from "./watch-snapshots.ts";

/** The checks that heal everything after the steps, except that the brokers that are down stay down. */
export const RECOVERY_CHECKS = { writes: "WritesRecover", reads: "ReadsRecover" } as const;

/** After healing, a client keeps trying for at least this long. */
const RECOVERY_LIMIT: Micros = 60 * SECOND;
/** The time that a write gets after the followers that it waits for have left the ISR. */
const AFTER_SHRINKING: Micros = 15 * SECOND;

export class StepCheck {
  readonly #stage: Stage;
  readonly #name: string;
  #hasFailed = false;

  /** Throws ScenarioError. */
  constructor(stage: Stage, name: string, extensions: readonly TrialExtension[]) {
    this.#stage = stage;
    this.#name = name;
    if (!this.#isOfRecovery) this.#watch(findProperty(name, extensions));
  }

  /** Call it once no message is held back. `lasting` describes the faults besides crashes that go on. */
  *afterSteps(producers: ProducerSteps, client: StepClient, lasting: readonly string[]): Script {
    if (!this.#isOfRecovery) return;
    const stage = this.#stage;
    // An old session ends, and the followers that do not fetch leave the ISR.
    yield stage.time(stage.isKRaft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms");
    yield stallTime(stage.config);
    // The claim is that both recover, so a change that trades one outage for the other has fixed nothing.
    const isOfWrites = this.#name === RECOVERY_CHECKS.writes;
    yield* this.#awaitRecovery(isOfWrites, producers, client, lasting);
    if (!this.#hasFailed) yield* this.#awaitRecovery(!isOfWrites, producers, client, lasting);
  }

  *#awaitRecovery(
    isOfWrites: boolean,
    producers: ProducerSteps,
    client: StepClient,
    lasting: readonly string[],
  ): Script {
    const stage = this.#stage;
    // A follower that has every record starts to lag only with the next write.
    const limit = Math.max(RECOVERY_LIMIT, stallTime(stage.config) + AFTER_SHRINKING);
    for (const end = stage.world.now + limit; stage.world.now < end; yield SECOND) {
      if (yield* isOfWrites ? producers.writeLast() : this.#readsAll(client)) return;
    }
    const down = stage.replicas.filter((id) => !stage.node(id).running).map(brokerName);
    const conditions = [
      ...(down.length > 0
        ? [`${down.join(" and ")} ${down.length === 1 ? "is" : "are"} down`]
        : []),
      ...lasting,
    ];
    const blocked = isOfWrites
      ? "no write is acknowledged"
      : "consumers cannot read every acknowledged record";
    this.#report(
      "Clients recover while the failed brokers stay down.",
      conditions.length === 0
        ? `${blocked}, although every broker is up`
        : `${blocked} for as long as ${conditions.join(" and ")}`,
      RECOVERY_CHECKS[isOfWrites ? "writes" : "reads"],
    );
  }

  get #isOfRecovery(): boolean {
    return Object.values<string>(RECOVERY_CHECKS).includes(this.#name);
  }

  /** A record that the leader lacks is lost, which is no outage. */
  *#readsAll(client: StepClient): Script<boolean> {
    const stage = this.#stage;
    const { leader = -1 } = stage.partition.state ?? {};
    if (leader < 0) return false;
    const ends = promisesIn(stage.parts).map(
      ({ offset }) => (offset ?? Number.POSITIVE_INFINITY) + 1,
    );
    return (
      (yield* client.read(leader)) >=
      Math.min(Math.max(...ends), stage.replica(leader).logEndOffset)
    );
  }

  #watch(property: NamedProperty): void {
    const { parts, world } = this.#stage;
    const { view, real } = parts.cluster;
    let before: PartitionSnapshot | undefined;
    watchSnapshots({ ...parts, world, view, isReal: real !== undefined }, (index, snapshot) => {
      const now = sealed(snapshot);
      const failure = this.#hasFailed ? null : this.#failureIn(index, property, now, before ?? now);
      if (failure !== null) this.#report("The property is true after every step.", failure);
      before = now;
    });
  }

  #failureIn(
    index: number,
    property: NamedProperty,
    now: PartitionSnapshot,
    before: PartitionSnapshot,
  ): string | null {
    if (!evaluate(property, now, before))
      return index < 0 ? "false at the start" : `false after step ${index + 1}`;
    const { parts, config, isKRaft } = this.#stage;
    const expanded = isKRaft ? null : justBeforeCompletion(now, before);
    if (expanded !== null && !evaluate(property, expanded, before))
      return `false in step ${index + 1}, until the controller completes the reassignment`;
    const step = parseStep(parts.scenario.steps?.[index] ?? "");
    if (step === null || isControlledShutdown(step, config)) return null;
    const crashed = justAfterCrash(now, before);
    if (crashed === null || evaluate(property, crashed, before)) return null;
    return `false in step ${index + 1}, until the controller notices the crash`;
  }

  #report(description: string, observed: string, check: string = this.#name): void {
    const { parts, world, topic } = this.#stage;
    this.#hasFailed = true;
    parts.report({
      check: check as CustomCheck,
      isCustom: true,
      at: world.now,
      description,
      observed,
      topic,
      partition: 0,
    });
  }
}

/** Throws ScenarioError. */
export function findProperty(name: string, extensions: readonly TrialExtension[]): NamedProperty {
  const found =
    replicationProperty(name) ??
    extensions.find(({ locateProperty }) => locateProperty)?.locateProperty?.(name);
  if (found) return found;
  const names = Object.keys(REPLICATION_PROPERTIES).join(", ");
  throw new ScenarioError(
    name,
    null,
    "",
    `cannot be searched. Expected a file such as ./claim.ts, or one of the checks ${names}`,
  );
}
