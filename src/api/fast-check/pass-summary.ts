/** Says what the runs of a property that passed have reached, and what they never did. */
import { type FaultKind, KINDS, MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import { REACHED_EVENTS } from "../../trial/outcome/reach.ts";
import { formatSummary } from "../../trial/summary/summary.ts";
import { hasDiffered } from "../../trial/variant/report.ts";
import { plural } from "../../util/numbers.ts";
import { DAMAGE_LABELS } from "./statistics.ts";
import type { Run } from "./trial-runner.ts";

/** The events that a cluster without brokers can have. */
const OF_ENSEMBLE: readonly string[] = ["quorum election", "expired session", "retransmission"];

/** Counts runs by a name. */
class Tally extends Map<string, number> {
  count(names: Iterable<string>): void {
    for (const name of new Set(names)) this.set(name, (this.get(name) ?? 0) + 1);
  }

  /** Such as `leader election 12, log truncation 3`. */
  format(names: Iterable<string>): string {
    return [...names]
      .flatMap((name) => (this.has(name) ? `${name} ${this.get(name)}` : []))
      .join(", ");
  }
}

export class PassSummary {
  #runs = 0;
  #examples = 0;
  #hasBrokers = false;
  /** The runs in which the user's variant differed from Kafka, or null without a variant. */
  #differed: number | null = null;
  readonly #labels = new Tally();
  readonly #kinds = new Tally();
  readonly #losses = new Tally();
  readonly #discarded = new Tally();

  add(run: Run, labels: readonly string[]): void {
    const { scenario, variantReport } = run.result;
    this.#runs++;
    this.#hasBrokers ||= scenario.cluster.brokers > 0;
    this.#labels.count(labels);
    this.#kinds.count(run.attempts.flatMap(({ kind, hasFired }) => (hasFired ? kind : [])));
    this.#losses.count(lossesOf(run));
    if (variantReport !== undefined)
      this.#differed = (this.#differed ?? 0) + Number(hasDiffered(variantReport));
  }

  addExample(): void {
    this.#examples++;
  }

  addDiscarded(reason: string): void {
    this.#discarded.count([reason]);
  }

  format(): string {
    const stored = this.#examples > 0 ? `, and ${plural(this.#examples, "stored example")}` : "";
    const status = this.#runs + this.#examples > 0 ? "passed" : "inconclusive";
    const headline = `no counterexample in ${plural(this.#runs, "run")}${stored}. A pass is not a proof.`;
    const rows = this.#runs === 0 ? [] : this.#rows();
    return formatSummary({
      status,
      headline,
      rows: rows.filter(({ lines }) => lines.some(Boolean)),
    });
  }

  #rows(): { label: string; lines: string[] }[] {
    const events = REACHED_EVENTS.filter(
      (event) => this.#hasBrokers || OF_ENSEMBLE.includes(event),
    );
    const missed = events.filter((event) => !this.#labels.has(event));
    const unused = MODEL_FAULT_KINDS.filter(
      (kind) => !this.#kinds.has(kind) && (this.#hasBrokers || !needsBrokers(kind)),
    );
    const differed = `differed from Kafka in ${this.#differed} of ${plural(this.#runs, "run")}`;
    return [
      { label: "Runs with", lines: [this.#labels.format([...events, ...DAMAGE_LABELS])] },
      { label: "No run with", lines: [missed.join(", ")] },
      { label: "Lost data", lines: [this.#lossLine()] },
      { label: "Never fired", lines: [unused.join(", ")] },
      { label: "Your variant", lines: this.#differed === null ? [] : [differed] },
      {
        label: "Not counted",
        lines: [...this.#discarded].map(
          ([reason, runs]) => `${plural(runs, "run")} in which ${reason}`,
        ),
      },
    ];
  }

  #lossLine(): string {
    const found = [...this.#losses].map(([loss, runs]) => `${loss} in ${plural(runs, "run")}`);
    if (found.length === 0) return "no fault destroyed data on a disk";
    const isMissing = this.#hasBrokers && !this.#losses.has(BROKER_LOSS);
    const caveat = isMissing ? ["no fault destroyed a record that a broker had acknowledged"] : [];
    return [...found.sort(), ...caveat].join("; ");
  }
}

const BROKER_LOSS = "a broker lost its disk or unflushed data";

function needsBrokers(kind: FaultKind): boolean {
  return KINDS[kind].needsBroker === true || KINDS[kind].untilExpired === true;
}

/** Describes the faults of a run that destroyed data on a server's disk. */
function lossesOf({ trial: { injector, cluster, scenario } }: Run): string[] {
  const isFlushed = clusterFacts(scenario).topics.every(({ flushMessages }) => flushMessages === 1);
  const has = (nodes: readonly { readonly name: string }[], names: readonly string[]): boolean =>
    nodes.some(({ name }) => names.includes(name));
  return injector.scheduled.flatMap(({ fault, effects }) => {
    const isPowerLoss =
      fault.kind === "power-off" || (fault.kind === "crash-point" && fault.by === "power-off");
    if (!isPowerLoss && fault.kind !== "wipe-disk" && fault.kind !== "bit-rot") return [];
    const struck = effects.flatMap(({ targets, whyIdle }) => (whyIdle?.() ? [] : targets));
    const ofBroker =
      isPowerLoss && isFlushed ? "a broker with flush.messages=1 lost power" : BROKER_LOSS;
    const ofQuorum = `a server of the quorum lost ${isPowerLoss ? "power" : "stored data"}`;
    return [
      ...(has(cluster.brokers, struck) ? [ofBroker] : []),
      ...(has([...cluster.zooKeepers, ...cluster.controllers], struck) ? [ofQuorum] : []),
    ];
  });
}
