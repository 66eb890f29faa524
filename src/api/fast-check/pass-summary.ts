/** Summarizes what the runs of a property that passed have reached, and what they never did. */

import { formatSummary } from "../../analysis/summary/summary.ts";
import { type FaultKind, KINDS, MODEL_FAULT_KINDS } from "../../faults/plan.ts";
import { REACHED_EVENTS } from "../../trial/outcome/health/reach.ts";
import { hasDiffered } from "../../trial/variant/report.ts";
import { getOrCreate } from "../../util/maps.ts";
import { plural } from "../../util/numbers.ts";
import { describeBugs } from "./known-bugs.ts";
import { nameOfInput } from "./origins.ts";
import type { OwnScenario } from "./scenario/own-scenario.ts";
import { DAMAGE_LABELS } from "./statistics.ts";
import type { Run } from "./trial-runner.ts";
import { unmetBySetting } from "./unused-settings.ts";
import { PREREQUISITES } from "./watch-coordinators.ts";
import { LOSSES } from "./watch-losses.ts";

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
  readonly #changed: string[] = [];
  #hasBrokers = false;
  /** The runs in which the user's variant differed from Kafka, or null without a variant. */
  #differed: number | null = null;
  /** The fields of the property's scenario file that its runs left out. */
  #replaced = "";
  /** The events that some run could observe, apart from those that every run can. */
  readonly #events = new Set<string>();
  readonly #labels = new Tally();
  /** For each piece of input that a run had, whether it took effect in any. */
  readonly #effects = new Map<string, boolean>();
  readonly #losses = new Tally();
  readonly #discarded = new Tally();
  readonly #knownBugs = new Map<string, { runs: number; readonly file: string | null }>();

  add(run: Run, labels: readonly string[], own: OwnScenario | null): void {
    if (own?.replaced.length) this.#replaced = `${own.replaced.join(", ")} of ${own.name}`;
    for (const event of run.events.keys()) this.#events.add(event);
    const { scenario, variantReport } = run.result;
    this.#runs++;
    this.#hasBrokers ||= scenario.cluster.brokers > 0;
    this.#labels.count(labels);
    for (const [name, hasEffect] of effectsIn(run))
      if (!this.#effects.get(name)) this.#effects.set(name, hasEffect);
    this.#losses.count(run.losses);
    if (variantReport !== undefined)
      this.#differed = (this.#differed ?? 0) + Number(hasDiffered(variantReport));
  }

  /** Counts a run that passed in spite of an allowed bug. `save` is called for the first, and returns its file. */
  addKnownBug(name: string, save: () => string | null): void {
    getOrCreate(this.#knownBugs, name, () => ({ runs: 0, file: save() })).runs++;
  }

  /** `changed` is the path of an example that now has another fingerprint. */
  addExample(changed: string | null): void {
    if (changed !== null) this.#changed.push(changed);
    this.#examples++;
  }

  addDiscarded(reason: string): void {
    this.#discarded.count([reason]);
  }

  get isEmpty(): boolean {
    return this.#runs + this.#examples === 0;
  }

  format(): string {
    const stored = this.#examples > 0 ? `, and ${plural(this.#examples, "stored example")}` : "";
    const bugs = [...this.#knownBugs.keys()];
    const apart = bugs.length > 0 ? `, apart from ${describeBugs(bugs)}` : "";
    const headline = `no counterexample in ${plural(this.#runs, "run")}${stored}${apart}. A pass is not a proof.`;
    const changed = this.#changed.map((path) => `${path} passed with another fingerprint`);
    const rows = [...(this.#runs === 0 ? [] : this.#rows()), { label: "Examples", lines: changed }];
    return formatSummary({
      status: "passed",
      headline,
      rows: rows.filter(({ lines }) => lines.some(Boolean)),
    });
  }

  #rows(): { label: string; lines: string[] }[] {
    const events = [
      ...REACHED_EVENTS.filter((event) => this.#hasBrokers || OF_ENSEMBLE.includes(event)),
      ...[...this.#events].filter((event) => {
        const prerequisite = PREREQUISITES[event];
        return prerequisite === undefined || this.#labels.has(prerequisite);
      }),
    ];
    const missed = events.filter((event) => !this.#labels.has(event));
    const unused = MODEL_FAULT_KINDS.filter(
      (kind) =>
        !this.#effects.get(nameOfInput("fault kind", kind)) &&
        (this.#hasBrokers || !needsBrokers(kind)),
    );
    const ineffective = [...this.#effects].flatMap(([name, hasEffect]) => (hasEffect ? [] : name));
    const differed = `differed from Kafka in ${this.#differed} of ${plural(this.#runs, "run")}`;
    const bugs = [...this.#knownBugs].map(
      ([name, { runs, file }]) =>
        `${name} in ${plural(runs, "run")}${file === null ? "" : `: ${file}`}`,
    );
    return [
      { label: "Known bugs", lines: bugs },
      { label: "Runs with", lines: [this.#labels.format([...events, ...DAMAGE_LABELS])] },
      { label: "No run with", lines: [missed.join(", ")] },
      { label: "Disk damage", lines: [this.#lossLine()] },
      { label: "Never fired", lines: [unused.join(", ")] },
      { label: "No effect", lines: [ineffective.sort().join(", ")] },
      { label: "Left out", lines: [this.#replaced] },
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
    if (this.#losses.size === 0) return "no fault destroyed data on a disk";
    const found = LOSSES.flatMap((loss) => {
      const runs = this.#losses.get(loss);
      return runs === undefined ? [] : `${loss} in ${plural(runs, "run")}`;
    });
    const isMissing = this.#hasBrokers && !this.#losses.has(LOSSES[0]);
    return [
      ...(isMissing ? ["no broker restarted without a committed record"] : []),
      ...found,
    ].join("; ");
  }
}

function* effectsIn({
  generated,
  attempts,
  result,
}: Run): Iterable<[name: string, hasEffect: boolean]> {
  for (const { inputs, hasFired } of attempts) for (const name of inputs) yield [name, hasFired];
  for (const [name, value] of Object.entries(generated.settings))
    if (value !== undefined)
      yield [nameOfInput("setting", name), unmetBySetting(name, generated) === null];
  const applied = new Set(result.ownFaults?.map(({ name }) => name));
  for (const { name } of generated.ownFaults ?? [])
    yield [nameOfInput("custom fault", name), applied.has(name)];
}

function needsBrokers(kind: FaultKind): boolean {
  return KINDS[kind].needsBroker === true || KINDS[kind].untilExpired === true;
}
