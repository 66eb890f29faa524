/** Follows an audit's advice as a user would: reads it from the screen, edits the files, and tests them again. */
import fc from "fast-check";
import pc from "picocolors";
import { runAudit } from "../../extensions/audit/audit.ts";
import { decideAudit } from "../../extensions/audit/decision.ts";
import { type Edit, PLACEMENT, QUORUM_ZONES } from "../../extensions/audit/edits.ts";
import type { Impact } from "../../extensions/audit/impact.ts";
import { attacksOf, INCIDENTS, type Incident } from "../../extensions/audit/incidents.ts";
import { LABELS } from "../../extensions/audit/screens/audit-amounts.ts";
import { auditReport, withDecision } from "../../extensions/audit/screens/audit-report.ts";
import { briefAudit } from "../../extensions/audit/screens/audit-screen.ts";
import type { System } from "../../extensions/audit/system.ts";
import { type PlainSystem, plainSystems } from "../../extensions/audit/testing/generated.ts";
import { systemIn } from "../../extensions/audit/testing/memory-disk.ts";
import { edited } from "../../extensions/audit/testing/relations.ts";
import { filesOf } from "../../extensions/audit/testing/writers.ts";
import { timingOf } from "../../extensions/audit/timing.ts";
import { Trials } from "../../extensions/audit/trials.ts";
import { isDuration, MEASURE_NAMES } from "../../src/advice/measures.ts";
import { inlineRunner } from "../../src/campaign/workers/runners.ts";
import { rowsOf, worksWithoutFaults } from "./screens.ts";

export interface UnsoundCluster {
  readonly plain: PlainSystem;
  readonly kafka: string;
}

const SEED = { from: 1, to: 1 };
const RELEASES = { zookeeper: ["3.6", "3.9"], dedicated: ["3.9", "4.4"], combined: ["4.0", "4.4"] };

export function unsoundClusters(count: number, seed: number): UnsoundCluster[] {
  const isUnsound = ({ acks, minIsr, topics }: PlainSystem): boolean =>
    acks === "1" || topics.some((topic) => topic.factor < 3 || (topic.minIsr ?? minIsr) !== 2);
  const clusters = plainSystems(2)
    .filter(isUnsound)
    .chain((plain) => fc.constantFrom(...RELEASES[plain.mode]).map((kafka) => ({ plain, kafka })));
  return fc.sample(clusters, { numRuns: count, seed });
}

/** Returns the screen, and the ways in which its advice does not do what it says. `names` selects incidents. */
export async function followAdvice(
  { plain, kafka }: UnsoundCluster,
  names: readonly string[] = INCIDENTS.map(({ name }) => name),
): Promise<{ screen: string; changes: number; promises: number; problems: string[] }> {
  const overrides = [
    { key: "kafka", value: kafka },
    { key: "rate", value: "2" },
  ];
  const read = (one: PlainSystem): System => systemIn(filesOf(one), ["."], { overrides });
  const incidents = INCIDENTS.filter(({ name }) => names.includes(name));
  const options = { incidents, runner: inlineRunner(), onTrial() {}, now: () => 0 };
  const system = read(plain);
  const audit = await runAudit({ ...options, system, range: SEED, triesTradeOffs: false });
  const about = { warnings: [], rows: [], settle: [], seeds: "1" } as never;
  const findings = auditReport(about, audit, () => "incident.yaml");
  const report = withDecision(findings, decideAudit(audit, { failOn: [], remedyFor: () => "" }));
  // A screen without any room must still have the whole recommendation.
  const screen = briefAudit(report, pc.createColors(false), 0).join("\n");
  const rows = rowsOf(screen.split(/^recommendation$/m)[1] ?? "");
  const changes = (rows.get("Change") ?? []).map(editIn);
  if (changes.length === 0) return { screen, changes: 0, promises: 0, problems: [] };
  const changed = read(withNewRacks(changes.reduce(edited, plain), rows.get("Needs") ?? []));
  const impacts = await new Trials(options, timingOf(system)).impactsOn(changed, SEED);
  const lines = [...(rows.get("Gain") ?? []), ...(rows.get("Price") ?? [])];
  const promises = [...impacts].flatMap(([incident, impact]) =>
    promisesIn(lines, incident, impact),
  );
  const blocked = blockedTopics(system);
  const problems = [
    ...promises.flatMap((problem) => problem ?? []),
    ...blockedTopics(changed)
      .filter((topic) => !blocked.includes(topic))
      .map((topic) => `sends to ${topic} fail without any fault`),
  ];
  return { screen, changes: changes.length, promises: promises.length, problems };
}

function editIn(text: string): Edit {
  const list = (names = ""): string[] => names.split(/, | or /);
  const edit = { owner: "cluster", file: null, line: null } as const;
  const [, moved] = /^a reassignment that spreads each partition of (.*) over/.exec(text) ?? [];
  if (moved) return { ...edit, setting: PLACEMENT, value: "", topics: list(moved) };
  const [, zones] = /^a quorum whose controllers are in the zones (.*)/.exec(text) ?? [];
  if (zones) return { ...edit, setting: QUORUM_ZONES, value: list(zones).join() };
  const [, racks] = /^broker\.rack=(.*), by each/.exec(text) ?? [];
  if (racks) return { ...edit, setting: "racks", value: list(racks).join() };
  const [, setting, value = "", topics] =
    /^([\w.]+)=(\S+)(?: for (?!the )(.*?) \()?/.exec(text) ?? [];
  if (setting === undefined) throw new Error(`not a change that a user could make: ${text}`);
  const typed = value === "true" || value === "false" ? value === "true" : value;
  return { ...edit, setting, value: typed, ...(topics && { topics: list(topics) }) };
}

function withNewRacks(plain: PlainSystem, needs: readonly string[]): PlainSystem {
  const racks = needs.flatMap(
    (need) => /^broker\.rack=(.*) for the new/.exec(need)?.[1]?.split(", ") ?? [],
  );
  const first = plain.brokers.length - racks.length;
  const byAge = plain.brokers.toSorted((a, b) => a.id - b.id);
  return {
    ...plain,
    brokers: byAge.map((broker, i) => ({ ...broker, rack: racks[i - first] ?? broker.rack })),
  };
}

/**
 * Returns null for each promised figure that holds. The edited files number their brokers differently, so a
 * figure other than 0 and `until repair` only has to be neither of those two.
 */
function promisesIn(
  lines: readonly string[],
  { title }: Incident,
  impact: Impact,
): (string | null)[] {
  const own = lines.filter((line) => line.startsWith(title)).join(", ");
  return MEASURE_NAMES.flatMap((measure) => {
    const figure = "(?:until repair|[\\d.,]*\\d(?:m?s)?)";
    const pattern = `${LABELS[measure]} (?:${figure} -> )?(${figure})`;
    const promised = new RegExp(pattern).exec(own)?.[1];
    if (promised === undefined || measure === "reprocessed") return [];
    const lasts = impact.untilRepair.includes(measure);
    const holds =
      lasts === (promised === "until repair") &&
      (promised !== "0" || isDuration(measure) || impact[measure] === 0);
    const found = lasts ? "until repair" : impact[measure];
    return holds ? null : `${title}: ${LABELS[measure]} ${promised} was promised, but is ${found}`;
  });
}

function blockedTopics(system: System): string[] {
  const everyTopic = INCIDENTS.find(({ name }) => name === "rolling-restart") as Incident;
  return attacksOf(everyTopic, system, timingOf(system)).flatMap(({ fields, topics }) =>
    worksWithoutFaults({ ...fields, duration: "14s" }) ? [] : topics,
  );
}
