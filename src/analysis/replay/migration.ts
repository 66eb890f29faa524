/**
 * Turns the JSON of a failure file from any release into today's form, before the schema reads it. Whatever is
 * malformed passes through unchanged, so that the schema can report it.
 */
import { type Fields, isFields } from "../../scenario/fields.ts";
import type { Override } from "../../scenario/overrides.ts";
import { REMOVED_FIELDS } from "../../scenario/schema/removed-fields.ts";
import { withRenamedFields } from "./former-fields.ts";
import { currentName } from "./renamed.ts";

/** These said which switches a replay had to turn on. */
const MARKERS = [
  "fuzzySnapshots",
  "clientStalls",
  "restartsAsKafka",
  "timingAsKafka",
  "movesAsPlans",
  "lateLoad",
  "sameStart",
];

export function migrateFailureFile(stored: Fields): Fields {
  const { scenario } = stored;
  // Every trial of today's model records its phase.
  const isOfEarlierModel = isFields(scenario) && scenario["phase"] === undefined;
  const file = changed(without(stored, MARKERS), {
    scenario: ofFields(migrateScenario),
    overrides: withoutSwitchesBy("key"),
    drawn: withoutSwitchesBy("path"),
    violations: ofEach(withRenamedFields),
    // Files of the first release name no waiver.
    outside: ofEach(
      ofFields((one) => changed({ waiver: "", ...withRenamedFields(one) }, { waiver: renamed })),
    ),
    expected: ofFields((expected) => changed(expected, { outside: ofEach(renamed) })),
  });
  if (!isOfEarlierModel) return file;
  const otherBoot = { awaitedFetches: stored["timingAsKafka"] === true };
  return changed(
    { ...file, isOfEarlierModel },
    { plan: ofFields((plan) => ({ ...plan, otherBoot })), property: ofFields(withFailedCheck) },
  );
}

/** Early files name the check that `assertChecksHeld` reported only in this sentence. */
function withFailedCheck(property: Fields): Fields {
  const check = /^The predicate threw: (\S+) failed at \d\S*: /.exec(
    String(property["message"]),
  )?.[1];
  return check === undefined ? property : { check, ...property };
}

/** For the overrides that a journal or a failure file has recorded. */
export function withoutSwitches(overrides: readonly Override[]): Override[] {
  return withoutSwitchesBy("key")(overrides) as Override[];
}

function migrateScenario(stored: Fields): Fields {
  const { apps, checks, clients } = stored;
  const runsPrograms = [apps ?? [], checks ?? [], clients ?? []].flat().length > 0;
  // The values that a file lacks are those that its release had no choice about.
  const scenario = {
    phase: 0,
    ...(runsPrograms && { hostView: "real" }),
    ...withRenamedFields(stored),
  };
  return changed(withoutSwitchesAt("", scenario), {
    cluster: ofFields((cluster) => withoutSwitchesAt("cluster.", cluster)),
    apps: ofEach(ofFields((app) => ({ ready: "0s", maxRestart: app["restart"], ...app }))),
    services: ofEach(ofFields((service) => ({ engine: "embedded", ...service }))),
  });
}

type Change = (value: unknown) => unknown;

/** Applies each change to the field of its name, if there is one. */
function changed(fields: Fields, changes: { readonly [name: string]: Change }): Fields {
  const entries = Object.entries(changes).filter(([name]) => name in fields);
  return {
    ...fields,
    ...Object.fromEntries(entries.map(([name, change]) => [name, change(fields[name])])),
  };
}

function ofFields(change: (fields: Fields) => Fields): Change {
  return (value) => (isFields(value) ? change(value) : value);
}

function ofEach(change: Change): Change {
  return (value) => (Array.isArray(value) ? value.map((item) => change(item)) : value);
}

function renamed(name: unknown): unknown {
  return typeof name === "string" ? currentName(name) : name;
}

function without(fields: Fields, names: readonly string[]): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name)));
}

function withoutSwitchesAt(prefix: string, fields: Fields): Fields {
  return without(
    fields,
    Object.keys(fields).filter((name) => REMOVED_FIELDS.includes(prefix + name)),
  );
}

/** Drops the entries of a list whose field `name` has the path of a switch. */
function withoutSwitchesBy(name: string): Change {
  return (list) =>
    Array.isArray(list) ? list.filter((one) => !REMOVED_FIELDS.includes(one?.[name])) : list;
}
