/** The screens of one trial: first what was drawn from the seed, in the end the verdict. */

import { kafkaWords } from "../../../scenario/kafka-release.ts";
import type { ResolvedScenario, Scenario } from "../../../scenario/scenario.ts";
import { formatTime } from "../../../sim/index.ts";
import type { ToolVersion } from "../../../trial/failure-file.ts";
import { headlineOf } from "../../../trial/outcome/headline.ts";
import type { TrialPhase, TrialResult } from "../../../trial/result.ts";
import { controlPlaneWords } from "./cluster-words.ts";
import { drawnLines, everyDrawLines } from "./drawn-lines.ts";
import { field, together } from "./fields.ts";
import { groupLines } from "./group-lines.ts";
import { outsideLines } from "./outside-lines.ts";
import { settingLines } from "./setting-lines.ts";
import { strikeLines } from "./struck-lines.ts";
import { elapsed, grouped, type Paint, plural, wall } from "./text.ts";
import { violationLines } from "./violation-lines.ts";

export function formatTool({ version, build }: ToolVersion): string {
  return `kafka-trial ${version} (${build})`;
}

export interface Opening {
  readonly tool: ToolVersion;
  readonly resolved: ResolvedScenario;
  /** Kafka's own code: a release, or the folder of its jars; null: the model. */
  readonly code?: string | null;
  readonly seed: string;
  readonly variant: string | null;
  /** The seed was not given but drawn now. */
  readonly seedDrawn: boolean;
  /** Everything in full. */
  readonly verbose: boolean;
}

/** Before the trial starts: the seed first, so that it is there whatever happens. */
export function openingLines(opening: Opening, colours: Paint): string[] {
  const { tool, resolved, code = null, seed, variant, verbose } = opening;
  const { scenario, drawn } = resolved;
  const lines = [
    `${colours.bold(`SEED ${seed}`)}${opening.seedDrawn ? " (drawn)" : ""}   ${formatTool(tool)}`,
    field(
      "scenario",
      `${scenario.name}: ${verbose ? scenario.description : firstSentence(scenario.description)}`,
    ),
  ];
  if (variant !== null) lines.push(field("variant", `${variant} (known to be wrong)`));
  lines.push(field("cluster", clusterWords(scenario)));
  if (code !== null) lines.push(field("code", `Apache Kafka itself: ${code}`));
  lines.push(...settingLines(resolved.notes ?? []));
  lines.push(...(verbose ? everyDrawLines(drawn) : drawnLines(resolved)));
  return lines;
}

function firstSentence(text: string): string {
  return /^.*?[.!?](?=\s+[A-Z])/s.exec(text)?.[0] ?? text;
}

function clusterWords(scenario: Scenario): string {
  const { kafka, cluster, topics, producers, consumers, timeouts, duration } = scenario;
  const count = (groups: readonly { readonly count: number }[]) =>
    groups.reduce((sum, group) => sum + group.count, 0);
  const names = topics.map(({ name, partitions, replicationFactor }) =>
    together(`${name} (${partitions} x RF ${replicationFactor})`),
  );
  return [
    `${together(kafkaWords(kafka))}:`,
    `${controlPlaneWords(cluster)}, ${plural(cluster.brokers, "broker")};`,
    ...(names.length === 0 ? [] : [`${names.join(", ")};`]),
    `${plural(count(producers), "producer")}, ${plural(count(consumers), "consumer")};`,
    `${timeouts} time-outs; ${duration} of load`,
  ].join(" ");
}

export interface Closing {
  readonly result: TrialResult;
  readonly wallMs: number;
  /** State of the servers at the first violation, made ready; may be empty. */
  readonly picture: readonly string[];
  /** Everything in full. */
  readonly verbose: boolean;
}

export function verdictLines(closing: Closing, colours: Paint): string[] {
  const { result, verbose } = closing;
  const lines = ["", ...violationLines(result, closing.picture, colours, verbose)];
  lines.push(headline(result, colours));
  if (result.why !== null) lines.push(field("because", firstLines(result.why)));
  for (const note of result.notes ?? []) lines.push(field("note", note));
  lines.push(...factLines(closing));
  lines.push(...strikeLines(result, verbose));
  lines.push(...groupLines(result.groups ?? [], colours));
  lines.push(...outsideLines(result, colours, verbose));
  return lines;
}

function headline(result: TrialResult, colours: Paint): string {
  const { verdict, scenario, seed, variant } = result;
  // Green is for nothing lost: what Kafka promises is not all that one hopes for.
  const fine = headlineOf(result).tone === "bad" ? colours.reset : colours.green;
  const word =
    verdict === "held"
      ? fine("HELD")
      : verdict === "violated"
        ? colours.red("VIOLATED")
        : colours.yellow("UNKNOWN");
  const with_ = variant === null ? "" : `  variant=${variant}`;
  return `${colours.bold(word)}  scenario=${scenario.name}${with_}  seed=${seed}`;
}

function factLines({ result, wallMs, verbose }: Closing): string[] {
  const { counts, http, phases, events, virtualMicros, fingerprint, goals } = result;
  const speed = wallMs > 0 ? `, ${grouped(virtualMicros / 1000 / wallMs)}x real time` : "";
  const indeterminate =
    counts.indeterminate === 0 ? "" : `, ${grouped(counts.indeterminate)} indeterminate`;
  return [
    field("phases", verbose ? everyPhase(phases) : phasesInShort(phases)),
    field(
      "records",
      `${grouped(counts.acknowledged)} acknowledged, ${grouped(counts.failed)} failed${indeterminate}; ` +
        `${grouped(counts.polled)} polled`,
    ),
    ...(http === undefined || http.requests.length + http.calls.length === 0
      ? []
      : [field("http", httpWords(http))]),
    field(
      "run",
      `${grouped(events)} events, ${elapsed(virtualMicros)} virtual in ${wall(wallMs)}${speed}`,
    ),
    field("fingerprint", fingerprint),
    field("goals", goalWords(goals, verbose)),
  ];
}

function httpWords({ requests, calls }: NonNullable<TrialResult["http"]>): string {
  const tally = new Map<string, number>();
  for (const { status } of requests) {
    const what = status === null ? "without an answer" : `answered with ${status}`;
    tally.set(what, (tally.get(what) ?? 0) + 1);
  }
  const answers = [...tally].sort().map(([what, count]) => `${grouped(count)} ${what}`);
  const lost = calls.filter((call) => call.lost).length;
  const outside = `${plural(calls.length, "call")} to the outside${lost === 0 ? "" : `, ${plural(lost, "answer")} lost`}`;
  const asked =
    answers.length === 0 ? [] : [`${plural(requests.length, "request")}: ${answers.join(", ")}`];
  return [...asked, ...(calls.length === 0 ? [] : [outside])].join("; ");
}

function everyPhase(phases: readonly TrialPhase[]): string {
  const words = phases.map(
    ({ name, from, to }) => `${together(name)}\u00a0${formatTime(from)}..${formatTime(to)}`,
  );
  return words.join(" · ");
}

function phasesInShort(phases: readonly TrialPhase[]): string {
  const lasting = phases.filter(({ from, to }) => to > from);
  return lasting.map(({ name, to }) => together(`${name} to ${formatTime(to)}`)).join(", ");
}

function goalWords(goals: readonly string[], verbose: boolean): string {
  if (goals.length === 0) return "none";
  return verbose ? `${goals.length}: ${goals.join(", ")}` : `${goals.length} reached`;
}

/** A stack of a crashed checker is told by its first lines. */
function firstLines(text: string): string {
  return text.split("\n").slice(0, 3).join(" ");
}
