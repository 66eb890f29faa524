/** The phases after the load: heal all faults, wait until the trial has settled, and read it all back. */

import { FULL_DISK } from "../../checks/causes/disks/full-disk.ts";
import { THROTTLED } from "../../checks/causes/replication/throttled.ts";
import type { Finding } from "../../checks/finding.ts";
import { convergence, every, notConverged, Stalls } from "../../cluster/convergence.ts";
import type { LogEnds, Pending } from "../../cluster/liveness.ts";
import { hasFollowerAhead, pendingMetadata, pendingServers } from "../../cluster/liveness.ts";
import { effectsOf } from "../../faults/plan.ts";
import type { ClusterSettled } from "../../model/kafka/duty-steps.ts";
import type { PartitionView } from "../../observe/state/partition-view.ts";
import { APPLICATION } from "../../scenario/clients/streams.ts";
import { type Micros, parseDuration, SECOND } from "../../sim/index.ts";
import { liftDiskRates } from "../assemble/disks.ts";
import { LATE_LOAD_LIMIT } from "../assemble/size.ts";
import { finishStreams } from "../assemble/streams.ts";
import type { Assembly } from "../assembly.ts";
import { Backlogs } from "./backlogs.ts";
import { type BlockingSetting, watchBlockingSettings } from "./blocking-settings.ts";
import { withOpenTransactions } from "./blocking-transactions.ts";
import { watchKnownLoops } from "./known-loops.ts";
import {
  blockedPartitions,
  finishShutdowns,
  forgetLostMembers,
  whyReaderIsLost,
} from "./lost-nodes.ts";
import { retryFailedProducers } from "./producers.ts";
import { CatchingUp } from "./readers.ts";
import { checksRecovery, probeRecovery, stalledStreams, unfulfilled } from "./recovery-probe.ts";
import { ReplicaTour } from "./replica-tour.ts";
import { runningCopy } from "./running-copy.ts";
import { latestSaturation, saturatedCluster, saturatedCopy, starvation } from "./saturation.ts";
import { CLUSTER_DOWN, longestWait, type Unrecovered, waivedBy } from "./stuck.ts";

/**
 * If faults blocked every write of a kind of client, the load continues for up to this long after
 * healing.
 */

export class Ending {
  /** The clients that had not recovered when their waits ended. */
  readonly unrecovered: Unrecovered[] = [];
  readonly #parts: Assembly;
  readonly #blockingSetting: BlockingSetting;
  #hasConverged = false;
  /** True if the cluster has converged, apart from replicas that a throttle keeps behind. */
  #isServing = false;
  #hasBacklog = false;

  constructor(parts: Assembly) {
    this.#parts = parts;
    this.#blockingSetting = watchBlockingSettings(parts.scenario, parts.world);
  }

  run(): void {
    const parts = this.#parts;
    const phases = [
      ["heal", () => this.#heal()],
      ["converge", () => this.#converge()],
      ["final reads", () => this.#finalReads()],
    ] as const;
    for (const [name, run] of phases) {
      if (parts.reporter.stopped) return;
      const from = parts.world.now;
      run();
      parts.endPhase(name, from);
    }
    if (this.#hasConverged && parts.cluster.brokers.length > 0) this.#awaitMetadata();
    if (!parts.reporter.stopped) parts.cluster.backendChecks?.finish();
  }

  /** A node that leads nothing may still lag when the partitions have recovered. */
  #awaitMetadata(): void {
    const { world, view, reporter, scenario } = this.#parts;
    const isDone = (): boolean =>
      reporter.stopped || view.nodeMetadata.differences().next().done === true;
    const limit = parseDuration(scenario.converge) as Micros;
    if (!isDone()) world.runUntilCondition(every(100, isDone), world.now + limit);
    const step: ClusterSettled = { kind: "ClusterSettled" };
    if (!reporter.stopped) world.observeStep(step, -1);
  }

  #heal(): void {
    const { world, participants, final, admin, reporter, scenario } = this.#parts;
    this.#parts.nemesis?.reactive?.detach();
    if (scenario.healAfter !== undefined) {
      this.#parts.clients.control.stopped = true;
      for (const participant of participants) participant.stopLoad?.();
      const healsAt = world.now + (parseDuration(scenario.healAfter) as Micros);
      world.runUntilCondition(reporter.isStopped, healsAt);
    }
    const { inForce, applied } = this.#parts.injector;
    const hasFault =
      inForce.length > 0 || applied.some((fault) => effectsOf(fault).clock?.staysOff);
    this.#parts.injector.healAll();
    for (const node of world.nodes) {
      const used = node !== final.reader && node !== admin.node;
      const isDone = participants.some((participant) => participant.isDone?.(node));
      const isLost = this.#parts.view.lost.has(node.name);
      if (used && !node.running && !isDone && !isLost) world.start(node);
    }
    this.#finishRollout(hasFault);
    const { cluster, view } = this.#parts;
    reporter.livelock.watchRecovery(watchKnownLoops(cluster, view));
    const until = world.now + LATE_LOAD_LIMIT;
    const isBlocked = this.#parts.lateLoad.watchBlockedWriters();
    const written = (): boolean => reporter.stopped || !isBlocked();
    // Restarts take time, which is not part of the load's duration.
    this.#parts.clients.control.stopped = written();
    this.#parts.restarts.restartBrokers();
    if (!written()) world.runUntilCondition(every(20, written), until);
    this.#parts.clients.control.stopped = true;
    for (const participant of participants) participant.stopLoad?.();
    finishShutdowns(world, view);
  }

  #finishRollout(hasHealed: boolean): void {
    const { cluster, restarts, reporter } = this.#parts;
    if (cluster.rollout === undefined) return;
    restarts.restartBrokers();
    cluster.rollout.finish(reporter.isStopped, hasHealed || restarts.notes.length > 0);
  }

  #converge(): void {
    const { world, scenario, reporter, options } = this.#parts;
    this.#parts.outsideClients?.settle(reporter.isStopped);
    if (this.#converges() && this.#parts.lateLoad.resumeProducers()) this.#converges();
    if (reporter.stopped) return;
    const blocked = blockedPartitions(this.#parts.view, world.now, scenario.converge);
    for (const finding of blocked) reporter.report(finding);
    this.#awaitWriters();
    this.#awaitTruncations();
    this.#awaitReaders();
    this.#liftLimits();
    if (this.#hasConverged) this.#parts.health.end();
    if (scenario.checkReplicas === true && this.#hasConverged && !reporter.stopped) {
      // The restarts would repair stale metadata, so it is checked before them too.
      this.#awaitMetadata();
      new ReplicaTour(this.#parts, () => this.#converges()).run();
    }
    this.#parts.overlap?.close();
    if (this.#judgesVariant && !options.keepsLeaders && this.#hasConverged && !reporter.stopped)
      new ReplicaTour(this.#parts, () => this.#converges()).electDiverged();
    const { idleBeforeFinalReads: idle } = options;
    if (idle !== undefined) world.runUntilCondition(reporter.isStopped, world.now + idle);
  }

  /** A reader that catches up only without the limits has not recovered. */
  #liftLimits(): void {
    const { world, reporter, networkLimits } = this.#parts;
    const starved = this.unrecovered.filter(({ reason }) => reason === null);
    const backlog = starved.length === 0 ? null : latestSaturation(world, SECOND);
    if (starved.length > 0) reporter.why ??= starvation(this.#parts, starved, backlog);
    this.#hasBacklog = backlog !== null;
    networkLimits.lift((node) => backlog === null || node.group !== "client");
    if (backlog === null) liftDiskRates(world);
  }

  /** Such a cluster never converges, so only another attempt shows which writers are stuck. */
  get #isBeyondRepair(): boolean {
    const { lost } = this.#parts.view;
    return lost.majority.length > 0 || lost.hasAllBrokers;
  }

  get #judgesVariant(): boolean {
    const { options, variant } = this.#parts;
    return options.isTwinOfVariant === true || variant?.running.hasDiffered === true;
  }

  /** A variant can break what the load no longer needs, and only the probe shows that. */
  get #checksRecovery(): boolean {
    const { scenario } = this.#parts;
    return checksRecovery(this.#judgesVariant ? { checkRecovery: true, ...scenario } : scenario);
  }

  #converges(): boolean {
    const { world, cluster, liveness, scenario, reporter, restarts } = this.#parts;
    const backlogs = new Backlogs(this.#parts);
    // An operation that was delayed past healing may leave another broker in need of a restart.
    const isInterrupted = (): boolean => reporter.stopped || restarts.areDue || backlogs.areOverdue;
    let stalls = new Stalls(liveness);
    const wait = (until: Micros = world.now + longestWait(scenario)): Finding | null => {
      const from = world.now;
      stalls = new Stalls(liveness);
      const finding = convergence(world, liveness, scenario.converge, isInterrupted, stalls);
      // A producer retries an overtaken batch for `delivery.timeout.ms`, which may exceed the limit.
      const isRetrying =
        finding?.detail === "sends" && cluster.waivers?.hasRejectedOvertakenBatch(from);
      const isCopying = finding !== null && runningCopy(this.#parts) !== null;
      return (isRetrying || isCopying) && world.now < until && !isInterrupted()
        ? wait(until)
        : finding;
    };
    let missed = wait();
    while (!reporter.stopped && isInterrupted()) {
      if (restarts.areDue) restarts.restartBrokers();
      if (backlogs.areOverdue) backlogs.giveUp();
      missed = wait();
    }
    if (reporter.stopped) return false;
    reporter.coverage.evaluated("Convergence");
    this.#hasConverged = missed === null;
    this.#isServing = missed === null || this.#isOnlyThrottled(missed, stalls);
    return this.#hasConverged;
  }

  /** Reports a stall. A throttle excuses only its own partition, so the others must still converge. */
  #isOnlyThrottled(first: Finding, stalls: Stalls): boolean {
    const throttled = new Set<PartitionView>();
    let missed: Finding | null = first;
    while (missed !== null) {
      const partition = this.#reportAsThrottled(missed, throttled, stalls);
      if (partition === null) return false;
      throttled.add(partition);
      missed = this.#stallBesides(throttled);
    }
    return true;
  }

  /** Reports the stall in any case, and returns its partition if only a throttle holds that back. */
  #reportAsThrottled(
    missed: Finding,
    throttled: ReadonlySet<PartitionView>,
    stalls: Stalls,
  ): PartitionView | null {
    const { view, cluster } = this.#parts;
    const finding = this.#parts.withStallCause(missed);
    const { topic, partition } = finding;
    const waiver = cluster.waivers?.outside(finding)?.waiver;
    const isThrottled = waiver === THROTTLED.name && topic !== undefined && partition !== undefined;
    const stalled = isThrottled ? view.partition(topic, partition) : null;
    const backlog = stalled && saturatedCopy(this.#parts, stalled);
    if (backlog === null) this.#reportStall(finding);
    else this.#reportBlocked(backlog, finding);
    if (stalled === null && waiver !== undefined)
      this.#reportOtherStalls(stalls.besides(finding, throttled));
    // A broker that stays down comes before all partitions, and would hide those that do not need it.
    if (waiver === FULL_DISK.name && topic === undefined)
      this.#reportOtherStalls(stalls.ofPartitions());
    return backlog === null ? stalled : null;
  }

  #stallBesides(throttled: ReadonlySet<PartitionView>): Finding | null {
    const { world, view, liveness, scenario, reporter } = this.#parts;
    let ends: LogEnds | undefined;
    const pending = (): Pending | null =>
      reporter.stopped ? null : pendingMetadata(world.nodes, view, ends, throttled);
    let next = pending();
    // A commit may happen to be in flight.
    if (next?.detail === "uncommitted") {
      ends = liveness.logEnds();
      const isDecided = (): boolean => pending()?.detail !== "uncommitted";
      world.runUntilCondition(every(20, isDecided), world.now + longestWait(scenario));
      next = pending();
    }
    return next && notConverged(next, world.now, scenario.converge);
  }

  /** A waiver may not reach the other stalls. Reports each new cause, up to the first stall without one. */
  #reportOtherStalls(others: readonly Pending[]): void {
    const { world, cluster, scenario, reporter } = this.#parts;
    for (const pending of others) {
      if (reporter.stopped) return;
      const finding = notConverged(pending, world.now, scenario.converge);
      const outside = cluster.waivers?.outside(finding) ?? null;
      if (outside !== null && reporter.found.hasCause(outside)) continue;
      this.#reportStall(this.#parts.withStallCause(finding));
      if (outside === null) return;
    }
  }

  #reportStall(finding: Finding): void {
    const { cluster, reporter } = this.#parts;
    const setting =
      this.#blockingSetting(finding) ?? saturatedCluster(this.#parts) ?? runningCopy(this.#parts);
    if (setting === null || cluster.waivers?.outside(finding)) reporter.report(finding);
    else this.#reportBlocked(setting, finding);
  }

  #reportBlocked(setting: string, { observed }: Finding): void {
    const { reporter } = this.#parts;
    reporter.why ??= `${setting}: ${observed}`;
    reporter.coverage.record("Convergence", setting);
  }

  /** TCP may still deliver a request long after its producer has given up on it, or has not waited for it. */
  #awaitWriters(): void {
    const { world, view, clients, reporter, scenario } = this.#parts;
    const transfers = clients.lastTransfers?.finish(
      this.#hasConverged || this.#isBeyondRepair,
      reporter.isStopped,
    );
    for (const finding of transfers?.findings ?? []) reporter.report(finding);
    this.unrecovered.push(...(transfers?.unrecovered ?? []));
    const hasArrived = (): boolean =>
      reporter.stopped || !world.network.isInTransit("Produce.request", view.lost.nodes);
    if (!this.#hasConverged || hasArrived()) return;
    const until = world.now + longestWait(scenario);
    world.runUntilCondition(every(100, hasArrived), until);
    const ends = this.#parts.liveness.logEnds();
    const isReplicated = (): boolean =>
      reporter.stopped || pendingServers(world.nodes, view, ends) === null;
    world.runUntilCondition(every(100, isReplicated), until);
  }

  /** A follower may not notice that its leader has lost records until an old fetch times out. */
  #awaitTruncations(): void {
    const { world, view, reporter, scenario } = this.#parts;
    const isDone = (): boolean => reporter.stopped || !hasFollowerAhead(view);
    if (this.#hasConverged && !isDone())
      world.runUntilCondition(every(20, isDone), world.now + longestWait(scenario));
  }

  /** Stream applications and users' applications write what they read, so the readers are awaited twice. */
  #awaitReaders(): void {
    const { world, clients, reporter, scenario, participants } = this.#parts;
    const { isStopped } = reporter;
    const { busy } = clients.members;
    forgetLostMembers(clients);
    const readers = new CatchingUp(clients, this.#isServing);
    readers.wait(isStopped);
    finishStreams(world, busy, isStopped);
    const canStream = this.#hasConverged && whyReaderIsLost(clients, APPLICATION) === null;
    if (this.#checksRecovery && canStream) {
      for (const finding of stalledStreams(world, busy, isStopped)) reporter.report(finding);
    }
    const why = this.#hasConverged ? { reason: null } : CLUSTER_DOWN;
    for (const participant of participants) {
      for (const unread of participant.settle?.(isStopped) ?? [])
        this.unrecovered.push({ ...unread, of: "reads", error: null, ...why });
    }
    if (scenario.streams !== undefined || scenario.apps.length > 0) readers.wait(isStopped);
    for (const reader of readers.unrecovered())
      this.unrecovered.push(withOpenTransactions(this.#withThrottle(reader), this.#parts.cluster));
  }

  /** A throttled replica may have caught up by the time at which stuck clients are judged. */
  #withThrottle(reader: Unrecovered): Unrecovered {
    if (reader.reason !== null || this.#hasConverged) return reader;
    const { client: who, of: what, place, error } = reader;
    const stall = unfulfilled({ kind: "read", who, what, place, error }, this.#parts.world.now);
    const outside = this.#parts.cluster.waivers?.outside(stall);
    return outside?.waiver === THROTTLED.name ? { ...reader, ...waivedBy(outside) } : reader;
  }

  #finalReads(): void {
    const { world, scenario, reporter, final, facts, liveness, recorder, clients, admin } =
      this.#parts;
    const { coverage, isStopped } = reporter;
    const mayAsk = this.#checksRecovery;
    final.run(world, isStopped, mayAsk && scenario.streams === undefined);
    const isUp = !reporter.stopped && this.#hasConverged && !this.#hasBacklog;
    // Random faults can leave a client blocked in ways that convergence does not reveal.
    const probes = mayAsk && isUp && final.complete;
    const skipReason = mayAsk ? CLUSTER_DOWN.reason : "checkRecovery is not set";
    coverage.record("EverybodyGoesOn", probes ? null : skipReason);
    if (!isUp && (reporter.stopped || !this.#isBeyondRepair)) return;
    recorder.end(world.now);
    recorder.closed = true;
    liveness.groups?.settle();
    const parts = { ...clients, facts, liveness, run: admin.then };
    this.unrecovered.push(...retryFailedProducers(parts, isStopped));
    if (!probes) return;
    coverage.probeBegins(this.#parts.cluster.invariants);
    for (const finding of probeRecovery(parts, coverage, isStopped)) reporter.report(finding);
  }
}
