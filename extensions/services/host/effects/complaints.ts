/** Finds the errors that an application prints about its inputs in a run without faults. */
import type { ApplicationActivity } from "../application-activity.ts";
import { type Baseline, NEARLY_ALL, recordsIn } from "./baseline.ts";
import { type Item, idsIn } from "./items.ts";
import { FEWEST_EXAMPLES } from "./learn.ts";
import { LONGEST_QUOTE, type Printed } from "./printed.ts";
import type { Trail } from "./trails.ts";

const errorsOf = ({ output }: Baseline, { name }: ApplicationActivity): Printed[] =>
  output.filter(({ application, tone }) => application === name && tone === "error");

const quoted = (line: string | undefined): string | undefined =>
  line?.trim().slice(0, LONGEST_QUOTE);

const isNearlyAll = (count: number, total: number): boolean =>
  count >= Math.max(FEWEST_EXAMPLES, NEARLY_ALL * total);

export function complains(
  baseline: Baseline,
  application: ApplicationActivity,
  trails: readonly Trail[],
): boolean {
  const named = errorsOf(baseline, application).flatMap(({ text }) => idsIn(text));
  return trails.some(({ ids }) => named.some((id) => ids.has(id)));
}

/** Quotes an error if nearly all of these inputs are named in one. */
export function errorNamingEach(
  baseline: Baseline,
  application: ApplicationActivity,
  inputs: readonly Trail[],
): string | undefined {
  const own = errorsOf(baseline, application);
  const lineOf = new Map(own.flatMap(({ text }) => idsIn(text).map((id) => [id, text] as const)));
  const named = inputs.flatMap(({ ids }) =>
    [...ids].flatMap((id) => lineOf.get(id) ?? []).slice(0, 1),
  );
  // An application that does nothing but print is not excused by leaving the ID out.
  const lines = application.isSink && named.length === 0 ? own.map(({ text }) => text) : named;
  if (!isNearlyAll(lines.length, inputs.length)) return undefined;
  return named.length > 0
    ? quoted(lines.at(-1))
    : (errorPerRecord(baseline, application) ?? quoted(lines.at(-1)));
}

/** Quotes an error that begins with a topic's records and is about as frequent, whether or not it names them. */
export function errorPerRecord(
  baseline: Baseline,
  application: ApplicationActivity,
): string | undefined {
  const topics = application.topicsRead.map((topic) => recordsIn(baseline, topic));
  return errorPerInput(baseline, application, topics);
}

/** The same for the requests to a route. A handler that catches the error may still respond with success. */
export function errorPerRequest(
  baseline: Baseline,
  application: ApplicationActivity,
): string | undefined {
  if (application.ports.size === 0) return undefined;
  const requests = baseline.items.filter(({ kind }) => kind === "request");
  const routes = [...new Set(requests.map(({ place }) => place))].map((route) =>
    requests.filter(({ place }) => place === route),
  );
  return errorPerInput(baseline, application, routes);
}

export function lastError(
  baseline: Baseline,
  application: ApplicationActivity,
): string | undefined {
  return quoted(errorsOf(baseline, application).at(-1)?.text);
}

function errorPerInput(
  baseline: Baseline,
  application: ApplicationActivity,
  kinds: readonly (readonly Item[])[],
): string | undefined {
  const byWording = new Map<string, Printed[]>();
  for (const line of errorsOf(baseline, application)) {
    const wording = line.text.replace(/[\w-]*\d[\w-]*/g, "0");
    const lines = byWording.get(wording) ?? [];
    byWording.set(wording, lines);
    lines.push(line);
  }
  const common = kinds.filter(({ length }) => length >= FEWEST_EXAMPLES);
  // The first line of an error that has several is the one that explains it.
  const [first] =
    [...byWording.values()].find((lines) =>
      common.some(
        (inputs) =>
          isNearlyAll(lines.length, inputs.length) &&
          inputs.some(({ at }) => (at ?? 0) <= (lines[0]?.at ?? 0)),
      ),
    ) ?? [];
  return quoted(first?.text);
}
