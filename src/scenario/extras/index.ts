/**
 * Expands a scenario's `extras` into settings, operations and faults.
 *
 * Each extra has its own streams, named `configure/extras/...`. A trial without extras is therefore the same as
 * one without the field, and naming the extras that a seed chose gives the same trial.
 */
import type { RandomStreams } from "../../sim/index.ts";
import { suggestion } from "../../util/nearest.ts";
import { retargetFault } from "../cluster/mode.ts";
import type { FocusName } from "../focus/names.ts";
import type { Override } from "../overrides.ts";
import type { Drawn } from "../random/draw.ts";
import { type ParsedScenario, scenarioSchema } from "../schema/scenario-schema.ts";
import type { Complaint } from "../schema/schema-message.ts";
import { type SettingNote, warningNote } from "../settings/read-settings.ts";
import { contradictions } from "../validation/contradictions.ts";
import { type Extra, Host, type Origin } from "./extra.ts";
import { EXTRAS } from "./list.ts";

/** One feature can hide a bug in another, so one trial of this many gets no extra. */
const PLAIN = 4;

const FIELDS = scenarioSchema.shape;
const ONCE = { jitless: true };

export interface ExtrasRequest extends Pick<Origin, "written"> {
  readonly focus: FocusName | undefined;
  /** What the user has overridden, apart from the focus, the mode and the release. */
  readonly changes: readonly Override[];
  readonly streams: RandomStreams;
  readonly drawn: Drawn[];
  readonly notes: SettingNote[];
  readonly isReal: boolean;
}

export function unknownExtras({ extras }: ParsedScenario): Complaint[] {
  const known = Object.keys(EXTRAS);
  return (Array.isArray(extras) ? extras : [])
    .filter((name) => !known.includes(name))
    .map((name) => ({
      path: ["extras"],
      message: `no extra "${name}".${suggestion(name, known)}`,
    }));
}

/** Returns the scenario without the field, so that a failure file can be replayed and shrunk. */
export function withExtras(
  { extras, ...scenario }: ParsedScenario,
  request: ExtrasRequest,
): ParsedScenario {
  if (!extras) return scenario;
  const { streams, drawn, notes } = request;
  const isDrawn = extras === true;
  if (isDrawn && streams.stream("configure/extras").chance(1, PLAIN)) return scenario;
  const isChosen = ([name, { oneIn }]: [string, Extra]): boolean =>
    isDrawn ? streams.stream(`configure/extras/${name}`).chance(1, oneIn) : extras.includes(name);
  const isPossible = takesExtras(scenario, request);
  const added: string[] = [];
  let trial: ParsedScenario = scenario;
  for (const [name, extra] of Object.entries(EXTRAS).filter(isChosen)) {
    const next = isPossible ? withExtra(trial, name, extra, request) : null;
    if (next !== null) added.push(name);
    else if (!isDrawn) {
      const consequence = { remedy: `Remove ${name} from extras`, isOnceEnough: true } as const;
      notes.push(warningNote("extras", `${name} does not apply to this trial`, consequence));
    }
    trial = next ?? trial;
  }
  if (added.length === 0) return scenario;
  drawn.push({ path: "extras", value: added });
  // Settings reach the wire in the order of their keys, and a failure file is read in the schema's order.
  const { cluster, topics } = trial;
  return {
    ...trial,
    cluster: FIELDS.cluster.parse(cluster, ONCE),
    topics: FIELDS.topics.parse(topics, ONCE),
  };
}

/** The scripts of the focus `requests` expect exact responses, which most settings would change. */
function takesExtras(scenario: ParsedScenario, { isReal, focus }: ExtrasRequest): boolean {
  const isModel = !isReal && scenario.clients === undefined;
  return isModel && focus !== "requests" && scenario.topics.length > 0;
}

/** Returns null if the extra does not apply, or contradicts the scenario. */
function withExtra(
  scenario: ParsedScenario,
  name: string,
  extra: Extra,
  request: ExtrasRequest,
): ParsedScenario | null {
  const { streams, written, focus, changes } = request;
  const mayReshape = focus === "dense" && changes.every(({ key }) => key === "extras");
  const random = streams.stream(`configure/extras/${name}/details`);
  const host = new Host(editable(scenario), { written, mayReshape }, random);
  if (!extra.applies(host)) return null;
  extra.add(host);
  const faults = host.isKRaft ? host.faults.map(retargetFault) : host.faults;
  const extended = {
    ...host.scenario,
    faults: [...scenario.faults, ...FIELDS.faults.parse(faults, ONCE)],
    admin: [...scenario.admin, ...FIELDS.admin.parse(host.admin, ONCE)],
  };
  return contradictions(extended).length === 0 ? extended : null;
}

/** Copies the parts that an extra may change. */
function editable(scenario: ParsedScenario): ParsedScenario {
  const copy = <T extends { config: object }>(owner: T): T => ({
    ...owner,
    config: { ...owner.config },
  });
  const { cluster, topics, producers, consumers, transfers } = scenario;
  return {
    ...scenario,
    cluster: { ...copy(cluster), zookeeperConfig: { ...cluster.zookeeperConfig } },
    topics: topics.map(copy),
    producers: producers.map(copy),
    consumers: consumers.map(copy),
    ...(transfers && { transfers: copy(transfers) }),
  };
}
