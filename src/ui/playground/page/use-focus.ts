/** The button that was pressed is gone when a step moves on: the next one takes its focus. */
import { useEffect, useRef } from "preact/hooks";
import { useShared } from "./context.ts";

/** For the element that holds the steps. */
export function useNextFocus() {
  const { session } = useShared();
  const dock = useRef<HTMLDivElement>(null);
  const { step, guesses, player, busy } = session;
  const idle = !player.playing && !busy;
  const place = `${step} ${guesses.length} ${idle}`;
  const before = useRef(place);
  useEffect(() => {
    if (before.current === place) return;
    before.current = place;
    const { activeElement, body } = document;
    if (!idle || (activeElement !== null && activeElement !== body)) return;
    dock.current
      ?.querySelector<HTMLElement>("button:not(:disabled)")
      ?.focus({ preventScroll: true });
  }, [place, idle]);
  return dock;
}
