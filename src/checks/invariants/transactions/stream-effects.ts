/**
 * Determines whether each input record of a stream application took effect once, twice or not at
 * all, and why.
 */
import { formatTime } from "../../../sim/index.ts";
import { getOrCreate } from "../../../util/maps.ts";
import type {
  RecordEffect,
  StreamAccount,
  StreamEpisode,
  WrongWindow,
} from "../../stream-account.ts";
import type { Made, StreamTracker, TaskRun } from "./stream-tracker.ts";

/** Only the first entries are listed. */
const WRONG_LISTED = 20;
const EPISODES_LISTED = 20;

type Outcome = StreamEpisode["fate"];

/** A problem with a record. */
type Flawed = Exclude<Outcome, "again">;

/** A record that did not take effect exactly once. */
export interface Flaw {
  readonly fate: Flawed;
  readonly partition: number;
  readonly offset: number;
  readonly description: string;
  /** The last result produced from it, if any. */
  readonly result: string | null;
  /** The results that took effect. */
  readonly effects: readonly string[];
}

type Bounds = Pick<WrongWindow, "from" | "to">;

interface Window extends Pick<WrongWindow, "key" | "from" | "to"> {
  shows: number | null;
  right: number;
}

export class StreamEffects {
  readonly #tracker: StreamTracker;
  readonly #startDate: number;
  /** The final results that include each record, by partition and offset. */
  readonly #effects = new Map<number, Map<number, Made[]>>();
  readonly #windows = new Map<string, Window>();
  readonly #episodes = new Map<
    string,
    StreamEpisode & { from: number; to: number; records: number }
  >();
  readonly #records = { effective: 0, twice: 0, missed: 0, late: 0, again: 0 };
  #unchecked = 0;

  readonly flaws: Flaw[] = [];

  /**
   * `whole` is true if the results were read to the end. If not, missing records cannot be
   * identified. Reports count the bounds of windows from `startDate`.
   */
  constructor(tracker: StreamTracker, whole: boolean, startDate = 0) {
    this.#tracker = tracker;
    this.#startDate = startDate;
    for (const [name, { value }] of tracker.found)
      this.#follow(name, tracker.made.get(value) ?? null);
    for (const [partition, offsets] of tracker.input) {
      const done = [...(this.#effects.get(partition)?.keys() ?? [])];
      const last = done.reduce((most, offset) => Math.max(most, offset), -1);
      for (const [offset, hasKey] of offsets) {
        const needsResult = hasKey || this.#plain;
        const isDue = needsResult && whole && offset <= last;
        if (offset <= last) this.#take(partition, offset, isDue);
        if (!needsResult || this.#effects.get(partition)?.has(offset)) continue;
        if (this.#outcomeOf(partition, offset, [], isDue) === null) this.#unchecked++;
      }
    }
  }

  /** True if each record produces its own result. */
  get #plain(): boolean {
    return this.#tracker.facts.window === null;
  }

  #inTrialTime({ from, to }: Bounds): Bounds {
    return { from: from - this.#startDate, to: to - this.#startDate };
  }

  #follow(name: string, result: Made | null): void {
    if (result?.count != null) {
      const { key, window, number } = result.count;
      this.#windows.set(name, { key, ...this.#inTrialTime(window), shows: number, right: number });
    }
    for (let made = result; made !== null; made = made.before) {
      const of = getOrCreate(this.#effects, made.partition, () => new Map());
      const known = of.get(made.offset);
      if (known === undefined) of.set(made.offset, [made]);
      else known.unshift(made);
    }
  }

  #take(partition: number, offset: number, isDue: boolean): void {
    const effects = this.#effects.get(partition)?.get(offset) ?? [];
    const records = this.#records;
    if (effects.length > 0) records.effective++;
    const outcome = this.#outcomeOf(partition, offset, effects, isDue);
    if (outcome === null) {
      const description = this.#whyAgain(partition, offset, effects);
      if (description === null) return;
      records.again++;
      this.#note("again", partition, offset, description);
      return;
    }
    records[outcome]++;
    const last = this.#attempts(partition, offset).at(-1);
    const window = outcome === "late" ? undefined : this.#windowOf(effects[0] ?? last);
    if (window !== undefined) window.right += outcome === "missed" ? 1 : 1 - effects.length;
    const description = this.#why(outcome, partition, offset, effects);
    this.flaws.push({
      fate: outcome,
      partition,
      offset,
      description,
      result: last?.value ?? null,
      effects: effects.map(({ value }) => value),
    });
    this.#note(outcome, partition, offset, description);
  }

  /** Every result produced from the record. */
  #attempts(partition: number, offset: number): readonly Made[] {
    return this.#tracker.attempts.get(partition)?.get(offset) ?? [];
  }

  #outcomeOf(
    partition: number,
    offset: number,
    effects: readonly Made[],
    isDue: boolean,
  ): Flawed | null {
    if (effects.length > 0) return effects.length > 1 ? "twice" : null;
    if (this.#tracker.late.get(partition)?.has(offset)) return "late";
    const isDeleted = this.#attempts(partition, offset).some(({ value }) =>
      this.#tracker.deleted.has(value),
    );
    return isDue && !isDeleted ? "missed" : null;
  }

  /** A window may have lost its result entirely. */
  #windowOf(made: Made | undefined): Window | undefined {
    if (made?.count == null) return undefined;
    const { key, window } = made.count;
    const name = `${key}@${window.from}`;
    return getOrCreate(this.#windows, name, () => ({
      key,
      ...this.#inTrialTime(window),
      shows: null,
      right: 0,
    }));
  }

  #note(outcome: Outcome, partition: number, offset: number, description: string): void {
    const key = `${outcome} ${partition} ${description}`;
    const known = this.#episodes.get(key);
    if (known === undefined) {
      const { from: topic } = this.#tracker.facts;
      const range = { topic, partition, from: offset, to: offset, records: 1 };
      this.#episodes.set(key, { fate: outcome, ...range, description });
      return;
    }
    known.from = Math.min(known.from, offset);
    known.to = Math.max(known.to, offset);
    known.records++;
  }

  // --- explanations ------------------------------------------------------------------------------

  #why(outcome: Flawed, partition: number, offset: number, effects: readonly Made[]): string {
    if (outcome === "twice") return this.#whyTwice(effects);
    if (outcome === "missed") return this.#whyMissed(partition, offset);
    const late = this.#tracker.late.get(partition)?.get(offset);
    if (late === undefined) throw new Error(`no late record at offset ${offset}`);
    const { fact, run } = late;
    const end = formatTime(this.#inTrialTime(fact.window).to * 1000);
    return `they arrived after ${run.member} had closed their window, which ended at ${end}`;
  }

  #whyTwice(effects: readonly Made[]): string {
    const [one, other] = [...effects].sort((a, b) => a.run.began - b.run.began) as [Made, Made];
    const { run: first, at, offset } = one;
    const { run: second } = other;
    if (one === other)
      return `${first.member} processed them once, but their results were written twice`;
    if (first === second) return `${first.member} read them twice while it had the partition`;
    const state = this.#plain ? "" : ", and its store already included them";
    const again = `${second.member} started at the committed offset ${second.first}${state}`;
    if (at > second.began)
      return `${first.member} kept processing after it lost the partition; ${again}`;
    const { ended } = first;
    if (ended === null || ended.at > second.began) {
      return `${first.member} processed them before ${second.member} took over at ${formatTime(second.began)}; ${again}`;
    }
    if (first.committed > offset) {
      const did = this.#tracker.facts.exactlyOnce ? "asked to commit" : "committed";
      return `${first.member} had ${did} offset ${first.committed}, but ${again}`;
    }
    const when = formatTime(ended.at);
    return `${first.member} ${ended.why} at ${when}, after writing their results and before committing; ${again}`;
  }

  /** Returns null unless the record was processed more often than it took effect. */
  #whyAgain(partition: number, offset: number, effects: readonly Made[]): string | null {
    const attempts = this.#attempts(partition, offset);
    const [counted] = effects;
    const vain = attempts.findLast((one) => !effects.includes(one));
    if (counted === undefined || vain === undefined) return null;
    const { member, ended } = vain.run;
    if (attempts.indexOf(vain) > attempts.indexOf(counted)) {
      return `${member} processed them again, with no effect`;
    }
    const { exactlyOnce } = this.#tracker.facts;
    const { assigned, member: next } = counted.run;
    const end = exactlyOnce ? "committed them" : "written their results";
    const aborted = exactlyOnce ? ", so that its transaction was aborted" : "";
    let because = `${member} had not ${end}${aborted}`;
    if (assigned !== null && (ended === null || ended.at > assigned.at)) {
      const { generation, at } = assigned;
      because =
        `${next} got the partition at ${formatTime(at)}, in generation ${generation} of the group, ` +
        `before ${member} had ${end}${aborted}`;
    } else if (ended !== null) {
      because = `${member} ${ended.why} at ${formatTime(ended.at)}, before it had ${end}${aborted}`;
    }
    return `${because}; ${next} processed them again`;
  }

  #whyMissed(partition: number, offset: number): string {
    const { facts, found, made } = this.#tracker;
    const last = this.#attempts(partition, offset).at(-1);
    if (last === undefined) return "no member processed them: the committed offset was past them";
    const gone = `their results are not in ${facts.to}`;
    if (last.count === null) return gone;
    const name = `${last.count.key}@${last.count.window.from}`;
    const result = found.get(name);
    let next: Made | null = null;
    for (let one = made.get(result?.value ?? "") ?? null; one !== null; one = one.before) {
      if (one.at > last.at) next = one;
    }
    if (next === null) return gone;
    return this.#whyForgotten(last, next.run);
  }

  /** Explains why the next owner's store lacked an earlier count. */
  #whyForgotten({ run, at }: Made, next: TaskRun): string {
    const { changelog } = this.#tracker.facts;
    const when = formatTime(next.began);
    if (at > next.began) {
      return `${run.member} counted them when ${next.member} already had the partition`;
    }
    return (
      `${next.member} restored the store at ${when} from ${changelog}-${run.partition}, ` +
      `which lacked the counts of ${run.member}`
    );
  }

  // --- reports -----------------------------------------------------------------------------------

  account(): StreamAccount {
    const { from, to, window, exactlyOnce } = this.#tracker.facts;
    const { effective, ...records } = this.#records;
    const off = ({ shows, right }: WrongWindow) => Math.abs((shows ?? 0) - right);
    const wrong = [...this.#windows.values()].filter(({ shows, right }) => shows !== right);
    wrong.sort((a, b) => off(b) - off(a) || a.from - b.from || (a.key < b.key ? -1 : 1));
    const episodes = [...this.#episodes.values()].sort((a, b) => b.records - a.records);
    const deletedResults = [...this.#tracker.found.values()].filter((one) => one.isDeleted).length;
    return {
      ...{ from, to, window, exactlyOnce },
      results: this.#tracker.found.size,
      ...(this.#tracker.formerResults > 0 && { formerResults: this.#tracker.formerResults }),
      ...(deletedResults > 0 && { deletedResults }),
      ...(this.#unchecked > 0 && { unchecked: this.#unchecked }),
      records: effective,
      ...records,
      wrong: wrong.slice(0, WRONG_LISTED),
      wrongCount: wrong.length,
      episodes: episodes.slice(0, EPISODES_LISTED),
    };
  }

  /** Returns null for a record that is not in the input or was never processed. */
  effectOf(partition: number, offset: number): RecordEffect | null {
    const effects = this.#effects.get(partition)?.get(offset) ?? [];
    const attempts = this.#attempts(partition, offset);
    const attempt = effects[0] ?? attempts.at(-1);
    const late = this.#tracker.late.get(partition)?.get(offset);
    if (attempt === undefined && late === undefined) return null;
    const outcome = this.#outcomeOf(partition, offset, effects, true);
    const description =
      outcome === null
        ? this.#whyAgain(partition, offset, effects)
        : this.#why(outcome, partition, offset, effects);
    const { key, window } = attempt?.count ?? late?.fact ?? { key: null, window: null };
    const of = key === null || window === null ? null : { key, ...this.#inTrialTime(window) };
    return { times: effects.length, processed: attempts.length, window: of, description };
  }
}
