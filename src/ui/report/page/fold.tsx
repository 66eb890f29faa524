/** A section that folds away. The link holds whether it is open. */
import type { ComponentChildren, JSX } from "preact";
import { useView } from "./use-view.ts";

interface Folds {
  /** The sections that are not as the page opens with them. */
  readonly toggled: readonly string[] | null;
}

interface FoldProps {
  readonly state: {
    readonly value: Folds;
    set(change: Folds): void;
    subscribe(listener: () => void): () => void;
  };
  /** Unique in the page, and without a comma. */
  readonly name: string;
  readonly class: string;
  readonly startsOpen?: boolean;
  readonly children: ComponentChildren;
}

export function Fold({ state, name, startsOpen = false, ...rest }: FoldProps): JSX.Element {
  const isOpen = (): boolean => (state.value.toggled?.includes(name) ?? false) !== startsOpen;
  useView(state, () => String(isOpen()));
  const onToggle = ({ currentTarget: { open } }: { currentTarget: HTMLDetailsElement }): void => {
    if (open === isOpen()) return;
    const others = state.value.toggled?.filter((other) => other !== name) ?? [];
    const toggled = open === startsOpen ? others : [...others, name];
    state.set({ toggled: toggled.length === 0 ? null : toggled });
  };
  return <details {...rest} open={isOpen()} onToggle={onToggle} />;
}
