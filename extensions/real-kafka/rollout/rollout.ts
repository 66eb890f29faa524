/** Drives a scenario's `rollout:` in virtual time, records its steps, and checks that it completes. */

import { ROLLOUT_COMPLETES } from "../../../src/checks/catalogue.ts";
import type { Finding } from "../../../src/checks/finding.ts";
import type { WaiverId } from "../../../src/checks/waivers/table.ts";
import type { BackendRollout, StepSpan } from "../../../src/cluster/backend.ts";
import type { Runbook } from "../../../src/cluster/runbook.ts";
import { Patience, POLL } from "../../../src/faults/waiting.ts";
import type { UntestedRequirement } from "../../../src/scenario/requirement.ts";
import { formatStep } from "../../../src/scenario/rollout/steps.ts";
import type { SettingNote } from "../../../src/scenario/settings/read-settings.ts";
import {
  settingRemarks,
  untestedSettings,
} from "../../../src/scenario/settings/setting-requirements.ts";
import { formatDuration, type Micros, parseDuration, SECOND } from "../../../src/sim/index.ts";
import { IN_MIGRATION } from "../checks/unobservable.ts";
import { planRunbook } from "../runbook/runbook.ts";
import { MetadataCopies } from "./metadata-copies.ts";
import { MigrationChecks } from "./migration-checks.ts";
import { type Obstacle, Operator, type RolloutParts, type Task } from "./operator.ts";
import { StuckReasons } from "./stuck-reasons.ts";

/** The servers whose restart ends each cause. */
const WORKAROUNDS: ReadonlyMap<string, string> = new Map<WaiverId, string>([
  ["migration-write-unanswered", "controller-leader"],
  ["migration-event-dropped", "controller-leader"],
  ["unfencing-rolled-back", "controller-leader"],
  ["controller-never-registers", "controllers"],
  ["version-behind-after-revert", "brokers"],
  ["election-connections-dead", "zookeeper"],
]);

export class Rollout implements BackendRollout {
  readonly steps: { -readonly [Field in keyof StepSpan]: StepSpan[Field] }[];
  readonly copies: MetadataCopies;
  readonly reasons: StuckReasons;
  readonly #runbook: Runbook;
  readonly #fileNotes: readonly SettingNote[];
  readonly #parts: RolloutParts;
  readonly #operator: Operator;
  readonly #migration: MigrationChecks;
  readonly #patience: Patience<Obstacle>;
  /** The cluster's listeners must see a commit before the waivers are asked about it. */
  readonly #found: Finding[] = [];
  #state: "running" | "complete" | "stuck" = "running";
  #review: () => void = () => {};

  constructor(parts: RolloutParts) {
    const { world, view, scenario, plan, deployments } = parts;
    const planned = planRunbook(scenario, plan, (release) => deployments.installation(release));
    this.#runbook = planned.runbook;
    this.#fileNotes = planned.notes;
    this.reasons = new StuckReasons(world, scenario, deployments);
    this.#parts = parts;
    this.#patience = new Patience(parseDuration(plan.patience) as Micros);
    this.copies = new MetadataCopies(view);
    this.#operator = new Operator(parts, this.copies);
    this.#migration = new MigrationChecks(view, this.copies, (finding) =>
      this.#found.push(finding),
    );
    this.steps = plan.steps.map((step) => ({
      ...(step.name !== undefined && { name: step.name }),
      description: formatStep(step, plan),
      from: null,
      to: null,
    }));
  }

  get runbook(): Runbook {
    const reason = this.#state === "stuck" ? this.reasons.protocolEdit : null;
    if (reason === null) return this.#runbook;
    return { ...this.#runbook, rejections: [{ step: 0, reason }, ...this.#runbook.rejections] };
  }

  get untested(): readonly UntestedRequirement[] {
    return [...untestedSettings(this.#fileNotes), ...this.#operator.untested];
  }

  get notes(): readonly string[] {
    return [
      ...settingRemarks(this.#fileNotes),
      ...this.#operator.notes,
      ...this.#parts.deployments.notes,
    ];
  }

  get coverage(): BackendRollout["coverage"] {
    const { plan, view } = this.#parts;
    const { copied, keepsUp } = this.#migration;
    const unused = view.nodeMetadata.isComparable
      ? "the cluster was never in dual write without a fault"
      : "a control plane lost metadata, or not all of it was observed";
    return [
      [ROLLOUT_COMPLETES.name, this.#state === "running" ? "the trial ended early" : null],
      ...(plan.controllers === undefined ? [] : [copied, keepsUp]).map(
        ({ name, evaluated }) => [name, evaluated > 0 ? null : unused] as const,
      ),
    ];
  }

  get suspended(): BackendRollout["suspended"] {
    const { plan, deployments, view } = this.#parts;
    const afterLoss = [this.#migration.copied, this.#migration.keepsUp].map(
      ({ name }) => [name, "after a control plane lost metadata"] as const,
    );
    return [
      ...(plan.controllers === undefined ? [] : IN_MIGRATION),
      ...(view.nodeMetadata.isComparable ? [] : afterLoss),
      ...deployments.suspended,
    ];
  }

  begin(
    report: (finding: Finding) => void,
    hasFault: () => boolean,
    waiverOf: (finding: Finding) => string | undefined,
  ): void {
    const { world } = this.#parts;
    world.start(this.#operator.console);
    const controllers = world.nodesOf("controller");
    const isRetired = (): boolean =>
      controllers.filter(({ isHeld }) => isHeld).length * 2 >= controllers.length;
    this.#review = () => {
      const isHindered = hasFault() || isRetired();
      this.#migration.review(world.now, this.#patience.limit, isHindered);
      for (const finding of this.#found.splice(0)) report(finding);
    };
    const task = this.#parts.plan.workarounds
      ? this.#withWorkarounds(hasFault, waiverOf)
      : this.#all();
    const poll = (): void => {
      if (this.#state === "running") this.#patience.note(task.next().value ?? null, world.now);
      this.#review();
      world.at(world.now + POLL, poll);
    };
    poll();
  }

  proceed(isStopped: () => boolean, isHeldUp: () => boolean): void {
    const { world } = this.#parts;
    while (this.#state === "running" && !isStopped()) {
      if (isHeldUp()) this.#patience.renew(world.now);
      if (this.#patience.hasRunOut(world.now)) return;
      world.runUntil(world.now + POLL);
    }
  }

  finish(isStopped: () => boolean, hasHealed: boolean): void {
    const { world } = this.#parts;
    if (hasHealed) this.#patience.renew(world.now);
    this.proceed(isStopped, () => false);
    if (isStopped()) return;
    const { obstacle } = this.#patience;
    if (obstacle !== null) {
      this.#state = "stuck";
      this.#found.push(this.#stuck(obstacle, this.#parts.plan.patience));
    }
    const stranded = this.#operator.stranded();
    if (this.#state === "complete" && stranded !== null) {
      const { name: check, description } = ROLLOUT_COMPLETES;
      this.#found.push({ check, at: world.now, description, observed: stranded });
    }
    this.#review();
    // The final reads need every broker.
    for (const node of world.nodesOf("broker").filter(({ isHeld }) => isHeld)) {
      this.#operator.notes.push(`healing started ${node.name}, which the rollout had retired`);
      node.isHeld = false;
      world.start(node);
    }
    while (this.#migration.isPending && !isStopped()) world.runUntil(world.now + POLL);
  }

  #stuck({ reason, ...subject }: Obstacle, duration: string): Finding {
    const reasons = [reason, ...this.reasons.of(subject.detail)].join("; ");
    return { ...this.#unfinished(`was stuck for ${duration}: ${reasons}`), ...subject };
  }

  #unfinished(problem: string): Finding {
    const { world } = this.#parts;
    const index = this.steps.findIndex(({ to }) => to === null);
    const observed = `step ${index + 1} (${this.steps[index]?.description}) ${problem}`;
    const { name: check, description } = ROLLOUT_COMPLETES;
    return { check, at: world.now, description, observed };
  }

  /** Each workaround is tried once per step. If it does not help, the step gets all its patience. */
  *#withWorkarounds(
    hasFault: () => boolean,
    waiverOf: (finding: Finding) => string | undefined,
  ): Task {
    const { world } = this.#parts;
    const limit = Math.ceil(this.#patience.limit / 6 / SECOND) * SECOND;
    const tried = new Set<string>();
    let since = world.now;
    for (const obstacle of this.#all()) {
      if (obstacle === null || hasFault()) since = world.now;
      const finding =
        obstacle !== null &&
        world.now - since >= limit &&
        this.#stuck(obstacle, formatDuration(limit));
      const cause = (finding && waiverOf(finding)) || "";
      const target = WORKAROUNDS.get(cause);
      const attempt = `${cause} ${this.steps.findIndex(({ to }) => to === null)}`;
      if (!finding || target === undefined || tried.has(attempt)) {
        yield obstacle;
        continue;
      }
      tried.add(attempt);
      this.#found.push(finding);
      yield null;
      yield* this.#operator.workAround(cause, target);
      since = world.now;
    }
  }

  *#all(): Task {
    const { world, plan } = this.#parts;
    const operator = this.#operator;
    for (const [i, span] of this.steps.entries()) {
      const rejection = this.#runbook.rejections.find(({ step }) => step <= i + 1);
      if (rejection !== undefined) {
        this.#state = "stuck";
        this.#found.push({
          ...this.#unfinished(`cannot start: ${rejection.reason}`),
          detail: "file",
        });
        return;
      }
      span.from = world.now;
      operator.observe({ kind: "RolloutStepStarted", names: [`${i + 1}`, span.name ?? []].flat() });
      yield* operator.run(plan.steps[i] ?? {}, plan.steps[i + 1]);
      span.to = world.now;
    }
    this.#state = "complete";
    operator.observe({ kind: "RolloutEnded" });
  }
}
