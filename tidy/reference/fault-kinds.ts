/** docs/reference/fault-kinds.md, generated from the kinds of faults and the triggers. */
import type { DurationRule, Field, Kind } from "../../src/faults/kinds/kind.ts";
import { FAULT_KINDS, KINDS } from "../../src/faults/plan.ts";
import { TRIGGERS } from "../../src/faults/triggers/index.ts";
import type { Danger } from "../../src/faults/triggers/trigger.ts";
import { writeNumber } from "../../src/faults/written.ts";
import { formatDuration } from "../../src/sim/index.ts";
import * as md from "./markdown.ts";

const INTRODUCTION = `This page lists every kind of fault and every trigger. [Faults](faults.md) explains how to write a fault, how to choose its target, and how a
*nemesis* generates faults from the seed.`;

const COMMON_FIELDS = `A fault's kind is the key of its [target](faults.md#targets), as in \`kill: b1\`. Every kind also takes these fields.

| Field | Values | Default | Meaning |
|---|---|---|---|
| \`at\` | A duration | Required, or \`0s\` with \`when\` | The time from the start of the load until the fault starts, or starts to wait for its trigger. |
| \`for\` | A duration above zero | Depends on the kind | How long the fault lasts. |
| \`when\` | A [trigger](#triggers) or a [state](procedures.md) | | The event that starts the fault, or the state that it waits for. |
| \`after\` | A duration | \`0s\` | With \`when\`, the delay from the event to the fault. |
| \`repeat\` | An integer from 1 to 1,000,000 | \`1\` | With a trigger, the maximum number of times that the fault fires. |
| \`patience\` | A duration above zero | \`60s\` | How long the fault waits for the partitions to be [in sync](procedures.md) before the trial fails. |`;

const TRIGGER_TEXT = `A trigger is an event that a fault waits for, as in \`when: isr(orders-0) is 1\`. Replace the partition, node or number in a heading with your
own. A trigger is a change and not a state, so it occurs again each time its condition becomes true.`;

const NEMESIS_TEXT = `A [reactive nemesis](faults.md#the-nemesis) watches for the following events, and sometimes injects a fault right after one. You cannot
use these names in \`when\`. They appear in results, to say why a fault was injected.`;

/** Bounds of this size only keep the arithmetic exact. */
const UNBOUNDED = 1_000_000_000;

/** `examples` has one-line examples of each kind. */
export function faultKindsPage(examples: string): md.Page {
  const kinds = FAULT_KINDS.map((name) => KINDS[name]);
  const whens = [
    ...new Map(TRIGGERS.flatMap(({ when }) => (when ? [[when.form, when]] : []))).values(),
  ];
  const dangers = TRIGGERS.flatMap(({ danger }) => danger ?? []);
  const text = md.pageText("Fault kinds and triggers", [
    INTRODUCTION,
    "## Fields of every fault",
    COMMON_FIELDS,
    "## Kinds",
    FAULT_KINDS.map((name) => md.link(name)).join(", "),
    ...kinds.flatMap((kind) => entryOf(kind, examples)),
    "## Triggers",
    TRIGGER_TEXT,
    ...whens.flatMap(({ form, description }) => [`### ${md.code(form)}`, md.sentence(description)]),
    "## Triggers of the nemesis",
    NEMESIS_TEXT,
    ...dangers.flatMap(dangerEntry),
  ]);
  const described = [...kinds, ...kinds.flatMap(({ fields }) => fields), ...whens, ...dangers];
  const lacking = described.filter(({ description }) => description.trim() === "");
  return { text, undescribed: lacking.map((one) => JSON.stringify(one)) };
}

function entryOf(kind: Kind, examples: string): string[] {
  const lines = examples.match(new RegExp(`^- \\{ ${kind.kind}: .*\\}`, "gm")) ?? [];
  const notes = [
    kind.untilExpired ? "" : durationText(kind.duration),
    kind.needsBroker ? "It acts only on brokers." : "",
    kind.needsNaming ? "A nemesis or a property uses it only if you name it in `kinds`." : "",
    kind.losesData ? "It can destroy data on a disk." : "",
    kind.usual ? "A nemesis uses it by default." : "",
  ];
  return [
    `### ${md.code(kind.kind)}`,
    [md.sentence(kind.description), ...notes].filter(Boolean).join(" "),
    md.fenced("yaml", lines.join("\n")),
    md.table(["Field", "Values", "Default", "Meaning"], kind.fields.map(rowOf)),
  ];
}

function durationText(duration: DurationRule): string {
  switch (duration.rule) {
    case "until-heal":
      return `Without \`for\`, the fault lasts until the cluster is healed.${duration.mayBePermanent ? " With `for: ever`, the node [never returns](faults.md#failures-that-are-for-good)." : ""}`;
    case "required":
      return `\`for\` is required, because ${duration.why}.`;
    case "default":
      return `\`for\` is ${md.code(formatDuration(duration.duration))} by default.`;
    case "instant":
      return "The fault is instant, so it takes no `for`.";
  }
}

function rowOf(field: Field): string[] {
  const { written, fallback, description } = field;
  const value = typeof fallback === "number" ? writeNumber(field, fallback) : fallback;
  const byDefault = value === undefined ? "Required" : value === null ? "" : md.code(value);
  return [md.code(written), valuesOf(field), byDefault, md.sentence(withWords(field, description))];
}

/** Marks a field's allowed values as code where a clause of its description starts with one. */
function withWords({ words = [] }: Field, description: string): string {
  return description.replace(/(?<=^|; )[a-z]+/g, (word) =>
    words.includes(word) ? md.code(word) : word,
  );
}

function valuesOf(field: Field): string {
  const { type, least = 0, most = UNBOUNDED, words = [] } = field;
  if (type === "word") return md.sentence(md.series(words.map(md.code), "or")).slice(0, -1);
  if (type === "target") return "A [target](faults.md#targets)";
  if (type === "text") return "A string";
  if (type === "shift") return "A duration with a sign, such as `-200ms`";
  if (type === "duration") return least > 0 ? "A duration above zero" : "A duration";
  if (type === "rate") return `From ${writeNumber(field, least)} to ${writeNumber(field, most)}`;
  return `An integer from ${md.grouped(least)} to ${md.grouped(most)}`;
}

function dangerEntry(danger: Danger<unknown>): string[] {
  const description = md.withoutCitations(danger.description);
  const [event = "", action = ""] = description.split(/: (?=[^:]*$)/);
  const kinds = [...new Set([...danger.kinds, ...(danger.needs ?? [])])];
  const conditions = [
    danger.eager ? "`reactive: eager`" : "",
    danger.only === undefined ? "" : { kraft: "KRaft", zookeeper: "ZooKeeper" }[danger.only],
    danger.transactions ? "a workload with transactions" : "",
    danger.applications ? "applications that the nemesis may target" : "",
  ];
  return [
    `### ${md.code(danger.name)}`,
    `${md.sentence(event)} ${action === "" ? "" : `The nemesis may then ${action}.`}`.trim(),
    md.bullets([
      md.labeled("Faults", kinds.map((kind) => md.link(kind)).join(", ")),
      md.labeled("Longest delay", md.code(formatDuration(danger.within))),
      md.labeled("Requires", md.series(conditions.filter(Boolean), "and")),
    ]),
  ];
}
