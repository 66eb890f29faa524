/** Adds real Kafka to a campaign: its installation, the coverage of a patch, and `--confirm`. */
import type { CellQueue } from "../../../src/campaign/overlaps/cell-queue.ts";
import type { CampaignSummary } from "../../../src/campaign/results/summary.ts";
import type { TrialSummary } from "../../../src/campaign/workers/task.ts";
import { realRunner } from "../../../src/campaign/workers/work.ts";
import type { CampaignPart } from "../../../src/cli/campaign/campaign-parts.ts";
import type {
  CampaignPlan,
  FlagReader,
  PlanOptions,
} from "../../../src/cli/campaign/campaign-plan.ts";
import type { Io } from "../../../src/cli/io.ts";
import type { Output } from "../../../src/cli/output.ts";
import { backendFor } from "../../../src/cli/request/backend.ts";
import { rejectChanges, wantedKafka } from "../../../src/cli/request/real-option.ts";
import { type RealKafka, realKafkaOf } from "../../../src/cluster/backend.ts";
import { siteOf } from "../../../src/scenario/overlaps/site.ts";
import { UsageError } from "../../../src/util/usage-error.ts";
import { ChangeSum, isSameChange } from "../change-sum.ts";
import { DifferenceGroups } from "../first-difference/difference-groups.ts";
import { differenceGroupLines } from "../screens/first-difference-lines.ts";
import { Confirmation, readConfirmationFlags } from "./confirm.ts";

export interface RealCampaignOptions extends PlanOptions {
  /** Rerun the model's losses on real Kafka. */
  readonly confirm?: boolean;
}

export class RealKafkaPart implements CampaignPart {
  readonly readFlags: FlagReader | undefined;
  readonly #options: RealCampaignOptions;
  readonly #io: Io;
  readonly #differences = new DifferenceGroups();
  #confirmation: Confirmation | null = null;
  /** The real Kafka that the campaign or `--confirm` runs on. */
  #kafka: RealKafka | null = null;

  /** Throws UsageError. */
  constructor(options: RealCampaignOptions, io: Io) {
    checkRealOptions(options);
    this.#options = options;
    this.#io = io;
    this.readFlags = options.confirm === true ? readConfirmationFlags : undefined;
  }

  async completePlan(planned: CampaignPlan): Promise<CampaignPlan> {
    const { plan, kafka } = await provideKafka(planned, this.#options, this.#io);
    this.#kafka = kafka;
    return plan;
  }

  async begin(plan: CampaignPlan, summary: CampaignSummary): Promise<void> {
    const { confirm = false, runs = true } = this.#options;
    const { changedCode, jvmStart } = plan.header;
    if (changedCode !== undefined) summary.change = new ChangeSum(changedCode, jvmStart);
    if (confirm) this.#confirmation = new Confirmation(plan.failOn);
    if (runs && summary.grid !== null) await forecastCells(summary.grid.queue, plan, this.#io);
  }

  add(trial: TrialSummary): void {
    this.#differences.add(trial);
    this.#confirmation?.add(trial);
  }

  async report(
    { scenarios, overrides, header }: CampaignPlan,
    { end }: CampaignSummary,
    { io, say, verbose }: Output,
  ): Promise<object> {
    const firstDifferences = this.#differences.ranked();
    say(differenceGroupLines(firstDifferences, verbose));
    const kafka = this.#kafka;
    if (this.#confirmation !== null && kafka !== null && end?.reason !== "interrupted") {
      const runner = await realRunner(1, io.extensions);
      await this.#confirmation
        .run(runner, { scenarios, overrides, kafka }, say)
        .finally(() => runner.close());
    }
    return header.firstDifference ? { firstDifferences } : {};
  }
}

/** Tells the queue which operations run a patch's methods. */
async function forecastCells(queue: CellQueue, plan: CampaignPlan, io: Io): Promise<void> {
  const { changedCode } = plan.header;
  const kafka = realKafkaOf(plan.header);
  if (kafka?.patch === undefined || changedCode === undefined) return;
  const { installOptions } = await import("./real-setup.ts");
  const { forecastsFor } = await import("../operation-methods.ts");
  const request = { kafka, changedCode, site: siteOf(plan.overrides, null), cells: queue.size };
  queue.expect(await forecastsFor(request, installOptions(kafka.jvmStart, io)));
}

/** Rejects the options that conflict with `--resume` or `--confirm`. Throws UsageError. */
function checkRealOptions(options: RealCampaignOptions): void {
  const { real, confirm = false, resume } = options;
  if (resume !== undefined) {
    if (real !== undefined)
      throw new UsageError("--real: cannot be changed when resuming a campaign");
    rejectChanges(options, "cannot be changed when resuming a campaign");
    if (options.cold === true && !confirm) {
      throw new UsageError("--cold: cannot be changed when resuming a campaign");
    }
  }
  if (confirm) rejectChanges(options, "needs --real, and cannot be combined with --confirm");
  if (real !== undefined && confirm) {
    throw new UsageError(
      "--confirm: reruns the model's losses on real Kafka, so it cannot be combined with --real",
    );
  }
}

/**
 * Installs the real Kafka that the campaign or `--confirm` runs on, unless remote workers will. The
 * returned plan records how its JVMs actually start. Throws UsageError.
 */
async function provideKafka(
  plan: CampaignPlan,
  options: RealCampaignOptions,
  io: Io,
): Promise<{ readonly plan: CampaignPlan; readonly kafka: RealKafka | null }> {
  const own = realKafkaOf(plan.header);
  const release = plan.overrides.findLast(({ key }) => key === "kafka")?.value;
  const confirming = { ...options, real: true, ...(release && { kafka: release }) } as const;
  const wanted = own ?? (options.confirm === true ? wantedKafka(confirming, io) : null);
  if (wanted === null || options.runs === false) return { plan, kafka: wanted };
  if (own !== null && options.queue !== undefined) {
    rejectChanges(options, "workers of a --queue only run unchanged releases. Use --shard instead");
    if (own.zookeeper !== undefined)
      throw new UsageError(
        "--queue: workers cannot run ZooKeeper by itself or in another release. Use --shard instead",
      );
    if (!own.real.includes("/")) return { plan, kafka: own };
    throw new UsageError(
      `--queue: workers download a Kafka release and cannot use ${own.real}. Use --shard instead`,
    );
  }
  const { kafka, changedCode } = await backendFor(wanted, io);
  if (own === null) return { plan, kafka };
  if (plan.resumed !== null && kafka?.jvmStart !== own.jvmStart) {
    throw new UsageError(
      "--resume: the campaign ran on warm JVMs, so it cannot continue on cold ones",
    );
  }
  if (plan.resumed !== null && !isSameChange(plan.header.changedCode, changedCode)) {
    throw new UsageError("--resume: the changed classes differ from those that the campaign ran");
  }
  const header = { ...plan.header, ...kafka, ...(changedCode && { changedCode }) };
  return { plan: { ...plan, header }, kafka };
}
