/** Adds up the outcomes of many trials: totals, the worst outage, and one latency distribution. */

import type { Health, TopicHealth } from "../../observe/state/health.ts";
import type { AbsentVoter } from "../../observe/state/quorum-health.ts";
import { healthOf } from "../../trial/failure/health.ts";
import { latencyAmount, type Percentile } from "../../trial/failure/latency.ts";
import type { ProcedureTime } from "../../trial/outcome/actions/action-result.ts";
import { addExisting, type ExistingBytes } from "../../trial/outcome/existing-outcome.ts";
import { Latencies } from "../../trial/outcome/health/latencies.ts";
import type { Load } from "../../trial/outcome/health/load.ts";
import { type Resync, slowerResync } from "../../trial/outcome/health/resync-watch.ts";
import type { Latency, Outcome } from "../../trial/outcome/outcome.ts";
import { slowerProcedure } from "../../trial/outcome/procedure-time.ts";
import { type Amount, addVolumes, type Volume, type Volumes } from "../../trial/volume.ts";

const COUNTS = [
  "acknowledged",
  "unconfirmed",
  "lost",
  "unreadable",
  "deleted",
  "duplicated",
  "outOfOrder",
  "skipped",
  "reprocessed",
  "refused",
  "indeterminate",
  "unsent",
  "unsentForSpeed",
] as const;
type Count = (typeof COUNTS)[number];

export type OutcomeSummary = { readonly [count in Count]: number } & {
  readonly trials: number;
  /** The bytes of existing data in all trials. Absent unless a topic has a `size`. */
  readonly existing?: ExistingBytes;
  /** The part of each count that producers with a `throughput` sent. Absent without one. */
  readonly volumes?: Volumes;
  /** The same for `largestLag`. */
  readonly volumeOfLag?: Volume;
  /** The same for `largestBacklog`. */
  readonly volumeOfBacklog?: Volume;
  /** Trials in which acknowledged records or existing data were lost. */
  readonly trialsWithLoss: number;
  readonly trialsWithDuplicates: number;
  /** Trials in which a consumer or group read nothing although records waited, or a member could not join. */
  readonly trialsWithSilentReader: number;
  /** Trials in which a client never recovered. */
  readonly trialsWithStuckClient: number;
  /** Mean share of time with working writes and reads, or null if there were no such clients. */
  readonly available: Outcome["available"];
  /** The same for the shares that screens show. */
  readonly actuallyAvailable: Outcome["available"];
  readonly longestOutage: number;
  /** The largest consumer lag in one partition of any trial, in records. */
  readonly largestLag: number;
  /** The same over all partitions of a consumer or group. Absent if none fell behind. */
  readonly largestBacklog?: number;
  readonly failover: Outcome["failover"];
  readonly latency: Latency;
  /** The highest median and the highest p99 of any one trial. Absent if no trial measured a load. */
  readonly load?: Pick<Load, Percentile>;
  /** The highest figure of any one trial. Absent if no trial measured its health. */
  readonly health?: Health;
  /** The same for the figures that conditions test. */
  readonly actualHealth?: Health;
  /** The same for the user's topics and the internal ones. Absent if a journal lacks them. */
  readonly topicHealth?: TopicHealth;
  /** Set in place of that. */
  readonly isHealthUndivided?: true;
  /** The longest absence of each voter in any one trial. Absent if there was none. */
  readonly absentVoters?: readonly AbsentVoter[];
  /** The restarted broker that took longest to be in sync in any trial. Absent if none restarted. */
  readonly resync?: Resync;
  /** The slowest rolling restart, plan of moves and chain of waits in any trial. Absent if there was none. */
  readonly procedures?: readonly ProcedureTime[];
};

class MeanShares {
  trials = 0;
  readonly #sums = { writes: 0, reads: 0 };
  readonly #counts = { writes: 0, reads: 0 };

  add(shares: Outcome["available"]): void {
    this.trials++;
    for (const of of ["writes", "reads"] as const) {
      const share = shares[of];
      if (share === null) continue;
      this.#sums[of] += share;
      this.#counts[of]++;
    }
  }

  get mean(): Outcome["available"] {
    const meanOf = (of: "writes" | "reads"): number | null =>
      this.#counts[of] === 0 ? null : this.#sums[of] / this.#counts[of];
    return { writes: meanOf("writes"), reads: meanOf("reads") };
  }
}

export class OutcomeSum {
  readonly #counts = new Map<Count, number>();
  readonly #latencies = new Latencies();
  readonly #available = new MeanShares();
  readonly #actuallyAvailable = new MeanShares();
  #load: Pick<Load, Percentile> | undefined;
  #health: Health | undefined;
  #actualHealth: Health | undefined;
  #topicHealth: TopicHealth | undefined;
  #existing: ExistingBytes | undefined;
  #isHealthUndivided = false;
  readonly #absentVoters = new Map<string, AbsentVoter>();
  #resync: Resync | undefined;
  readonly #procedures = new Map<ProcedureTime["kind"], ProcedureTime>();
  #trials = 0;
  #trialsWithLoss = 0;
  #trialsWithDuplicates = 0;
  #trialsWithSilentReader = 0;
  #trialsWithStuckClient = 0;
  #longestOutage = 0;
  #volumes: Volumes | undefined;
  #largestLag: Amount = { records: 0 };
  #largestBacklog: Amount = { records: 0 };
  #failovers = { count: 0, longest: 0 };

  add(outcome: Outcome): void {
    const { lost, longestOutage, failover, latency, available } = outcome;
    for (const name of COUNTS)
      this.#counts.set(name, (this.#counts.get(name) ?? 0) + (outcome[name] ?? 0));
    if (outcome.volumes) this.#volumes = addVolumes(outcome.volumes, this.#volumes);
    if (outcome.lag) this.#largestLag = largerOf(this.#largestLag, outcome.lag);
    for (const backlog of outcome.backlogs)
      this.#largestBacklog = largerOf(this.#largestBacklog, backlog);
    this.#trials++;
    if (lost > 0) this.#trialsWithLoss++;
    if (outcome.existing) this.#existing = addExisting(outcome.existing, this.#existing);
    if (outcome.duplicated > 0) this.#trialsWithDuplicates++;
    if ((outcome.silent ?? outcome.lockedOut) !== undefined) this.#trialsWithSilentReader++;
    if (outcome.stuck !== undefined) this.#trialsWithStuckClient++;
    this.#longestOutage = Math.max(this.#longestOutage, longestOutage);
    this.#failovers = {
      count: this.#failovers.count + failover.count,
      longest: Math.max(this.#failovers.longest, failover.longest),
    };
    this.#latencies.merge(latency);
    if (outcome.load) this.#load = slowerOf(outcome.load, this.#load);
    if (outcome.health) this.#health = highestOf(outcome.health, this.#health);
    const actual = healthOf(outcome);
    if (actual) this.#actualHealth = highestOf(actual, this.#actualHealth);
    if (outcome.topicHealth) this.#topicHealth = highestOf(outcome.topicHealth, this.#topicHealth);
    if (outcome.isHealthUndivided) this.#isHealthUndivided = true;
    for (const voter of outcome.absentVoters ?? []) {
      const key = `${voter.server} ${voter.limits}`;
      if (voter.time > (this.#absentVoters.get(key)?.time ?? 0)) this.#absentVoters.set(key, voter);
    }
    const { resync } = outcome;
    if (resync) this.#resync = slowerResync(this.#resync ?? resync, resync);
    for (const one of outcome.procedures ?? [])
      this.#procedures.set(one.kind, slowerProcedure(this.#procedures.get(one.kind) ?? one, one));
    this.#available.add(available);
    this.#actuallyAvailable.add(outcome.actuallyAvailable);
  }

  summary(): OutcomeSummary {
    const counts = Object.fromEntries(COUNTS.map((name) => [name, this.#counts.get(name) ?? 0]));
    const absentVoters = [...this.#absentVoters]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, voter]) => voter);
    const procedures = [...this.#procedures.values()].sort((a, b) => (a.kind < b.kind ? -1 : 1));
    const [lag, backlog] = [this.#largestLag, this.#largestBacklog];
    return {
      ...(counts as { [count in Count]: number }),
      trials: this.#trials,
      ...(this.#existing && { existing: this.#existing }),
      trialsWithLoss: this.#trialsWithLoss,
      trialsWithDuplicates: this.#trialsWithDuplicates,
      trialsWithSilentReader: this.#trialsWithSilentReader,
      trialsWithStuckClient: this.#trialsWithStuckClient,
      available: this.#available.mean,
      actuallyAvailable: this.#actuallyAvailable.mean,
      longestOutage: this.#longestOutage,
      largestLag: lag.records,
      ...(backlog.records > 0 && { largestBacklog: backlog.records }),
      ...(this.#volumes && { volumes: this.#volumes }),
      ...(lag.volume && { volumeOfLag: lag.volume }),
      ...(backlog.volume && { volumeOfBacklog: backlog.volume }),
      failover: this.#failovers,
      latency: this.#latencies.summary(),
      ...(this.#load && { load: this.#load }),
      ...(this.#health && { health: this.#health }),
      ...(this.#actualHealth && { actualHealth: this.#actualHealth }),
      ...(this.#isHealthUndivided
        ? { isHealthUndivided: true }
        : this.#topicHealth && { topicHealth: this.#topicHealth }),
      ...(absentVoters.length > 0 && { absentVoters }),
      ...(this.#resync && { resync: this.#resync }),
      ...(procedures.length > 0 && { procedures }),
    };
  }
}

/** The bytes decide a tie, so that the order of the trials does not. */
function largerOf(a: Amount, b: Amount): Amount {
  const excess = b.records - a.records || (b.volume?.bytes ?? 0) - (a.volume?.bytes ?? 0);
  return excess > 0 ? b : a;
}

function slowerOf(load: Pick<Load, Percentile>, other = load): Pick<Load, Percentile> {
  const higher = (percentile: Percentile): Load[Percentile] =>
    (latencyAmount(load, percentile) > latencyAmount(other, percentile) ? load : other)[percentile];
  return { p50: higher("p50"), p99: higher("p99") };
}

function highestOf<Figures extends object>(figures: Figures, others: Figures = figures): Figures {
  const entries = Object.entries(figures).map(([name, value]) => {
    const other = others[name as keyof Figures];
    return [
      name,
      typeof value === "number" ? Math.max(value, other as number) : highestOf(value, other),
    ];
  });
  return Object.fromEntries(entries);
}
