/** Describes outages: who could not work and for how long, and each cause next to its share of that time. */
import { covered } from "../../observe/spans.ts";
import { formatTime, type Micros } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { amongOthers, formatInability, kindOf } from "../failure/harms.ts";
import { effectOf, type OutageShare, outageShares } from "../failure/outage-shares.ts";
import { OUTAGES_LISTED } from "../outcome/outages.ts";
import type { Cause, ErrorCount, Outage } from "../outcome/outcome.ts";
import { faultsOf } from "../outcome/root-causes.ts";
import { briefly } from "../phrases.ts";
import { formatCause, listed, shortened } from "./format-outcome.ts";

/** The most further waits that are told for one cause. `--verbose` tells each outage separately. */
const LATER_WAITS = 2;

const lengthOf = ({ from, to }: Outage): Micros => to - from;

function longestOf(outages: readonly Outage[]): Outage {
  return outages.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
}

/** Returns the outages of each kind, starting with the kind that has the longest one. */
export function byKind(outages: readonly Outage[]): Outage[][] {
  const longestFirst = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  return [...groupBy(longestFirst, kindOf).values()];
}

/** For example `no writes for 2.5s (the longest of 3 outages)`. Empty if there was no outage. */
export function outagePhrase(outages: readonly Outage[]): string {
  return byKind(outages)
    .map(longestOf)
    .map(
      (longest) =>
        `no ${kindOf(longest)} for ${briefly(lengthOf(longest))}${amongOthers(outages, longest)}`,
    )
    .join(", ");
}

/**
 * Overlapping outages of several clients or partitions that have the same causes. The times are those of
 * the longest one, so that an outage has the same duration wherever it is shown.
 */
export interface OutageGroup extends Outage {
  readonly members: readonly Outage[];
}

/** Groups the outages, longest first. */
export function groupedOutages({
  outages,
}: {
  readonly outages: readonly Outage[];
}): OutageGroup[] {
  const groups: { key: string; members: Outage[] }[] = [];
  for (const outage of outages) {
    const key = `${outage.of} ${outage.causes.map(formatCause).join("; ")}`;
    const known = groups.findLast(
      (group) => group.key === key && group.members.some(({ to }) => to >= outage.from),
    );
    const isRepeated = known?.members.some(
      ({ client, partition }) => client === outage.client && partition === outage.partition,
    );
    if (known === undefined || isRepeated) groups.push({ key, members: [outage] });
    else known.members.push(outage);
  }
  return groups
    .map(({ members }) => ({ ...longestOf(members), members }))
    .sort((a, b) => lengthOf(b) - lengthOf(a));
}

/** For example `p1 could not write orders-0 for 2.6s (6.418s to 9.005s) after kill b1 at 6.400s: ...`. */
export function groupLines({ members }: OutageGroup): string[] {
  return [...outageLines(members), ...errorLines(members)];
}

/**
 * Takes outages of one kind. With several causes, each gets a line that starts with its share and its faults.
 * Only the largest `sentences` of those lines go on to say what the client waited for.
 */
export function outageLines(
  outages: readonly Outage[],
  shares: readonly OutageShare[] = outageShares(outages),
  isComplete = outages.length < OUTAGES_LISTED,
  sentences = Infinity,
): string[] {
  const { of, from, to } = longestOf(outages);
  const clients = listed(
    outages.map(({ client }) => client),
    "clients",
  );
  const inability = formatInability(
    of,
    listed(
      outages.map(({ partition }) => partition),
      "partitions",
    ),
  );
  const total = covered(outages);
  const longest = `${briefly(to - from)} (${formatTime(from)} to ${formatTime(to)})`;
  const inAll = `${isComplete ? "" : "at least "}${briefly(total)} in all`;
  const length =
    briefly(total) === briefly(to - from)
      ? `${outages.length > 1 ? "up to " : ""}${longest}`
      : `${inAll}, in ${outages.length} outages of up to ${longest}`;
  const head = `${clients} ${inability} for ${length}`;
  const [only, second] = shares;
  if (only === undefined) return [`${head}.`];
  if (second === undefined)
    return [`${head}${formatOrigins("after", only.phases)}: ${formatShare(only)}.`];
  const overlaps = briefly(shares.reduce((sum, { time }) => sum + time, 0)) !== briefly(total);
  const blamed = shares.filter(({ phases }) => formatOrigins("", phases) !== "");
  const minor = blamed.toSorted((a, b) => b.time - a.time).slice(sentences);
  const lines = shares.map((share) => {
    const origins = formatOrigins("due to", share.phases);
    const sentence = minor.includes(share) ? "" : `: ${formatShare(share)}`;
    return `${briefly(share.time)}${origins}${sentence}.`;
  });
  return [`${head}${overlaps ? ", with overlapping causes" : ""}:`, ...lines];
}

/** A later wait does not repeat the faulty nodes, unless they are others. */
function formatShare({ main, later }: OutageShare): string {
  const longest = later.toSorted((a, b) => b.time - a.time).slice(0, LATER_WAITS);
  const sentences = later
    .filter((wait) => longest.includes(wait))
    .map(({ time, main: wait }) => {
      const isSame = wait.root?.nodes.join() === main.root?.nodes.join();
      const reason = (isSame && effectOf(wait)) || wait.reason;
      const when = isSame && wait.root?.isOver ? ", after the fault" : "";
      return `For ${briefly(time)} of that${when}, ${formatCause({ ...wait, reason })}`;
    });
  return [formatCause(main), ...sentences].join(". ");
}

/** Lists the errors during the longest of some outages. */
export function errorLines(outages: readonly Outage[]): string[] {
  const { client, rejected = [], reported = [] } = longestOf(outages);
  const repeated = rejected.filter(({ count }) => count > 1);
  const errors = [
    ...(repeated.length === 0 ? [] : [`brokers rejected ${formatErrors(repeated, " request")}`]),
    ...(reported.length === 0 ? [] : [`${client} failed ${formatErrors(reported, "")}`]),
  ];
  const when = outages.length > 1 ? "In the longest outage" : "Meanwhile";
  return errors.length === 0 ? [] : [`${when}, ${errors.join(", and ")}.`];
}

/** For example ` after kill b1, b2 at 6.400s`. Empty if no fault or operation is blamed. */
function formatOrigins(link: string, causes: readonly Cause[]): string {
  const faults = groupBy(
    faultsOf(causes.map(({ root }) => root)),
    ({ kind, at }) => `${kind} ${at}`,
  );
  const events = [...faults.values()].map((together) => {
    const [{ kind, at }] = together;
    return { at, description: `${kind} ${together.map(({ target }) => target).join(", ")}` };
  });
  const all = [...events, ...causes.flatMap(({ operation }) => operation ?? [])].sort(
    (a, b) => a.at - b.at,
  );
  const origins = [...groupBy(all, ({ description }) => description)].map(([description, same]) => {
    const times = [...new Set(same.map(({ at }) => formatTime(at)))];
    return `${description} at ${times[0]}${times.length > 1 ? ` (${times.length} times)` : ""}`;
  });
  return origins.length === 0 ? "" : ` ${link} ${origins.join(" and ")}`;
}

/** Lists the first error, which often led to the others, and the two most frequent of the rest. */
function formatErrors(errors: readonly ErrorCount[], noun: string): string {
  const frequent = errors
    .slice(1)
    .sort((a, b) => b.count - a.count)
    .slice(0, 2);
  return errors
    .filter((one, i) => i === 0 || frequent.includes(one))
    .map(({ request, topic, error, count, message }, i) => {
      const quote = message === undefined || i > 0 ? "" : ` ("${shortened(message)}")`;
      const place = topic === undefined ? "" : ` for ${topic}`;
      return `${plural(count, `${request}${noun}`)}${place} with ${error}${quote}`;
    })
    .join(", ");
}
