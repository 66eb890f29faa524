/**
 * Takes the `quorumSteps` of a scenario one after another, on the model.
 *
 * A step holds or releases messages, and makes a timer fire if it needs that. So the scenario's timeouts must
 * be too long to end by themselves.
 */

import type { CheckName } from "../../../checks/catalogue.ts";
import { quorumOf } from "../../../scenario/steps/quorum-step-complaints.ts";
import {
  describeQuorumStep,
  parseQuorumStep,
  type QuorumStep,
  serverName,
} from "../../../scenario/steps/quorum-steps.ts";
import type { StepTaken } from "../../../scenario/steps/steps.ts";
import type { Micros } from "../../../sim/index.ts";
import type { TrialParts } from "../../extension.ts";
import type { Contribution, Participant } from "../../participant.ts";
import { REACTION_TIME, type Script, startScript } from "../message-gate.ts";
import { MissedSteps } from "../step-requirements.ts";
import { KRaftDriver } from "./kraft-driver.ts";
import type { QuorumDriver } from "./quorum-driver.ts";
import { checkRecovery } from "./quorum-recovery-check.ts";
import { ZooKeeperDriver } from "./zookeeper-driver.ts";

const CHECKS_OF_RECORDS: readonly CheckName[] = [
  "NoAcknowledgedWriteLost",
  "OffsetImmutability",
  "OrderPerKey",
];

export class QuorumStepRunner implements Participant {
  readonly #parts: TrialParts;
  readonly #steps: readonly QuorumStep[];
  readonly #driver: QuorumDriver;
  readonly #events: { at: Micros; description: string }[] = [];
  readonly #missed = new MissedSteps("quorumSteps");
  /** By the name of each killed server, the function that restarts it. */
  readonly #killed = new Map<string, () => void>();
  #isDone = (): boolean => false;
  #hasWritten = false;

  constructor(parts: TrialParts) {
    const { scenario, cluster } = parts;
    this.#parts = parts;
    this.#steps = (scenario.quorumSteps ?? []).flatMap((text) => parseQuorumStep(text) ?? []);
    const isKRaft = quorumOf(scenario).quorum === "kraft";
    this.#driver = isKRaft ? new KRaftDriver(parts) : new ZooKeeperDriver(parts);
    cluster.world.observers.onStep("QuorumWriteAcknowledged", () => {
      this.#hasWritten = true;
    });
  }

  bootFirst(): void {
    this.#driver.bootFirst?.();
  }

  startLoad(): void {
    this.#isDone = startScript(this.#parts.cluster.world, this.#run());
  }

  /** Each wait of a step has a limit, so this ends. */
  finishLoad(isStopped: () => boolean): void {
    const isOver = (): boolean => this.#isDone() || isStopped();
    this.#parts.cluster.world.runUntilCondition(isOver, Number.MAX_SAFE_INTEGER);
  }

  contribution(): Contribution {
    const doubt = this.#hasWritten ? null : "nothing happened: the quorum acknowledged no write";
    const { producers } = this.#parts.scenario;
    const skipped = producers.length > 0 ? [] : CHECKS_OF_RECORDS;
    const coverage = new Map(skipped.map((check) => [check, "no client writes records"]));
    return {
      ...this.#missed.contribution(this.#parts.isReplay),
      events: this.#events,
      coverage,
      doubt,
    };
  }

  *#run(): Script {
    const { world } = this.#parts.cluster;
    const report = (index: number): void => {
      const taken: StepTaken = { kind: "StepTaken", index };
      world.observeStep(taken, -1);
    };
    yield* this.#driver.setUp();
    report(-1);
    for (const [index, step] of this.#steps.entries()) {
      const description = describeQuorumStep(step);
      const at = world.now;
      const isPossible = yield* step.kind === "kill" ? this.#kill(step) : this.#driver.take(step);
      if (isPossible) this.#events.push({ at, description });
      else this.#missed.add(index, description);
      report(index);
    }
    if (this.#parts.scenario.stepCheck !== undefined)
      yield* checkRecovery(this.#parts, this.#driver, [...this.#killed.keys()].sort());
    for (const restart of this.#killed.values()) restart();
    yield* this.#driver.finish();
  }

  *#kill({ quorum, servers: [server = 0] }: QuorumStep): Script<boolean> {
    const target = serverName(quorum, server);
    if (this.#killed.has(target)) return false;
    const fault = { kind: "kill", at: 0, duration: null, target } as const;
    this.#killed.set(target, this.#parts.injector.applyUnrecorded(fault));
    yield REACTION_TIME;
    return true;
  }
}
