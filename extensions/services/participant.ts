/** Takes a scenario's applications through the phases of a trial, and compares them with their twins. */
import { goneForGood } from "../../src/observe/state/lost-nodes.ts";
import type { SimNode } from "../../src/sim/index.ts";
import type { TrialParts } from "../../src/trial/extension.ts";
import type {
  Contribution,
  Participant,
  Polled,
  Review,
  UnreadInput,
} from "../../src/trial/participant.ts";
import type { TrialResult } from "../../src/trial/result.ts";
import { groupBy } from "../../src/util/group-by.ts";
import type { Applications } from "./host/applications.ts";
import { NO_EFFECTS } from "./host/effects/gaps.ts";
import type { AimedCrash } from "./twins/aimed-crash.ts";
import { confirmedFindings } from "./twins/doubted-checks.ts";
import { changeNoiseAtBoot, changeNoiseAtLoad } from "./twins/other-noise.ts";
import type { RunTwin, ServiceChanges } from "./twins/service-run.ts";
import { compareWithTwin, hasHeldSoFar, STATE_DIFFERS } from "./twins/twin-comparison.ts";

interface Twins {
  /** Null if a twin cannot repeat the trial's load. */
  readonly runTwin: RunTwin | null;
  readonly crash: AimedCrash | null;
  /** It has none of its fields unless this run is a twin. */
  readonly changes: ServiceChanges;
}

export class ApplicationsParticipant implements Participant {
  readonly applications: Applications;
  readonly servers: readonly SimNode[];
  readonly targets: readonly SimNode[];
  readonly #parts: TrialParts;
  readonly #twins: Twins;
  #comparison: ReturnType<typeof compareWithTwin> = {
    findings: [],
    limits: [],
    skipped: "no twin ran",
  };
  /** It is read before the world closes. */
  #setup: Partial<TrialResult> | null = null;

  constructor(applications: Applications, parts: TrialParts, twins: Twins) {
    this.applications = applications;
    this.servers = applications.services;
    this.targets = [...applications.nodes, ...applications.services];
    this.#parts = parts;
    this.#twins = twins;
    const { advancesSequencesAt, hasOtherNoise } = twins.changes;
    if (advancesSequencesAt !== undefined) applications.advanceSequencesAt(advancesSequencesAt);
    if (hasOtherNoise) changeNoiseAtBoot(parts.cluster.world, parts.scenario);
  }

  pending(): string | null {
    const service = this.applications.startingService;
    return service === null ? null : `${service} is not ready`;
  }

  boot(isStopped: () => boolean): void {
    this.applications.startAhead(isStopped);
    if (this.#twins.changes.advancesSequences) this.applications.advanceSequences();
  }

  startLoad(): void {
    const { cluster, scenario } = this.#parts;
    const { hasOtherNoise, branchesAtLoad } = this.#twins.changes;
    if (hasOtherNoise) changeNoiseAtLoad(cluster.world, scenario);
    if (branchesAtLoad) cluster.world.random.branch(1);
    this.applications.start();
  }

  stopLoad(): void {
    this.applications.stopLoad();
  }

  isDone(node: SimNode): boolean {
    return this.applications.isDone(node);
  }

  /** A running member is stuck if it has neither fetched from nor committed a partition's end. */
  settle(isStopped: () => boolean): UnreadInput[] {
    return this.applications.finish(isStopped);
  }

  check(records: readonly Polled[], isStopped: () => boolean): void {
    if (this.#whyUnjudged === null) this.applications.judge(records, isStopped);
  }

  /** The checks of applications expect all work to get done, and cannot tell which part needs a lost node. */
  get #whyUnjudged(): string | null {
    const { cluster, scenario } = this.#parts;
    const { lost } = cluster.view;
    const hasChecks =
      scenario.checks.length > 0 || scenario.effects !== undefined || scenario.compare;
    if (lost.nodes.size === 0 || !hasChecks) return null;
    const programs = groupBy(this.targets, ({ name }) => name.replace(/\d+$/, ""));
    const gone = [...programs.values()].filter((all) => all.every(({ name }) => lost.has(name)));
    const isClusterBlocked = lost.majority.length > 0 || lost.blocked.length > 0;
    const needed = [
      ...gone.flat(),
      ...(isClusterBlocked ? [...lost.majority, ...lost.brokers] : []),
    ];
    return needed.length === 0
      ? null
      : `the applications cannot be checked, because ${goneForGood([...new Set(needed)])}`;
  }

  contribution(): Contribution {
    const { applications } = this;
    const { scenario, injector } = this.#parts;
    const { crash } = this.#twins;
    const { requirements, limits, notes } = applications.remarks;
    if (scenario.compare) applications.coverage.set(STATE_DIFFERS, this.#comparison.skipped);
    this.#setup ??= {
      ...(scenario.services.length > 0 && { services: applications.engines }),
      ...applications.dependencies(),
    };
    return {
      requirements: [...requirements, ...(this.#comparison.requirements ?? [])],
      limits: [...limits, ...this.#comparison.limits],
      notes,
      coverage: applications.coverage,
      doubt: applications.whyUnfaithful ?? this.#whyUnjudged,
      doubtUntilReview: applications.needsComparison ? NO_EFFECTS : null,
      ...(crash && { whyMissed: () => crash.whyMissed(applications, injector) }),
      setup: this.#setup,
      activity: applications.inputs(injector),
    };
  }

  review(result: TrialResult): Review | null {
    const { applications } = this;
    const { scenario, report } = this.#parts;
    const { runTwin, crash } = this.#twins;
    if (this.#whyUnjudged !== null) return null;
    if (runTwin === null || !(scenario.compare || applications.doubted.length > 0)) return null;
    const run = { result, applications };
    for (const finding of confirmedFindings(run, runTwin)) applications.confirm(finding);
    if (!scenario.compare) return {};
    this.#comparison = compareWithTwin(run, runTwin, crash?.twin ?? null);
    for (const finding of this.#comparison.findings) report(finding);
    return hasHeldSoFar(run) ? { doubt: this.#comparison.doubt ?? null } : {};
  }
}
