/** Plays situations from the library on a focused trial, once the user's settings have been applied to it. */
import { formatDuration, type Micros, parseDuration } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import { whyTooOld } from "../../workloads/older-releases.ts";
import { retargetFault } from "../cluster/mode.ts";
import type { Override } from "../overrides.ts";
import type { Drawn } from "../random/draw.ts";
import { type ParsedScenario, scenarioSchema } from "../schema/scenario-schema.ts";
import { remark, type SettingNote } from "../settings/read-settings.ts";
import { SITUATIONS } from "../situations/index.ts";
import { unmetNeed } from "../situations/needs.ts";
import { type Shape, shapeOf } from "../situations/shape.ts";
import type { Situation } from "../situations/situation.ts";
import { Stage } from "../situations/stage.ts";
import { type Deal, dealSituations } from "./dealing.ts";
import type { Draft, Focus } from "./draft.ts";
import { withFinale } from "./real.ts";

export interface Rounds extends Deal {
  readonly focus: Focus;
  readonly trial: Draft;
  readonly overrides: readonly Override[];
  readonly drawn: Drawn[];
}

/** With longer timeouts, each round costs more, so a trial has fewer of them. */
const MOST_ROUNDS = 10;
const FEWEST_ROUNDS = 2;

const OPENING_LEFT_OUT =
  "the opening steps of a focused trial do not apply: the cluster lacks their nodes";

export function withRounds(
  scenario: ParsedScenario,
  rounds: Rounds,
  notes: SettingNote[],
): ParsedScenario {
  const { focus, trial, turn, overrides, drawn } = rounds;
  if (focus.hasSituations === false) return scenario;
  const shape = shapeOf(scenario, trial.isReal);
  const possible = applicable(shape, rounds, notes);
  const most = Math.max(FEWEST_ROUNDS, Math.floor(MOST_ROUNDS / shape.scale));
  const chosen = trial.isReal
    ? withFinale(trial, possible, focus.finales ?? [])
    : dealSituations(possible, turn, trial.random).slice(0, most);
  const stage = new Stage(shape, trial.random);
  for (const situation of chosen) {
    drawn.push({ path: "situation", value: situation.name });
    situation.play(stage);
    focus.everyRound?.(stage);
    stage.endRound();
  }
  const opening = fitsOpening(shape, trial) ? scenario : { faults: [], admin: [] };
  if (opening !== scenario) notes.push(remark("focus", OPENING_LEFT_OUT, "outside"));
  const { faults, admin } = stage.played(trial.start);
  const [fields, once] = [scenarioSchema.shape, { jitless: true }];
  const isGiven = (field: string): boolean => overrides.some(({ key }) => key === field);
  const converge = formatDuration((parseDuration(scenario.converge) as Micros) * shape.scale);
  return {
    ...scenario,
    ...(!isGiven("duration") && { duration: `${trial.start + stage.now * shape.scale}ms` }),
    ...(!isGiven("converge") && { converge }),
    faults: [
      ...opening.faults,
      ...fields.faults.parse(shape.isKRaft ? faults.map(retargetFault) : faults, once),
    ],
    admin: [...opening.admin, ...fields.admin.parse(admin, once)].filter(
      ({ probe, describe }) =>
        !trial.isReal || whyTooOld(trial.setting.release, probe ?? describe) === null,
    ),
    owed: owedIn([{ owed: { waivers: trial.waivers } }, ...chosen], scenario.owed),
  };
}

/** The steps before the first round name the nodes of the cluster that the focus generated. */
function fitsOpening({ brokerIds, servers, isKRaft }: Shape, trial: Draft): boolean {
  const hasBrokers = trial.brokerIds.every((id) => brokerIds.includes(id));
  return hasBrokers && servers >= Math.min(3, trial.servers) && isKRaft === trial.isKRaft;
}

/** Records why each of the focus's other situations does not apply, with a note if the user is the cause. */
function applicable(shape: Shape, { name, drawn }: Rounds, notes: SettingNote[]): Situation[] {
  const all = SITUATIONS.filter(({ focuses }) => focuses.some((one) => one === name));
  const left = all.flatMap((situation) => {
    const unmet = unmetNeed(situation.needs, shape);
    return unmet === null ? [] : { ...unmet, situation };
  });
  for (const [reason, some] of groupBy(left, (one) => one.reason)) {
    const value = `${some.map(({ situation }) => situation.name).join("; ")}. ${reason}`;
    drawn.push({ path: "inapplicable", value });
    if (some[0]?.isTooSmall)
      notes.push(remark("focus", `situations that do not apply: ${value}`, "outside"));
  }
  return all.filter((one) => !left.some(({ situation }) => situation === one));
}

/** Clients are owed what all parts of the trial promise, less what the user has turned off. */
function owedIn(
  parts: readonly Pick<Situation, "owed">[],
  given: ParsedScenario["owed"],
): ParsedScenario["owed"] {
  const all = [given, ...parts.map(({ owed }) => owed)];
  const holds = (promise: "sends" | "rereads" | "outages"): boolean =>
    all.every((one) => one?.[promise] !== false);
  const waivers =
    given?.waivers === "any"
      ? "any"
      : [...new Set(all.flatMap<string>((one) => one?.waivers ?? []))];
  return { waivers, sends: holds("sends"), rereads: holds("rereads"), outages: holds("outages") };
}
