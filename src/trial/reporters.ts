/** Relates the figures of harmed records to the checks that report them. */
import { GONE, ORDER, SKIPS, STALLED } from "../checks/waivers/groups-of-checks.ts";
import type { RecordFigure } from "./outcome/harm-names.ts";

/** The checks that report each figure, if they are not those of a loss. */
export const REPORTERS: { readonly [Figure in RecordFigure]?: readonly string[] } = {
  unreadable: STALLED,
  duplicated: ["duplicate"],
  outOfOrder: ORDER,
  skipped: [...SKIPS, ...GONE],
};
