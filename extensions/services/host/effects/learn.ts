/** Learns from a run without faults what each input causes. A rule needs every input of its kind to agree. */
import type { EffectRules, Flow } from "../../../../src/scenario/applications/effects-schema.ts";
import { NEARLY_ALL } from "./baseline.ts";
import { type Item, idsIn, isSerial } from "./items.ts";
import { accumulates } from "./key-writes.ts";
import { distinctCount, type Trail, trailsOf } from "./trails.ts";

/** Fewer examples could agree by chance. */
export const FEWEST_EXAMPLES = 5;
/** A value that occurs more often in one field is a customer or a product, and not the input itself. */
export const MOST_REPEATS = 4;

interface Field {
  readonly kind: Item["kind"];
  readonly place: string;
  readonly path: string;
  /** How often each ID occurs. */
  readonly ids: Map<string, number>;
}

function fieldsOf(items: readonly Item[]): Field[] {
  const fields = new Map<string, Field>();
  for (const { kind, place, ids } of items) {
    for (const [path, id] of ids) {
      const key = `${place}\n${path}`;
      const field = fields.get(key) ?? { kind, place, path, ids: new Map<string, number>() };
      fields.set(key, field);
      field.ids.set(id, (field.ids.get(id) ?? 0) + 1);
    }
  }
  return [...fields.values()].filter(({ ids }) => ids.size >= FEWEST_EXAMPLES);
}

const isUnique = ({ ids }: Field): boolean => [...ids.values()].every((n) => n <= MOST_REPEATS);

/** Each input that fans out has the same number of effects. Customers and products are named unevenly. */
function fansOut(field: Field): boolean {
  const counts = [...field.ids.values()].sort((a, b) => a - b);
  const usual = counts.filter((count) => count === counts[counts.length >> 1]);
  const isEven = usual.length >= NEARLY_ALL * counts.length;
  return field.kind !== "request" && isEven && !isUnique(field) && !hasSerials(field);
}

function byPlace(fields: readonly Field[]): EffectRules["ids"] {
  const paths: { [place: string]: string[] } = {};
  for (const { place, path } of fields) paths[place] = [...(paths[place] ?? []), path];
  return paths;
}

const areLinked = (a: Field, b: Field): boolean =>
  a.place !== b.place && [...a.ids.keys()].filter((id) => b.ids.has(id)).length >= FEWEST_EXAMPLES;

const hasSerials = ({ ids }: Field): boolean => [...ids.keys()].some(isSerial);

/** Finds the fields that share IDs with another place. */
function connectingFields(items: readonly Item[]): Pick<EffectRules, "ids" | "fanOut"> {
  const all = fieldsOf(items);
  const fields = all.filter(isUnique);
  // A row may have been there from the start, such as a product that the inputs name in turn.
  const causes = (one: Field, many: Field): boolean => one.kind !== "row" && areLinked(one, many);
  const fanOut = all.filter((many) => fansOut(many) && fields.some((one) => causes(one, many)));
  const output = items
    .flatMap(({ kind, text }) => (kind === "output" || kind === "key" ? text : []))
    .join("\n");
  const printed = new Set(idsIn(output));
  const isPrinted = ({ ids }: Field): boolean =>
    [...ids.keys()].filter((id) => printed.has(id)).length >= FEWEST_EXAMPLES;
  const random = fields.filter(
    (one) =>
      !hasSerials(one) &&
      (fields.some((other) => areLinked(one, other)) ||
        isPrinted(one) ||
        fanOut.some((many) => causes(one, many))),
  );
  // Two counters can agree by coincidence, so they only connect places that nothing else does.
  const isLoose = ({ place }: Field): boolean => !random.some((one) => one.place === place);
  const serial = fields.filter(
    (one) =>
      hasSerials(one) &&
      fields.some((other) => areLinked(one, other) && (isLoose(one) || isLoose(other))),
  );
  const ids = byPlace([...random, ...serial]);
  return fanOut.length === 0 ? { ids } : { ids, fanOut: byPlace(fanOut) };
}

/** Rows and calls must not be repeated. PUT and DELETE are idempotent by definition. */
const isCounted = ({ kind, place }: Item): boolean =>
  kind === "row" || accumulates(place) || (kind === "call" && !/^(PUT|DELETE) /.test(place));

function flowOf(input: string, trails: readonly Trail[]): Flow {
  const flow: Flow = { input, causes: {}, atMost: {} };
  const samples = new Map(
    trails.flatMap(({ all }) => all.map((item) => [item.place, item] as const)),
  );
  for (const [place, sample] of samples) {
    if (sample.kind === "request") continue;
    const counts = trails.map((trail) => distinctCount(trail.at(place)));
    const fewest = Math.min(...counts);
    if (fewest > 0 && place !== input) flow.causes[place] = sample.kind === "record" ? fewest : 1;
    // If the count varies without faults, a higher one proves nothing.
    const present = new Set(counts.filter((count) => count > 0));
    if (isCounted(sample) && present.size === 1) flow.atMost[place] = Math.max(...counts);
  }
  return flow;
}

/** `isComplete` tells whether a trail's effects had time and opportunity to happen. */
export function learnFlows(
  items: readonly Item[],
  isComplete: (trail: Trail) => boolean,
): Omit<EffectRules, "readers"> {
  const fields = connectingFields(items);
  const byInput = new Map<string, Trail[]>();
  const seeded: { [place: string]: number } = {};
  for (const trail of trailsOf(items, fields)) {
    const { input, lonelyTable } = trail;
    if (lonelyTable !== undefined) seeded[lonelyTable] = (seeded[lonelyTable] ?? 0) + 1;
    if (input === undefined || !isComplete(trail)) continue;
    if (input.kind === "request" && (input.status ?? 500) >= 400) continue;
    byInput.set(input.place, [...(byInput.get(input.place) ?? []), trail]);
  }
  const flows = [...byInput]
    .filter(([, trails]) => trails.length >= FEWEST_EXAMPLES)
    .map(([input, trails]) => flowOf(input, trails))
    .filter(({ causes, atMost }) => Object.keys({ ...causes, ...atMost }).length > 0);
  return { ...fields, ...(Object.keys(seeded).length > 0 && { seeded }), flows };
}
