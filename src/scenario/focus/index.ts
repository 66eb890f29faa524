/**
 * Expands a scenario's `focus` into a small trial that puts one subsystem through a few situations from
 * the library.
 *
 * All randomness comes from streams named `configure/focus...`, so a scenario that draws `none` has
 * the same trials as one without the field.
 */

import { concernedBy, controlPlaneOf, type Users } from "../../model/variants/registry.ts";
import type { RandomStream, RandomStreams } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import { findRelease, newestWith } from "../cluster/kafka-release.ts";
import { MODES, type Mode } from "../cluster/mode.ts";
import type { Fields } from "../fields.ts";
import { type Override, settled } from "../overrides.ts";
import { type Drawn, drawValues, isPick } from "../random/draw.ts";
import { fitsReal, isFitReal } from "../real/fit.ts";
import { ScenarioError } from "../scenario-error.ts";
import type { ScenarioFile } from "../scenario-file.ts";
import { CLUSTER } from "./cluster.ts";
import { type Deal, Dealer, dealFocus } from "./dealing.ts";
import { DENSE } from "./dense.ts";
import { Draft, type Focus, type Setting } from "./draft.ts";
import { GROUPS } from "./groups.ts";
import { LOG } from "./log.ts";
import { FOCUS_NAMES, type FocusName } from "./names.ts";
import { PRODUCER } from "./producer.ts";
import { QUORUM } from "./quorum.ts";
import { forRealKafka } from "./real.ts";
import { REPLICATION } from "./replication.ts";
import { REQUESTS } from "./requests.ts";
import type { Rounds } from "./rounds.ts";
import { TRANSACTIONS } from "./transactions.ts";
import { ZOOKEEPER } from "./zookeeper.ts";

const FOCUSES: { readonly [Name in Exclude<FocusName, "none">]: Focus } = {
  cluster: CLUSTER,
  replication: REPLICATION,
  log: LOG,
  quorum: QUORUM,
  zookeeper: ZOOKEEPER,
  groups: GROUPS,
  transactions: TRANSACTIONS,
  producer: PRODUCER,
  requests: REQUESTS,
  dense: DENSE,
};

const FOCUS_OF_USERS: { readonly [Kind in Users]: FocusName } = {
  group: "groups",
  "consumer protocol": "groups",
  transactions: "transactions",
  streams: "transactions",
  "follower reads": "groups",
};

const RELEASES: { readonly [Plane in Mode]: readonly string[] } = {
  zookeeper: ["3.9", "3.9", "3.9", "3.6", "2.8"],
  kraft: ["3.9", "3.9", "4.0", "4.1", "4.2", "4.4", "4.4"],
};

/** The fields of a file that also apply to its focused trials. */
const KEPT = ["name", "description", "focus", "extras", "fit", "expect"];
const COMMON = { timeouts: "fast", converge: "1m", checkRecovery: true };

export interface Focused {
  readonly value: Fields;
  readonly overrides: readonly Override[];
  /** Present if the trial is focused. `withRounds` completes it. */
  readonly rounds?: Rounds;
  /** True if the file also describes a trial, which can take the place of the focused one. */
  readonly isOptional?: boolean;
}

interface Draw {
  readonly streams: RandomStreams;
  readonly drawn: Drawn[];
}

/**
 * Returns the file's fields with its `focus` expanded, and the overrides without that key. Throws
 * ScenarioError for an unknown focus, or one that cannot run as requested.
 */
export function withFocus(
  file: ScenarioFile,
  overrides: readonly Override[],
  variant: string | null,
  draw: Draw,
): Focused {
  const { focus: written, ...own } = file.value;
  if (written === undefined) return { value: own, overrides };
  const refuse = (field: string, message: string): never => {
    throw new ScenarioError(file.file, file.lineOf([field]), field, message);
  };
  const choices = isPick(written) ? written.pick : [written];
  const ignored = Object.keys(own).find((field) => !KEPT.includes(field));
  if (ignored !== undefined && !choices.includes("none")) {
    refuse(ignored, "has no effect, because focus generates the whole trial: change it with --set");
  }
  const given = overrides.findLast(({ key }) => key === "focus")?.value;
  const others = overrides.filter(({ key }) => key !== "focus");
  const isOptional = given === undefined && choices.includes("none");
  const isSpecific = (one: Override): boolean =>
    isFitReal(one) ? !("fit" in own) : !fitsAnyTrial(one);
  const specific = isOptional ? others.find(isSpecific) : undefined;
  if (specific !== undefined) {
    const value = `all situations. ${specific.key} applies to the trial that the file describes.`;
    draw.drawn.push({ path: "inapplicable", value });
    return { value: own, overrides: others };
  }
  const candidates = (given === undefined ? choices : [given]).map(
    (choice) =>
      FOCUS_NAMES.find((name) => name === choice) ??
      refuse("focus", `no focus "${choice}".${suggestion(String(choice), FOCUS_NAMES)}`),
  );
  const release = findRelease(others.findLast(({ key }) => key === "kafka")?.value ?? "");
  const modes = possibleModes(others, release?.modes, variant);
  const users = variant === null ? null : concernedBy(variant);
  const pick = steered(candidates, modes, users);
  if (pick.length === 0) refuse("focus", `${candidates[0]} does not exist in ${modes[0]} mode`);
  const label = isPick(written) ? written.with : undefined;
  const { name, turn, earlier }: Deal =
    label === undefined
      ? dealFocus(pick, draw.streams)
      : { name: drawValues({ pick, with: label }, draw.streams, []) as FocusName };
  if (name === "none") return { value: own, overrides: others };
  draw.drawn.push({ path: "focus", value: name });
  const random = draw.streams.stream("configure/focus/setting");
  const isReal = fitsReal(own, others);
  const focus = isReal ? forRealKafka(name, FOCUSES[name]) : FOCUSES[name];
  const inTurn = modes[(turn ?? random.below(modes.length)) % modes.length] as Mode;
  const mode = focus.mode ?? (isReal && modes.includes("kraft") ? "kraft" : inTurn);
  const turnsPerTrial = focus.mode === undefined ? modes.length : 1;
  const dealer =
    earlier === undefined || isReal
      ? null
      : new Dealer(`${name}/${mode}`, Math.floor(earlier / turnsPerTrial));
  const kafka =
    release?.name ?? (isReal ? newestWith(mode).name : drawRelease(dealer ?? random, mode, name));
  const setting = { mode, users, release: kafka, isReal };
  const kept = Object.entries(own).filter(([field]) => KEPT.includes(field));
  const trial = draft(focus, setting, dealer, draw);
  const value = { ...Object.fromEntries(kept), mode, kafka, ...COMMON, ...trial.written() };
  const rounds = { name, turn, focus, trial, overrides: others, drawn: draw.drawn };
  return { value, overrides: others, rounds, isOptional };
}

function possibleModes(
  overrides: readonly Override[],
  ofRelease: readonly Mode[] = MODES,
  variant: string | null,
): readonly Mode[] {
  const requested = overrides.findLast(({ key }) => key === "mode")?.value;
  const wanted = requested ?? (variant === null ? null : controlPlaneOf(variant));
  const mode = ofRelease.find((one) => one === wanted);
  return mode === undefined ? ofRelease : [mode];
}

/** Leaves out the focuses of another control plane, and prefers the one that a variant affects. */
function steered(names: FocusName[], modes: readonly Mode[], users: Users | null): FocusName[] {
  if (users !== null && names.includes(FOCUS_OF_USERS[users])) {
    return names.map((name) =>
      name === "none" || name === "dense" ? name : FOCUS_OF_USERS[users],
    );
  }
  return names.filter((name) => {
    const mode = name === "none" ? undefined : FOCUSES[name].mode;
    return mode === undefined || modes.includes(mode);
  });
}

/** Kafka 4 has other protocols for groups and transactions. Trials with ZooKeeper cover the older ones. */
function drawRelease(random: RandomStream | Dealer, mode: Mode, focus: FocusName): string {
  const needs4 =
    mode === "kraft" && ["cluster", "groups", "transactions", "requests"].includes(focus);
  return random.pick(RELEASES[mode].filter((name) => !needs4 || name.startsWith("4")));
}

function draft(focus: Focus, setting: Setting, dealer: Dealer | null, { streams }: Draw): Draft {
  const trial = new Draft(streams.stream("configure/focus/trial"), setting);
  trial.dealer = dealer;
  focus.prepare(trial);
  trial.dealer = null;
  return trial;
}

/** True if the override means the same in a generated trial as in the one that the file describes. */
function fitsAnyTrial(override: Override): boolean {
  const { key, from } = override;
  if (["mode", "kafka", "extras"].includes(key) || from !== undefined) return true;
  const [section, element, field] = settled(override).path;
  if (section === "cluster" || section === "timeouts" || section === "owed") return true;
  // A symbol stands for every element of a list.
  return typeof element === "symbol" && (section === "topics" || field === "config");
}
