/** Rerenders a component when its part of the page's state changes. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

interface Watched {
  subscribe(listener: () => void): () => void;
}

/** `key` returns a string that changes whenever the component's content does. */
export function useView(view: Watched, key: () => string): void {
  const [, rerender] = useState({});
  const latest = useRef({ key, rendered: "" });
  latest.current = { key, rendered: key() };
  useLayoutEffect(
    () =>
      view.subscribe(() => {
        if (latest.current.key() !== latest.current.rendered) rerender({});
      }),
    [view],
  );
}
