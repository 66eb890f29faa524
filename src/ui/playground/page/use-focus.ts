/** Moves focus to the next button when a step advances and the pressed button disappears. */
import { useEffect, useRef } from "preact/hooks";
import { useShared } from "./context.ts";

/** True if the last element that had the focus was among the steps, even those of the previous lesson. */
let wasInDock = false;
addEventListener("focusin", ({ target }) => {
  wasInDock = target instanceof Element && target.closest(".dock") !== null;
});

/** Returns a ref for the element that contains the steps. */
export function useNextFocus() {
  const { session } = useShared();
  const dock = useRef<HTMLDivElement>(null);
  const { progress, player, busy } = session;
  const answered = Object.keys(session.place.guesses).length;
  const idle = !player.playing && !busy;
  const place = `${progress.step} ${progress.isOffPath} ${answered} ${idle}`;
  const before = useRef(place);
  useEffect(() => {
    if (before.current === place) return;
    before.current = place;
    const { activeElement, body } = document;
    if (!idle || !wasInDock || (activeElement !== null && activeElement !== body)) return;
    dock.current
      ?.querySelector<HTMLElement>("button:not(:disabled)")
      ?.focus({ preventScroll: true });
  }, [place, idle]);
  return dock;
}
