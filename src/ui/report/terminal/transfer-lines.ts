/** Lists the transfers that did not simply take effect once. */
import type { TransferAccount, TransferEpisode } from "../../../checks/transfer-account.ts";
import { items } from "./fields.ts";
import { plural } from "./text.ts";

const LABELS = { half: "Partial", twice: "Twice", never: "Not applied", once: "In doubt" };

export function transferLines(account: TransferAccount | undefined): string[] {
  const episodes = account?.episodes ?? [];
  return Object.entries(LABELS).flatMap(([kind, label]) =>
    items(label, episodes.filter(({ fate }) => fate === kind).map(formatEpisode)),
  );
}

function formatEpisode({ transfers, first, description }: TransferEpisode): string {
  return `${transfers === 1 ? first : plural(transfers, "transfer")}: ${description}`;
}
