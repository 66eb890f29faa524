/** Context shared by all components: the session and the language. */
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Frame } from "../engine/tape.ts";
import { type Facts, fill, type Texts } from "../texts/texts.ts";
import type { Side } from "./runs.ts";
import type { Session } from "./session.ts";

/** Draws animations without re-rendering the page. */
export type Painter = () => void;

/** One side's state at the current moment, as its rows display it. */
export interface Sight {
  readonly side: Side;
  readonly frame: Frame;
  readonly t: number;
  /** How many records of a log fit. */
  readonly room: number;
  readonly columns: number;
}

export interface Shared {
  readonly session: Session;
  readonly texts: Texts;
}

export const SharedContext = createContext<Shared | null>(null);

export function useShared(): Shared & { say: (template: string, facts: Facts) => string } {
  const shared = useContext(SharedContext) as Shared;
  return { ...shared, say: (template, facts) => fill(shared.texts, template, facts) };
}

/** Formats a duration, such as `1.2 ms` or `8.3 s`. */
export function formatSpan(micros: number): string {
  if (micros < 950_000) return `${(micros / 1000).toFixed(micros < 10_000 ? 1 : 0)} ms`;
  return `${(micros / 1_000_000).toFixed(micros < 10_000_000 ? 1 : 0)} s`;
}
