/** What a stream application made of its input, among the first lines of a trial's screen. */
import type { StreamAccount, StreamEpisode } from "../../../checks/stream-account.ts";
import { accountWords, wrongWords } from "../../../trial/outcome/stream-words.ts";
import { field, items } from "./fields.ts";
import { plural } from "./text.ts";

/** So many of each kind are told; `verbose` tells all that are known. */
const TOLD = 2;

export function streamLines(account: StreamAccount | undefined, verbose: boolean): string[] {
  if (account === undefined) return [];
  const { wrong, wrongCount, window, episodes } = account;
  const shown = verbose ? wrong : wrong.slice(0, TOLD);
  const more = wrongCount - shown.length;
  const rest = more > 0 ? [`and ${plural(more, "other count")}`] : [];
  return [
    field(window === null ? "results" : "counts", accountWords(account)),
    ...items("wrong", [...shown.map(wrongWords), ...rest]),
    ...FATES.flatMap(([fate, label]) => {
      const own = episodes.filter((one) => one.fate === fate);
      return items(label, (verbose ? own : own.slice(0, TOLD)).map(episodeWords));
    }),
  ];
}

const FATES = [
  ["twice", "twice"],
  ["missed", "not at all"],
  ["late", "too late"],
  ["again", "done again"],
] as const;

function episodeWords({ topic, partition, from, to, records, description }: StreamEpisode): string {
  const place = `${topic}-${partition}@${from}`;
  if (records === 1) return `${place}: ${description}`;
  return `${place} to ${to}, ${plural(records, "record")}: ${description}`;
}
