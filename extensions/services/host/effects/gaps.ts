/** Says why something could not be followed. Each reason is checked against the run before it is given. */
import type { ApplicationActivity } from "../application-activity.ts";
import { type Baseline, recordsIn } from "./baseline.ts";
import { type Item, idsIn, isInResponse, isSerial } from "./items.ts";
import { FEWEST_EXAMPLES, MOST_REPEATS } from "./learn.ts";
import type { Trail } from "./trails.ts";

const PAGE = "docs/reference/your-project.md";

export const NO_EFFECTS = `no input could be followed to an effect (${PAGE})`;

/** The random IDs that only a few of these items have. Those in responses are left out. */
function uniqueIds(items: readonly Item[]): Set<string> {
  const counts = new Map<string, number>();
  for (const { ids } of items) {
    const own = [...ids].flatMap(([path, id]) => (isInResponse(path) || isSerial(id) ? [] : id));
    for (const id of new Set(own)) counts.set(id, (counts.get(id) ?? 0) + 1);
  }
  return new Set([...counts].flatMap(([id, count]) => (count <= MOST_REPEATS ? id : [])));
}

/** The requests and records that the scenario itself sends. */
function loadOf({ items, applications }: Baseline): Item[] {
  return items.filter(
    ({ kind, position }) =>
      kind === "request" ||
      (position !== undefined &&
        !applications.some(({ kafka }) => kafka.written.has(position.topic))),
  );
}

const countWith = (items: readonly Item[], ids: ReadonlySet<string>): number =>
  items.filter(({ text }) => idsIn(text).some((id) => ids.has(id))).length;

/** For a run in which nothing was learned, and no topic or consumer explains that. */
export function whyNothing(baseline: Baseline): string {
  const load = loadOf(baseline);
  const start = "no input could be followed to an effect";
  if (load.length < FEWEST_EXAMPLES)
    return `${start}: that takes at least ${FEWEST_EXAMPLES} requests or records, and the scenario sends ${load.length}`;
  return uniqueIds(load).size === 0
    ? `${start}, because the inputs have no unique ID. Give them a field with {{id}}, or write a check (${PAGE})`
    : `${start}: no record, row or call has the ID of each one. Write a check (${PAGE})`;
}

export function onlySome(input: string, place: string, trails: readonly Trail[]): string {
  const count = trails.filter((trail) => trail.at(place).length > 0).length;
  return `only some inputs at ${input} reach ${place} (${count} of ${trails.length}), even without faults. If all should, that is a bug. Otherwise send only inputs that should, to have that checked`;
}

/** Why no rule covers the records that an application writes. Null if `whyUnseen` explains it. */
export function whyUntraced(
  baseline: Baseline,
  { name, topicsRead }: ApplicationActivity,
  topic: string,
  byInput: ReadonlyMap<string, readonly Trail[]>,
): string | null {
  const place = `topic ${topic}`;
  for (const [input, trails] of byInput) {
    const count = trails.filter((trail) => trail.at(place).length > 0).length;
    if (count > 0 && count < trails.length && trails.length >= FEWEST_EXAMPLES)
      return onlySome(input, place, trails);
  }
  const subject = `the records that ${name} writes to ${topic}`;
  const [records, load] = [recordsIn(baseline, topic), loadOf(baseline)];
  if (load.length === 0) {
    if (uniqueIds(records).size === 0)
      return `${subject} have no unique ID, such as a UUID. Add one in ${name}, or write a check`;
    const isInput =
      topicsRead.every((one) => one === topic) &&
      Object.values(baseline.readers).flat().includes(topic);
    return isInput ? null : `${subject} could not be traced to an input or to an effect`;
  }
  const ids = uniqueIds(load);
  if (ids.size === 0)
    return `${subject} could not be traced to an input, because the inputs have no unique ID. Put {{id}} in a field that the records contain`;
  const count = countWith(records, ids);
  return count > 0
    ? `${count} of ${subject} have the ID of an input, but they could not be matched with accepted inputs one by one. Write a check for them`
    : `${subject} could not be traced to an input, because they have none of the inputs' IDs. If they copy another field of the input, put {{id}} there. Otherwise write a check`;
}

/** Why no rule covers what an application does with the records that it reads. */
export function whyUnseen(baseline: Baseline, reader: ApplicationActivity, topic: string): string {
  const { name, kafka, neighbors, instances, isSink } = reader;
  const records = recordsIn(baseline, topic);
  const start = `what ${name} does with the records of ${topic} is not checked`;
  if (records.length < FEWEST_EXAMPLES)
    return `${start}, because there are too few to learn from. Send at least ${FEWEST_EXAMPLES}, with producers or http.requests`;
  if (isSink && kafka.shares(topic))
    return `${start}, because it only prints them, and shares its group with another application. If they are replicas, list one with a count`;
  const ids = uniqueIds(records);
  const namedIn = (texts: readonly string[]): number =>
    countWith(records, new Set(texts.flatMap(idsIn).filter((id) => ids.has(id))));
  const printed = namedIn(
    baseline.output.flatMap((one) =>
      one.application === name && one.tone !== "error" ? one.text : [],
    ),
  );
  const stored = namedIn(
    baseline.keyWrites.flatMap(({ client, command }) =>
      instances.some((one) => one.name === client) ? command : [],
    ),
  );
  const outlets = [...new Set([...kafka.written, ...neighbors])].filter((one) => one !== topic);
  const reasons: string[] = [];
  if (stored > 0)
    reasons.push(
      `It sends the IDs of ${stored} of ${records.length} to Redis, which counts only if it stores each one there and writes nowhere else`,
    );
  else if (outlets.length > 0)
    reasons.push(`Nothing that it sends to ${outlets.join(" or ")} could be tied to each record`);
  if (ids.size === 0) reasons.push("The records have no random ID");
  const limit = isSink
    ? "not as a report of work on each one"
    : "output counts only for an application that writes no records and connects to nothing else";
  if (printed > 0)
    reasons.push(`It prints the IDs of ${printed} of ${records.length}, but ${limit}`);
  const extent = stored === 0 && outlets.length > 0 ? " record by record" : "";
  if (reasons.length > 0) return [start + extent, ...reasons].join(". ");
  return `nothing that ${name} does with each record of ${topic} could be seen. Output without the record's ID, memory, files and in-process stores such as H2, SQLite and RocksDB are not followed`;
}
