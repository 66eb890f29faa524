/**
 * Expands a scenario's `focus` into a small trial that puts one subsystem through the same few
 * situations again and again, with new timing in each round.
 *
 * All randomness comes from streams named `configure/focus...`, so a scenario that draws `none` has
 * the same trials as one without the field.
 */
import { concernedBy, controlPlaneOf, type Users } from "../../model/variants/registry.ts";
import type { RandomStream, RandomStreams } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import { type Drawn, drawValues, isPick } from "../draw.ts";
import type { Fields } from "../fields.ts";
import { fitsReal, isFitReal } from "../fit.ts";
import { findRelease, NEWEST_KAFKA } from "../kafka-release.ts";
import { MODES, type Mode } from "../mode.ts";
import type { Override } from "../overrides.ts";
import { ScenarioError } from "../scenario-error.ts";
import type { ScenarioFile } from "../scenario-file.ts";
import { type Deal, Dealer, dealFocus, dealSituations } from "./dealing.ts";
import { Draft, type Focus, type Setting } from "./draft.ts";
import { GROUPS } from "./groups.ts";
import { LOG } from "./log.ts";
import { FOCUS_NAMES, type FocusName } from "./names.ts";
import { PRODUCER } from "./producer.ts";
import { QUORUM } from "./quorum.ts";
import { forRealKafka, REAL_ROUNDS, withFinale } from "./real.ts";
import { REPLICATION } from "./replication.ts";
import { REQUESTS } from "./requests.ts";
import { TRANSACTIONS } from "./transactions.ts";
import { ZOOKEEPER } from "./zookeeper.ts";

const FOCUSES: { readonly [Name in Exclude<FocusName, "none">]: Focus } = {
  replication: REPLICATION,
  log: LOG,
  quorum: QUORUM,
  zookeeper: ZOOKEEPER,
  groups: GROUPS,
  transactions: TRANSACTIONS,
  producer: PRODUCER,
  requests: REQUESTS,
};

const FOCUS_OF_USERS: { readonly [Kind in Users]: FocusName } = {
  group: "groups",
  "consumer protocol": "groups",
  transactions: "transactions",
  streams: "transactions",
};

const RELEASES: { readonly [Plane in Mode]: readonly string[] } = {
  zookeeper: ["3.9", "3.9", "3.9", "3.6", "2.8"],
  kraft: ["3.9", "3.9", "4.0", "4.1", "4.2", "4.4", "4.4"],
};

/** The fields of a file that also apply to its focused trials. */
const KEPT = ["name", "description", "says", "focus", "fit", "expect"];
const ROUNDS = 10;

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
): { readonly value: Fields; readonly overrides: readonly Override[] } {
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
  // Other overrides address the trial that the file describes, and may not fit a generated one.
  const isAdjusted = others.some(
    (one) => one.key !== "mode" && one.key !== "kafka" && !(isFitReal(one) && "fit" in own),
  );
  if (given === undefined && isAdjusted && choices.includes("none")) {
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
    release?.name ?? (isReal ? newestIn(mode) : drawRelease(dealer ?? random, mode, name));
  const setting = { mode, users, release: kafka, isReal };
  const kept = Object.entries(own).filter(([field]) => KEPT.includes(field));
  const value = {
    ...Object.fromEntries(kept),
    ...generate(focus, setting, { turn, dealer }, draw),
  };
  return { value, overrides: others };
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
    return names.map((name) => (name === "none" ? name : FOCUS_OF_USERS[users]));
  }
  return names.filter((name) => {
    const mode = name === "none" ? undefined : FOCUSES[name].mode;
    return mode === undefined || modes.includes(mode);
  });
}

/** Kafka 4 has other protocols for groups and transactions. Trials with ZooKeeper cover the older ones. */
function drawRelease(random: RandomStream | Dealer, mode: Mode, focus: FocusName): string {
  const needs4 = mode === "kraft" && ["groups", "transactions", "requests"].includes(focus);
  return random.pick(RELEASES[mode].filter((name) => !needs4 || name.startsWith("4")));
}

function newestIn(mode: Mode): string {
  return mode === "kraft" ? NEWEST_KAFKA.name : "3.9";
}

function generate(
  focus: Focus,
  setting: Setting,
  { turn, dealer }: { readonly turn: Deal["turn"]; readonly dealer: Dealer | null },
  { streams, drawn }: Draw,
): Fields {
  const trial = new Draft(streams.stream("configure/focus/trial"), setting);
  trial.dealer = dealer;
  const possible = Object.entries(focus.prepare(trial));
  trial.dealer = null;
  const rounds = setting.isReal ? REAL_ROUNDS : (focus.rounds ?? ROUNDS);
  const chosen = setting.isReal
    ? withFinale(trial, possible, focus.finales ?? [])
    : dealSituations(possible, turn, trial.random).slice(0, rounds);
  for (const [value] of chosen) drawn.push({ path: "situation", value });
  for (let round = 0; round < rounds; round++) {
    trial.now = trial.start + round * trial.period;
    const [, situation] = chosen[round] ?? trial.random.pick(chosen);
    situation(trial);
  }
  const duration = `${trial.now + trial.period}ms`;
  const { mode, release: kafka } = setting;
  return {
    mode,
    kafka,
    timeouts: "fast",
    duration,
    converge: "1m",
    checkRecovery: true,
    ...trial.written(),
  };
}
