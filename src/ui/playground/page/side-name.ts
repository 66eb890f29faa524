/** Names one of several clusters. */
import { SETTING_NAMES } from "../state/settings.ts";
import type { Texts } from "../texts/texts.ts";
import type { Side } from "./runs.ts";
import type { Session } from "./session.ts";

const MODES: { readonly [mode: string]: string } = { kraft: "KRaft", zookeeper: "ZooKeeper" };

export function settingLabel(value: string | number): string {
  return MODES[value] ?? String(value);
}

/** In a comparison, lists the settings in force that were chosen for it, and any others that differ. */
export function sideName({ runs, place, player }: Session, side: Side, texts: Texts): string {
  if (side.name !== "") return side.name;
  const own = side.course.frameAt(player.t)?.settings;
  const all = runs.live.flatMap(({ course }) => course.frameAt(player.t)?.settings ?? []);
  return SETTING_NAMES.filter(
    (key) => key in (place.versus ?? {}) || new Set(all.map((one) => one[key])).size > 1,
  )
    .map((key) => `${texts.settings[key]} = ${settingLabel(own?.[key] ?? "…")}`)
    .join(", ");
}
