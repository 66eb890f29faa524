/** Judges a run without faults: whether a pass would mean anything, and what it would leave out. */
import type { EffectRules, Flow } from "../../../../src/scenario/applications/effects-schema.ts";
import type { ApplicationActivity } from "../application-activity.ts";
import { type Baseline, DEAD_LETTERS, reactionsOf, recordsIn, STATE } from "./baseline.ts";
import { learnBranches } from "./branches.ts";
import {
  complains,
  errorNamingEach,
  errorPerRecord,
  errorPerRequest,
  lastError,
} from "./complaints.ts";
import { onlySome, whyNothing, whyUnseen, whyUntraced } from "./gaps.ts";
import type { Item } from "./items.ts";
import { FEWEST_EXAMPLES, learnFlows } from "./learn.ts";
import { distinctCount, Trail, trailsOf } from "./trails.ts";

export interface Lesson {
  readonly rules: EffectRules;
  /** Why the rules cannot support a pass. */
  readonly problems: readonly string[];
  /** True if the only problem is that no input could be followed by its ID. Other evidence may do instead. */
  readonly lacksOnlyIds?: boolean;
  readonly notCovered: readonly string[];
  /** A sentence for each application that prints an error, and neither writes nor reads a record. */
  readonly failedClients: readonly string[];
}

/** A rarer effect is a sample or an alert, and not the application's work. */
const COMMON = 0.25;

const NO_RECORDS = "neither writes nor reads a record, even without faults";

const placesOf = ({ input, causes }: Flow): string[] => [input, ...Object.keys(causes)];

export function lessonOf(baseline: Baseline): Lesson {
  return new Review(baseline).lesson();
}

class Review {
  readonly #baseline: Baseline;
  readonly #rules: EffectRules;
  readonly #trails: readonly Trail[];
  readonly #byInput = new Map<string, Trail[]>();
  readonly #problems = new Set<string>();
  readonly #notCovered = new Set<string>();

  constructor(baseline: Baseline) {
    const { items, readers, isComplete } = baseline;
    const { flows, ...fields } = learnFlows(items, isComplete);
    this.#baseline = baseline;
    this.#trails = trailsOf(items, fields).filter(
      (one) => one.input !== undefined && isComplete(one),
    );
    this.#rules = {
      ...fields,
      flows: [...flows, ...learnBranches(baseline, { ...fields, flows }, this.#trails)],
      readers,
    };
    for (const trail of this.#trails) {
      const { place } = trail.input as Item;
      this.#byInput.set(place, [...(this.#byInput.get(place) ?? []), trail]);
    }
  }

  lesson(): Lesson {
    const { applications } = this.#baseline;
    const [rules, problems, notCovered] = [this.#rules, this.#problems, this.#notCovered];
    for (const application of applications) this.#review(application);
    const causes = rules.flows.flatMap((flow) => Object.keys(flow.causes));
    for (const place of causes.filter((one) => DEAD_LETTERS.test(one)))
      problems.add(`each input ends in ${place}, even without faults`);
    const gaps = applications.flatMap((one) => this.#gapsInKafka(one));
    // A pass that follows requests only to their rows would say nothing about the records.
    const hasRecords = rules.flows.flatMap(placesOf).some((place) => place.startsWith("topic "));
    const isEmpty = causes.length > 0 ? !hasRecords && gaps.length > 0 : problems.size === 0;
    for (const gap of gaps) if (gap !== null) notCovered.add(gap);
    const unused = applications.filter(({ isUnusedClient }) => isUnusedClient);
    const failedClients = unused.flatMap((one) => {
      const error = lastError(this.#baseline, one);
      return error === undefined ? [] : `${one.name} ${NO_RECORDS}, and printed: ${error}`;
    });
    const found = { rules, failedClients };
    if (!isEmpty) {
      for (const { name } of unused)
        notCovered.add(`the Kafka client of ${name}, which ${NO_RECORDS}`);
      return { ...found, problems: [...problems], notCovered: [...notCovered] };
    }
    // A gap in the records is the likelier cause, so it comes first.
    const all = [...new Set([...problems, ...gaps.flatMap((gap) => gap ?? []), ...notCovered])];
    if (all.length === 0)
      all.push(...applications.flatMap(({ exit }) => exit ?? []), whyNothing(this.#baseline));
    const readers = applications.filter(({ topicsRead }) => topicsRead.length > 0);
    const isWorking = readers.every(({ name }) => name in rules.readers) && unused.length === 0;
    return {
      ...found,
      problems: all,
      notCovered: [],
      lacksOnlyIds: problems.size === 0 && isWorking,
    };
  }

  /** Notes an application's errors, and the topics for which its work is not checked. */
  #review(application: ApplicationActivity): void {
    const baseline = this.#baseline;
    const { name } = application;
    const topics = baseline.readers[name] ?? [];
    const unchecked = topics.filter((topic) => !this.#isChecked(application, topic));
    const works = unchecked.length < topics.length;
    const named = [...this.#byInput.values(), ...untraced(baseline)]
      .map((inputs) => errorNamingEach(baseline, application, inputs))
      .find((quote) => quote !== undefined);
    const ofRecords = errorPerRecord(baseline, application);
    const error = named ?? ofRecords ?? errorPerRequest(baseline, application);
    if (error !== undefined) {
      const sentence = `prints an error for each input, even without faults: ${error}`;
      const isUseful = ofRecords === undefined ? application.kafka.written.size > 0 : works;
      if (named !== undefined || !isUseful) {
        this.#problems.add(`${name} ${sentence}`);
        return;
      }
      this.#notCovered.add(`whatever fails in ${name}, which ${sentence}`);
    }
    for (const topic of unchecked) {
      const isMinor = STATE.test(topic) || recordsIn(baseline, topic).length < FEWEST_EXAMPLES;
      if (!(works && isMinor) && !this.#noteSkips(application, topic, works))
        this.#notCovered.add(whyUnseen(baseline, application, topic));
    }
  }

  /** True if a rule requires something that this reader does after it gets a record of the topic. */
  #isChecked(reader: ApplicationActivity, topic: string): boolean {
    const place = `topic ${topic}`;
    const reactions = new Set(
      this.#trails.flatMap((trail) => reactionsOf(this.#baseline, reader, topic, trail)),
    );
    // The rule for an input that fans out is met by any one of its records.
    const isFanOut = place in (this.#rules.fanOut ?? {});
    return this.#rules.flows.some(
      (flow) =>
        (isFanOut ? flow.input === place : placesOf(flow).includes(place)) &&
        Object.keys(flow.causes).some((one) => reactions.has(one)),
    );
  }

  /** Returns true if the reader acts on many records of the topic, while it does nothing for others. */
  #noteSkips(reader: ApplicationActivity, topic: string, worksElsewhere: boolean): boolean {
    const baseline = this.#baseline;
    let skips = false;
    for (const [input, trails] of this.#byInput) {
      const isRead = trails.every((trail) => trail.at(`topic ${topic}`).length > 0);
      if (!isRead || trails.length < FEWEST_EXAMPLES) continue;
      const acted = trails
        .map((trail) => reactionsOf(baseline, reader, topic, trail).filter((one) => one !== input))
        .filter((places) => places.length > 0);
      if (acted.length === trails.length || acted.length < COMMON * trails.length) continue;
      const place = acted[0]?.find((one) => acted.every((places) => places.includes(one)));
      if (place === undefined) continue;
      skips = true;
      // An input that it complains about may have been refused on purpose.
      if (baseline.isUniform && !worksElsewhere && !complains(baseline, reader, trails))
        demand(this.#rules.flows, input, place, trails);
      else this.#notCovered.add(onlySome(input, place, trails));
    }
    return skips;
  }

  /**
   * Has an entry for each topic whose records belong to no flow, and for each that the application
   * falls behind in. An entry is null if the topic's readers have the explanation.
   */
  #gapsInKafka(application: ApplicationActivity): (string | null)[] {
    const baseline = this.#baseline;
    const { name, kafka, topicsRead, exit } = application;
    const places = this.#rules.flows.flatMap(placesOf);
    const counts = (topic: string): boolean => recordsIn(baseline, topic).length >= FEWEST_EXAMPLES;
    return [
      ...[...kafka.written]
        .filter(
          (topic) => counts(topic) && !places.includes(`topic ${topic}`) && !STATE.test(topic),
        )
        .map((topic) => whyUntraced(baseline, application, topic, this.#byInput)),
      ...topicsRead
        .filter((topic) => counts(topic) && !baseline.readers[name]?.includes(topic))
        .map(
          (topic) =>
            `${name} does not reach the end of ${topic} even without faults${exit === null ? "" : `: ${exit}`}`,
        ),
    ];
  }
}

/** Makes the inputs that lack this effect a violation. */
function demand(flows: Flow[], input: string, place: string, trails: readonly Trail[]): void {
  const counts = trails.map((trail) => distinctCount(trail.at(place))).filter((count) => count > 0);
  const usual = place.startsWith("topic ") ? Math.min(...counts) : 1;
  const flow = flows.find((one) => one.input === input && one.when === undefined);
  if (flow === undefined) flows.push({ input, causes: { [place]: usual }, atMost: {} });
  else flow.causes[place] = usual;
}

/** The records of each topic that is read, as trails of their own. They have no others if every one fails. */
function untraced(baseline: Baseline): Trail[][] {
  return [...new Set(Object.values(baseline.readers).flat())].map((topic) =>
    recordsIn(baseline, topic).map((record) => Trail.of(record)),
  );
}
