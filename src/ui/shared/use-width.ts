/**
 * Measures an element, so that a plot or a timeline can be drawn at its real size and its text stays
 * legible.
 */
import type { RefObject } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

/** The width that is assumed until the element has been laid out. */
const INITIAL_WIDTH = 1000;

/** Returns a ref to attach, and the width of that element in pixels. */
export function useWidth<Measured extends HTMLElement = HTMLElement>(): readonly [
  RefObject<Measured | null>,
  number,
] {
  const ref = useRef<Measured>(null);
  const [width, setWidth] = useState(INITIAL_WIDTH);
  useLayoutEffect(() => {
    const element = ref.current;
    if (element === null) return;
    setWidth(element.clientWidth);
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return [ref, width];
}
