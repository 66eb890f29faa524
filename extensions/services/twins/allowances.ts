/** The differences that need no witness: those that the scenario declares, and Kafka's own redeliveries. */
import type { Input } from "../../../src/workloads/input-script.ts";
import { type Difference, isRepeat, labelOf } from "../host/comparison/differences.ts";
import { COUNT, inputsIn, SHARED } from "../host/comparison/end-state.ts";
import { DEAD_LETTERS, RETRIES } from "../host/effects/baseline.ts";
import type { Item } from "../host/effects/items.ts";
import { bareTable } from "../host/neighbors/statements.ts";
import { Bookkeeping, type ComparedStates } from "./bookkeeping.ts";
import { exchangesIn, hadOnlyCrashes, itemsIn, keyOf, sentIn } from "./run-inputs.ts";
import { isStrict, type ServiceRun } from "./service-run.ts";
import type { Allowances } from "./witnesses.ts";

/** True if a row has every value with which its input arrived, so that it can be processed later. */
function isCopy(row: Item, input: Input, twin: ServiceRun): boolean {
  const [original] = itemsIn(twin)
    .filter((item) => item.at !== null && inputsIn(item, [input]).length > 0)
    .sort((a, b) => (a.at ?? 0) - (b.at ?? 0));
  return (original?.fields ?? [])
    .filter(([path]) => /^(value|body)\b/.test(path))
    .every(([, text]) => row.text.includes(text.toLowerCase()));
}

export class TrialAllowances implements Allowances {
  /** The inputs that are in a dead letter topic, or in another place that only faults fill. */
  readonly setAside: readonly Input[];
  readonly #trial: ServiceRun;
  /** Null with `compare.strict`. */
  readonly #bookkeeping: Bookkeeping | null;
  /** The places that a run without faults uses. */
  readonly #usual: ReadonlySet<string>;
  /** The topics that it writes once the load has started. A record at each startup is no repeated output. */
  readonly #outputs: ReadonlySet<string>;

  constructor(trial: ServiceRun, twin: ServiceRun) {
    this.#trial = trial;
    this.#usual = new Set(itemsIn(twin).map(({ place }) => place));
    const from = twin.result.phases[0]?.to ?? 0;
    const sends = twin.applications.steps.taken.filter(
      ({ kind, began }) => kind === "send" && began >= from,
    );
    this.#outputs = new Set(sends.map(({ place }) => `topic ${place}`));
    this.#bookkeeping = isStrict(trial) ? null : new Bookkeeping(trial, twin);
    const setAside = itemsIn(trial)
      .filter(({ kind, place }) => (kind === "record" || kind === "row") && !this.#usual.has(place))
      .flatMap((item) =>
        inputsIn(item, sentIn(trial)).filter((input) => this.#setsAside(item, input, twin)),
      );
    this.setAside = [...new Set(setAside)];
  }

  #setsAside(item: Item, input: Input, twin: ServiceRun): boolean {
    const { kind, place } = item;
    if (DEAD_LETTERS.test(place) || this.isIgnored(place)) return true;
    if (this.#bookkeeping === null || hadOnlyCrashes(this.#trial)) return false;
    if (kind === "record") return !this.#isRetryTopic(place);
    // An outbox is empty without faults, but it is no place for failed inputs.
    const isWritten = twin.applications.steps.taken.some(({ tables = [] }) =>
      tables.some((table) => bareTable(table) === bareTable(place)),
    );
    return !isWritten && isCopy(item, input, twin);
  }

  #isRetryTopic(place: string): boolean {
    return RETRIES.test(place) || this.#trial.applications.effects?.retryTopics.has(place) === true;
  }

  isBookkeeping(difference: Difference, compared: ComparedStates): boolean {
    return this.#bookkeeping?.includes(difference, compared) === true;
  }

  /** The name that users see, and write in `compare.ignore`. */
  label(name: string): string {
    return this.#trial.applications.effects?.mask(labelOf({ name })) ?? "";
  }

  isIgnored(name: string): boolean {
    const { ignore = [] } = this.#trial.result.scenario.compare || {};
    return ignore.some((ignored) => `${this.label(name)}.`.startsWith(`${ignored}.`));
  }

  isUsual(place: string): boolean {
    return this.#usual.has(place);
  }

  /** True for the copies of failed inputs, and for what an input that was set aside has left unfinished. */
  isDeferred({ place, owner }: Difference, all: readonly Difference[]): boolean {
    if (!this.#usual.has(place) && (DEAD_LETTERS.test(place) || this.#isRetryTopic(place)))
      return true;
    if (!this.setAside.some(({ ids }) => ids[0] === owner)) return false;
    return all.some(
      (count) =>
        count.owner === owner &&
        count.path === COUNT &&
        this.#usual.has(count.place) &&
        (count.expected.length === 0 || count.actual.length < count.expected.length),
    );
  }

  /** True if a record was committed in a transaction more often than its writer got the input. */
  isCommittedTwice(difference: Difference, all: readonly Difference[]): boolean {
    const { path, place, owner } = difference;
    if (path !== COUNT || !isRepeat(difference) || !this.#outputs.has(place)) return false;
    const writers = this.#trial.applications.activities.filter(({ kafka }) =>
      kafka.transactional.has(place.replace(/^topic /, "")),
    );
    if (writers.length === 0) return false;
    const sources = writers.flatMap(({ topicsRead }) =>
      topicsRead.map((topic) => `topic ${topic}`),
    );
    const isSameInput = (other: string | undefined): boolean => owner === SHARED || other === owner;
    const wasRepeated = all.some(
      (input) =>
        input.place !== place &&
        sources.includes(input.place) &&
        isSameInput(input.owner) &&
        isRepeat(input),
    );
    const exchanges = exchangesIn(this.#trial);
    const wasRetried = sentIn(this.#trial).some(
      (input) => isSameInput(input.ids[0]) && (exchanges.get(keyOf(input))?.attempts ?? 1) > 1,
    );
    return !wasRepeated && !wasRetried;
  }

  notAllowed(all: readonly Difference[]): Difference[] {
    return all.filter(
      (difference) =>
        !this.isIgnored(difference.name) &&
        !this.isDeferred(difference, all) &&
        (!isRepeat(difference) || this.isCommittedTwice(difference, all)),
    );
  }
}
