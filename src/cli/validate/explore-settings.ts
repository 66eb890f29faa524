/** The row `Settings` of `trial explore`: the user's topics, and the settings that decide their answers. */
import type { SummaryRow } from "../../analysis/summary/row.ts";
import { formatNames } from "../../analysis/summary/summary.ts";
import { listPhrase } from "../../explore/engine/answer-text.ts";
import type { Answer } from "../../explore/partition/partition-answer.ts";
import { clusterPhrase, shownSettings } from "../../explore/partition/partition-text.ts";
import { groupBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";

/** With more distinct settings than this, the topics share one line. */
const MOST_LINES = 4;

/** `topicsOf` names the topics of some of the answers. */
export function settingsRow(
  answers: readonly Answer[],
  topicsOf: (some: readonly Answer[]) => string,
  isVerbose: boolean = false,
): SummaryRow {
  const [first] = answers;
  if (first === undefined) return { label: "Settings", lines: [] };
  const phraseOf = (settings: readonly string[]): string =>
    isVerbose ? settings.join(", ") : inWords(settings.join(", "));
  const common = commonSettings(answers);
  const ownOf = (answer: Answer): string[] =>
    settingsOf(answer).filter((one) => !common.includes(one));
  const groups = [...groupBy(answers, (answer) => ownOf(answer).join()).values()];
  const shared = [phraseOf(common), clusterPhrase(first)].filter(Boolean).join("; ");
  if (groups.length === 1) return { label: "Settings", lines: [`${topicsOf(answers)}: ${shared}`] };
  const lines =
    groups.length > MOST_LINES
      ? [`${topicsOf(answers)}: ${alternativesIn(answers.flatMap(ownOf))}`]
      : groups.map((own) => `${topicsOf(own)}: ${phraseOf(ownOf(own[0])) || "the defaults"}`);
  return { label: "Settings", lines: [...lines, `all: ${shared}`] };
}

/** Such as "2 replicas or 3 replicas; acks=1 or acks=all". */
function alternativesIn(settings: readonly string[]): string {
  const byKey = groupBy([...new Set(settings)].sort(), (one) =>
    /[a-z][\w.]*/.exec(one)?.[0].replace(/s$/, ""),
  );
  return [...byKey.values()]
    .map((values) =>
      values.length > MOST_LINES ? formatNames(values, MOST_LINES - 1) : listPhrase(values, "or"),
    )
    .join("; ");
}

function settingsOf(answer: Answer): string[] {
  const { replicas, reducedFrom, racks } = answer;
  return [
    reducedFrom ? `${reducedFrom} replicas (searched as ${replicas})` : plural(replicas, "replica"),
    ...(racks.includes(null) ? [] : [`racks ${racks.join("/")}`]),
    ...shownSettings(answer),
  ];
}

/** The settings that have the same value in all of the answers. */
export function commonSettings(answers: readonly Answer[]): string[] {
  const [first = [], ...others] = answers.map(settingsOf);
  return first.filter((setting) => others.every((own) => own.includes(setting)));
}

/** Kafka's defaults for two long settings take fewer words. */
export function inWords(settings: string): string {
  return settings
    .replace("unclean.leader.election.enable=false", "no unclean elections")
    .replace("enable.idempotence=true", "idempotence");
}
