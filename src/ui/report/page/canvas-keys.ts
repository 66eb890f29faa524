/** The keys that move along a time axis. */
import type { Span } from "./view-model.ts";

export const KEYS_HELP: string =
  "Left and right move the cursor, up and down read each row there, plus and minus zoom, and 0 shows the whole trial.";

/** Returns false if the key is none of them. With Shift, an arrow key takes a larger step. */
export function moveByKey({ key, shiftKey }: KeyboardEvent, view: Span): boolean {
  const step = shiftKey ? 0.2 : 0.01;
  const moves: { readonly [key: string]: () => void } = {
    ArrowLeft: () => view.travel(-step),
    ArrowRight: () => view.travel(step),
    "+": () => view.zoom(0.7),
    "=": () => view.zoom(0.7),
    "-": () => view.zoom(1 / 0.7),
    0: () => view.look(0, view.end),
    Home: () => view.moveTo(0),
    End: () => view.moveTo(view.end),
  };
  moves[key]?.();
  return key in moves;
}
