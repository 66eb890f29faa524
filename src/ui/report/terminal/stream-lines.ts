/** Lists a stream application's wrong results, and the input records that it mishandled. */

import { formatWrongWindow } from "../../../analysis/summary/format-streams.ts";
import type { StreamAccount, StreamEpisode } from "../../../checks/stream-account.ts";
import { items } from "./fields.ts";
import { plural } from "./text.ts";

const LABELS = { twice: "Twice", missed: "Missed", late: "Too late", again: "Reprocessed" };

export function streamLines(account: StreamAccount | undefined): string[] {
  if (account === undefined) return [];
  const { wrong, wrongCount, episodes } = account;
  const unlisted = wrongCount - wrong.length;
  const rest = unlisted > 0 ? [`and ${plural(unlisted, "other count")}`] : [];
  return [
    ...items("Wrong", [...wrong.map(formatWrongWindow), ...rest]),
    ...Object.entries(LABELS).flatMap(([kind, label]) =>
      items(label, episodes.filter(({ fate }) => fate === kind).map(formatEpisode)),
    ),
  ];
}

function formatEpisode({
  topic,
  partition,
  from,
  to,
  records,
  description,
}: StreamEpisode): string {
  const place = `${topic}-${partition}@${from}`;
  if (records === 1) return `${place}: ${description}`;
  return `${place} to ${to}, ${plural(records, "record")}: ${description}`;
}
