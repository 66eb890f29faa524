/**
 * Computes a trial's outcome from its history: record counts, lag, outages and latencies.
 *
 * The first pass finds out what became of each record. The readers are followed after that, because what a
 * reader should have read depends on it. lab/recount computes the same figures independently.
 */

import { FunctionCode, type HistoryTable, Type } from "../../observe/history/table.ts";
import type { SessionHistory } from "../../observe/history/znodes.ts";
import { covered, longestRun, OUTAGE_FROM, type Span } from "../../observe/spans.ts";
import type { Health, HealthWatch } from "../../observe/state/health.ts";
import type { Micros } from "../../sim/index.ts";
import { distinctBy, groupBy } from "../../util/group-by.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { TrialPhase } from "../result.ts";
import type { FinalReads } from "../settle/final-reads.ts";
import type { Amount, Volumes } from "../volume.ts";
import type { ActionResult } from "./actions/action-result.ts";
import { actionResults, type EndOfLoad } from "./actions/action-results.ts";
import { readerOutcomes, topicOutcomes } from "./breakdown.ts";
import { hiddenStates } from "./health/hidden-health.ts";
import type { LagChange } from "./health/lags.ts";
import { Latencies } from "./health/latencies.ts";
import { type Load, loadOf, topicLoads, unsentVolume } from "./health/load.ts";
import { actuallyAvailable, available } from "./outages/availability.ts";
import type { Backoffs } from "./outages/backoffs.ts";
import { errorsDuring } from "./outages/causes.ts";
import { ClientErrors } from "./outages/client-errors.ts";
import { HeldSends } from "./outages/held-sends.ts";
import { memberOutages } from "./outages/member-outages.ts";
import { listedOutages } from "./outages/outages.ts";
import { ReadStalls } from "./outages/read-stalls.ts";
import { sessionStalls } from "./outages/session-stalls.ts";
import type { Stall } from "./outages/stall.ts";
import { initializationStalls, WriteStalls } from "./outages/write-stalls.ts";
import type { Outage, OutageSpan, Outcome, StuckClient } from "./outcome.ts";
import type { Deletions } from "./records/deletions.ts";
import { type KeyOrder, keyOrderOf } from "./records/key-order.ts";
import { Processed } from "./records/processed.ts";
import { type Reader, Readers } from "./records/readers.ts";
import { recordVolumes } from "./records/record-volumes.ts";
import { RecordOutcomes } from "./records/records.ts";
import type { SurvivingCopies } from "./records/surviving-copies.ts";
import { partitionNameOf, partitionOfKey, topicOfKey } from "./records/topic-incarnations.ts";
import { wireOnlyOf } from "./records/wire-only.ts";
import { scopeOutcomes } from "./scopes.ts";
import type { Evidence } from "./spans/instant.ts";
import { divideOutage, explainedSpans } from "./spans/outage-spans.ts";
import { type Circumstances, type ClientWait, explainWait } from "./waits/explain-wait.ts";

export interface TallyParts
  extends Omit<Circumstances, "errors" | "noWrites" | "stuck" | "readersEnd"> {
  readonly ops: HistoryTable;
  readonly phases: readonly TrialPhase[];
  readonly final: Pick<FinalReads, "hasRead" | "hasEnded">;
  readonly health?: HealthWatch;
  /** The sessions of the `zookeeperClients`. */
  readonly sessions?: readonly SessionHistory[];
  readonly deletions: Deletions;
  readonly survivors?: SurvivingCopies | null;
  /** When the trial ended. */
  readonly end: Micros;
}

const UNKNOWN_CLIENT = -1;
/** Errors that mean that the client died or aborted the operation. */
const ABANDONED: readonly string[] = ["CLIENT_CRASHED", "TRANSACTION_ABORTED", "ABORTED"];
/** Sends with these errors did not fail: a transaction was aborted, or a retry left a second copy. */
const NOT_FAILURES: readonly string[] = ["ABORTED", "STORED_IN_ANOTHER_LIFE"];

export class Tally {
  readonly records: RecordOutcomes;
  readonly keyOrder: KeyOrder;
  /** The clients that never recovered. They are added once they have been judged. */
  readonly stuck: StuckClient[] = [];
  /** The client of each of `records.producer`. */
  readonly producerNames: string[] = [];
  /** The error of each record whose send failed, by value ID. */
  readonly failedSends = {
    refused: new Map<number, string>(),
    indeterminate: new Map<number, string>(),
  };
  /** The current producer of each client. */
  readonly #producers = new Map<number | string, number>();
  readonly #parts: TallyParts;
  readonly #ops: HistoryTable;
  readonly #readers: Readers;
  readonly #writes: WriteStalls;
  readonly #processed = new Map<Reader, Processed>();
  readonly #latencies = new Latencies();
  /** Indexed by the history's process ID. */
  readonly #openedAt: Float64Array;
  readonly #errors = new ClientErrors();
  readonly #gone = new Set<number>();
  readonly #counts = { acknowledged: 0, unconfirmed: 0, refused: 0, indeterminate: 0 };
  /** The world may run on before the outcome is read, so these are taken at once. */
  readonly #loadFigures: Pick<Outcome, "load" | "saturated">;
  readonly #topicLoads: ReadonlyMap<string, Load>;
  #outcome: Outcome | null = null;
  #hidden: ReturnType<typeof hiddenStates> | null = null;

  constructor(parts: TallyParts) {
    const { ops, watch, final, deletions, survivors = null } = parts;
    const { clients } = parts.recorder;
    this.#parts = parts;
    this.#ops = ops;
    const load = loadOf(parts.recorder.load, this.#load());
    const saturated = watch.traffic.saturatedNetworks();
    this.#loadFigures = { ...(load && { load }), ...(saturated.length > 0 && { saturated }) };
    Object.assign(this.#loadFigures, watch.traffic.diskFigures());
    this.#topicLoads = topicLoads(parts.recorder.load, this.#load());
    this.records = new RecordOutcomes(ops);
    this.#readers = new Readers(ops, clients);
    this.#writes = new WriteStalls(
      clients.map(({ name }) => name),
      ops.keys,
      watch,
    );
    this.#openedAt = new Float64Array(ops.processes.length);
    const held = new HeldSends(ops, this.#readers, this.#writes);
    for (let position = 0; position < ops.length; position++) {
      held.advance(ops.time[position] as number);
      this.#take(position);
    }
    for (const join of parts.recorder.joins) {
      const member = clients.find(({ name }) => name === join.client);
      if (member && join.at < this.#readersEnd()) this.#errors.joinEnded(member, join);
    }
    this.#writes.finish(parts.end);
    const readWhole = (key: string) => final.hasRead(topicOfKey(key), partitionOfKey(key));
    this.records.classify({ deletions, readWhole, survivors, gone: this.#gone });
    this.keyOrder = keyOrderOf(ops, this.records, this.#readers);
    for (const { value } of this.keyOrder.inversions) {
      this.records.outOfOrder(value);
      this.records.lateForKey.add(value);
    }
    this.#followProcessing();
  }

  /** The history's keys, which name partitions. */
  get keys(): readonly string[] {
    return this.#ops.keys;
  }

  /** What each consumer and group did with its records. */
  get readers(): Processed[] {
    return [...this.#processed.values()];
  }

  /** Returns what a consumer group did with its records. */
  processedBy(group: string): Processed | undefined {
    return [...this.#processed].find(([{ kind, name }]) => kind === "group" && name === group)?.[1];
  }

  /** Counts the records of a partition that a group or consumer never got to. */
  unreadBy(reader: string, partition: string): Amount | undefined {
    return [...this.#processed].find(([{ name }]) => name === reader)?.[1].unread(partition);
  }

  /** Returns what a client was waiting for when the trial gave up on it, as its outage tells it. */
  lastWaitOf({ client, partition, of }: StuckClient): ClientWait {
    const at = this.#readersEnd() - 1;
    const kind = of === "reads" || of === "commits" ? "reads" : "writes";
    this.#parts.watch.stalls.flush(this.#parts.end);
    return explainWait(
      { of: kind, client, partition, from: at, to: at, lastGood: at },
      at,
      this.#circumstances(),
    );
  }

  /** Returns the partitions that a group's members could not write when the trial gave up on its readers. */
  blockedOutputsOf(group: string): string[] {
    const at = this.#readersEnd() - 1;
    const members = this.#parts.recorder.clients.filter((one) => one.group === group);
    return this.#writes.outages
      .filter(({ from, to }) => from <= at && at < to)
      .filter(({ client }) => members.some(({ name }) => name === client))
      .map(({ partition }) => partition);
  }

  get backoffs(): Backoffs {
    return this.#parts.watch.backoffs;
  }

  /** Returns what the client of an outage waited for at one time. */
  waitDuring({ of, client, partition, from, to }: Outage, at: Micros): ClientWait {
    return explainWait(
      { of, client, partition, from, to, lastGood: from },
      at,
      this.#circumstances(),
    );
  }

  /** Returns what blocked a producer longest in a span that is too short for an outage. */
  blockageOf(client: string, partition: string, { from, to }: Span): string | undefined {
    const stall: Stall = { of: "writes", client, partition, from, to, lastGood: from };
    return divideOutage(stall, this.#circumstances())
      .filter(({ state }) => state !== "unknown")
      .sort((a, b) => b.to - b.from - (a.to - a.from))[0]?.description;
  }

  actions(load: EndOfLoad): ActionResult[] {
    return actionResults(this.#circumstances(), this.#parts.end, load);
  }

  #circumstances(): Evidence {
    const { health, end } = this.#parts;
    return {
      ...this.#parts,
      ...(health?.controlPlane.gapsWithin({ from: 0, to: end }) ?? {
        noQuorum: [],
        noController: [],
      }),
      errors: this.#errors,
      noWrites: this.#writes.outages,
      stuck: this.stuck,
      readersEnd: this.#readersEnd(),
    };
  }

  get outcome(): Outcome {
    return (this.#outcome ??= this.#summarize());
  }

  /** Returns every change of a reader's lag, in the order of the history. */
  lagChanges(): LagChange[] {
    const changes: LagChange[] = [];
    this.#followReads((change) => changes.push(change));
    return changes;
  }

  #followReads(onLag?: (change: LagChange) => void): ReadStalls {
    const { ops, watch, facts } = this.#parts;
    return new ReadStalls({
      ops,
      records: this.records,
      readers: this.#readers,
      watch,
      load: this.#load(),
      readersEnd: this.#readersEnd(),
      joining: facts.patience.joining,
      noWrites: this.#writes.outages,
      onLag,
    });
  }

  #summarize(): Outcome {
    const { ops, watch, end, recorder } = this.#parts;
    const { records } = this;
    const { lockedOut } = this.#errors;
    const load = this.#load();
    watch.stalls.flush(end);
    const reads = this.#followReads();
    const partitions = records.partitions();
    const { acknowledged, unconfirmed } = this.#counts;
    const lostUnconfirmed = unconfirmed > 0 ? records.lostUnconfirmed : 0;
    const sum = (of: "lost" | "unreadable" | "duplicated" | "outOfOrder" | "skipped") =>
      partitions.reduce((total, one) => total + one[of], 0);
    const { failovers } = this.#writes;
    const { outages: noWrites, pairs } = this.#allWriteStalls();
    const { outages: noReads, silent } = reads;
    const outages = this.#explained([...noWrites, ...noReads]);
    const leaderless = reads.partitions.map((name) => watch.offlineSpans(name, load.from, load.to));
    const offline = leaderless.flat().filter(({ from, to }) => to - from >= OUTAGE_FROM);
    const longestLeaderless = longestRun(leaderless, load);
    return {
      ...(recorder.notCounted && { notCounted: recorder.notCounted }),
      ...wireOnlyOf(ops, records, recorder),
      acknowledged,
      ...(unconfirmed > 0 && { unconfirmed }),
      lost: sum("lost"),
      ...(lostUnconfirmed > 0 && { lostUnconfirmed }),
      unreadable: sum("unreadable"),
      ...(sum("unreadable") > 0 && !this.#parts.final.hasEnded && { isReadBackSkipped: true }),
      deleted: records.deleted,
      duplicated: sum("duplicated"),
      outOfOrder: sum("outOfOrder"),
      ...(sum("outOfOrder") > 0 && { outOfOrderPerKey: records.lateForKey.size }),
      skipped: sum("skipped"),
      reprocessed: [...this.#processed.values()].reduce((total, { again }) => total + again, 0),
      lag: reads.lags.largest,
      backlogs: reads.lags.backlogs(),
      ...(silent.length === 0 ? {} : { silent }),
      ...(lockedOut.length === 0 ? {} : { lockedOut }),
      unsent: recorder.unsent,
      refused: this.#counts.refused,
      indeterminate: this.#counts.indeterminate,
      ...(records.sizes.size > 0 && { volumes: this.#volumes() }),
      partitions,
      ...this.#breakdown([...noWrites, ...noReads], partitions, reads),
      ...this.#memberOutages(),
      outages,
      longestOutage: longest(outages.map(({ from, to }) => to - from)),
      downtime: {
        writes: covered(noWrites),
        reads: covered([...noReads, ...offline, ...reads.starved]),
      },
      ...(longestLeaderless && { longestLeaderless }),
      available: {
        writes: available(noWrites, pairs.length, load),
        reads: available(noReads, reads.pairs.length, load),
      },
      actuallyAvailable: {
        writes: actuallyAvailable({ pairs, outages: noWrites }, load, this.#circumstances()),
        reads: actuallyAvailable(reads, load, this.#circumstances()),
      },
      failover: { count: failovers.length, longest: longest(failovers) },
      controllerElections: watch.controllers.filter((at) => at > load.from && at <= load.to).length,
      ...this.#timings(),
      ...this.#health(),
    };
  }

  #volumes(): Volumes {
    const unsent = unsentVolume(this.#parts.recorder.load);
    return { ...recordVolumes(this, [...this.records.sizes.keys()]), ...(unsent && { unsent }) };
  }

  #breakdown(
    stalls: readonly Stall[],
    partitions: Outcome["partitions"],
    reads: ReadStalls,
  ): Pick<Outcome, "topics" | "readers" | "scopes"> {
    const sources = {
      records: this.records,
      failedSends: Object.values(this.failedSends),
      processed: this.readers,
      keys: this.#ops.keys,
      stalls,
      loads: this.#topicLoads,
      volumesOf: (values: readonly number[]): Volumes => recordVolumes(this, values),
    };
    const [topics, readers] = [topicOutcomes(sources), readerOutcomes(sources)];
    const { keys, values } = this.#ops;
    const scopes = scopeOutcomes({
      ...sources,
      topics,
      partitions,
      readers: this.#readers.all,
      processed: this.#processed,
      refused: [...this.failedSends.refused.keys()].map(
        (value) => keys[values.keys[value] as number] as string,
      ),
      lags: [...reads.lags.peaks.values()],
      health: this.#healthOfTopics(),
    });
    return { ...(topics.length > 1 && { topics }), ...(readers.length > 1 && { readers }), scopes };
  }

  #healthOfTopics(): Map<string, Health> {
    const { health, watch, phases, end } = this.#parts;
    if (health === undefined) return new Map();
    const span = health.measured({ from: phases[0]?.to ?? end, to: end });
    const hidden = this.#hiddenUntil(span.to);
    return new Map(
      [...groupBy(watch.partitions, topicOfKey)].map(([topic, own]) => [
        topic,
        { ...health.of(new Set(own), span, hidden), noQuorum: 0, noController: 0 },
      ]),
    );
  }

  #hiddenUntil(end: Micros): ReturnType<typeof hiddenStates> {
    return (this.#hidden ??= hiddenStates(this.#parts, end));
  }

  #memberOutages(): Pick<Outcome, "memberOutages"> {
    const { recorder, watch, facts } = this.#parts;
    const outages = memberOutages(recorder, watch, facts.patience.joining, this.#readersEnd());
    return outages.length === 0 ? {} : { memberOutages: outages };
  }

  #timings(): Pick<Outcome, "latency" | "load" | "saturated"> {
    return { latency: this.#latencies.summary(), ...this.#loadFigures };
  }

  #health(): Pick<
    Outcome,
    "health" | "actualHealth" | "topicHealth" | "absentVoters" | "endlessStates"
  > {
    const { health: watch, phases, end } = this.#parts;
    if (watch === undefined) return {};
    const span = watch.measured({ from: phases[0]?.to ?? end, to: end });
    const health = watch.summary(span);
    const hidden = this.#hiddenUntil(span.to);
    const actualHealth = watch.summary(span, hidden);
    const absentVoters = watch.controlPlane.absentVoters(span);
    const endlessStates = watch.endlessStates();
    return {
      health,
      ...(endlessStates.length > 0 && { endlessStates }),
      ...(JSON.stringify(actualHealth) !== JSON.stringify(health) && { actualHealth }),
      topicHealth: watch.byTopics(span, hidden),
      ...(absentVoters.length > 0 && { absentVoters }),
    };
  }

  #readersEnd(): Micros {
    const { phases, end } = this.#parts;
    return phases.find(({ name }) => name === "final reads")?.from ?? end;
  }

  /** The outages of sends, of `initTransactions` and of ZooKeeper's clients. */
  #allWriteStalls(): Pick<WriteStalls, "outages" | "pairs"> {
    const { sessions = [], recorder, watch, end } = this.#parts;
    const ofZooKeeper = sessionStalls(sessions, watch, this.#readersEnd(), end);
    const initializing = initializationStalls(recorder.initializations, watch, this.#readersEnd());
    const initializers = distinctBy(initializing, ({ client }) => client);
    return {
      outages: [...this.#writes.outages, ...ofZooKeeper.outages, ...initializing],
      pairs: [...this.#writes.pairs, ...ofZooKeeper.pairs, ...initializers],
    };
  }

  #load(): Span {
    const { phases, end } = this.#parts;
    return phases.find(({ name }) => name === "chaos") ?? { from: 0, to: end };
  }

  #take(position: number): void {
    const ops = this.#ops;
    const process = ops.process[position] as number;
    const type = ops.typeAt(position);
    const at = ops.time[position] as number;
    const f = ops.functionAt(position);
    if (f === FunctionCode.DeleteTopic) {
      for (const key of ops.extrasAt(position)?.keys ?? []) this.#gone.add(ops.keyId(key));
    }
    // At the end, a member gives up its partitions even if its group has turned it away.
    if (f === FunctionCode.Subscribe && at < this.#readersEnd())
      this.#errors.joined(this.#readers.client(process)?.name ?? "");
    if (f > FunctionCode.Txn) return;
    if (type === Type.Invoke) this.#openedAt[process] = at;
    else if (type === Type.Ok && f === FunctionCode.Send) {
      const writtenAt = ops.extrasAt(position)?.writtenAt ?? at;
      this.#latencies.add(writtenAt - (this.#openedAt[process] as number));
    } else if (type === Type.Fail && f === FunctionCode.Poll)
      this.#pollFailed(position, process, at);
    for (let row = ops.rowStart(position); row < (ops.rowEnd[position] as number); row++) {
      const coded = ops.rowValue[row] as number;
      const offset = ops.rowOffset[row] as number;
      if (coded >= 0) this.#sent(coded, row, position);
      else if (ops.isFinal(position)) this.records.stored(~coded, offset);
      else this.records.seen(~coded, offset);
    }
  }

  #sent(value: number, row: number, position: number): void {
    const { records } = this;
    const ops = this.#ops;
    const process = ops.process[position] as number;
    const client = this.#readers.clientIndex(process);
    const type = ops.typeAt(position);
    const at = ops.time[position] as number;
    const partition = ops.values.keys[value] as number;
    const isAlone = ops.functionAt(position) === FunctionCode.Send;
    // A stream application's transaction lists its sends only at its end. Its stalls count as those of reads.
    const writes =
      client === UNKNOWN_CLIENT || (!isAlone && this.#readers.of(process)?.kind === "group")
        ? null
        : this.#writes;
    if (type === Type.Invoke || (records.sendRow[value] as number) < 0) {
      records.sent(
        value,
        row,
        this.#producerOf(client, process),
        this.#openedAt[process] as number,
      );
      const bytes = this.#parts.recorder.clients[client]?.recordBytes;
      if (bytes !== undefined) records.sizes.set(value, bytes);
      writes?.sent(client, partition, at);
    }
    if (type === Type.Invoke) return;
    records.endedAt[value] = at;
    if (type === Type.Ok) {
      this.#counts.acknowledged++;
      if (ops.acksAt(position) === 0) this.#counts.unconfirmed++;
      records.acknowledgment[value] = position;
      records.seen(value, ops.rowOffset[row] as number);
      writes?.acknowledged(client, partition, at);
      return;
    }
    const error = ops.extrasAt(position)?.error ?? "";
    if (isAlone && !NOT_FAILURES.includes(error)) {
      const figure = type === Type.Fail ? "refused" : "indeterminate";
      this.#counts[figure]++;
      this.failedSends[figure].set(value, error);
    }
    if (error === "CLIENT_CRASHED") this.#producers.delete(client);
    const name = this.#readers.client(process)?.name ?? "";
    this.#errors.sendFailed(name, partitionNameOf(ops.keys[partition] as string), error, at);
    if (ABANDONED.includes(error)) writes?.abandoned(client, partition, at);
    else writes?.failed(client, partition, at);
  }

  /** Kafka orders the records of one producer, but not those of a crashed one and its successor. */
  #producerOf(client: number, process: number): number {
    const { clients, outsideProducers } = this.#parts.recorder;
    const sender =
      client === UNKNOWN_CLIENT
        ? outsideProducers.get(this.#ops.processes[process] as number)
        : client;
    if (sender === undefined) return UNKNOWN_CLIENT;
    return getOrCreate(
      this.#producers,
      sender,
      () => this.producerNames.push(clients[client]?.name ?? "outside") - 1,
    );
  }

  #pollFailed(position: number, process: number, at: Micros): void {
    const client = this.#readers.client(process);
    const error = this.#ops.extrasAt(position)?.error;
    if (client !== undefined && error !== undefined) this.#errors.pollFailed(client, error, at);
  }

  #followProcessing(): void {
    const ops = this.#ops;
    const readers = this.#readers;
    for (const reader of readers.all.filter(({ kind }) => kind !== "application")) {
      this.#processed.set(reader, new Processed(reader, ops, this.records, readers));
    }
    const ofProcess = ops.processes.map((_, process) =>
      this.#processed.get(readers.of(process) as Reader),
    );
    for (let position = 0; position < ops.length; position++) {
      if (ops.typeAt(position) !== Type.Invoke)
        ofProcess[ops.process[position] as number]?.take(position);
    }
    for (const processed of this.#processed.values()) processed.finish();
  }

  #explained(stalls: Stall[]): Outage[] {
    const circumstances = this.#circumstances();
    return listedOutages(stalls).map((stall) => {
      const { lastGood: _, idle: __, ...outage } = stall;
      let spans: readonly OutageSpan[] | undefined;
      return {
        ...outage,
        ...errorsDuring(stall, circumstances),
        // A campaign needs these for only one outage per trial.
        get spans() {
          return (spans ??= explainedSpans(stall, circumstances));
        },
      };
    });
  }
}

function longest(durations: readonly Micros[]): Micros {
  return durations.reduce((most, duration) => Math.max(most, duration), 0);
}
