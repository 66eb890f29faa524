/** What all components of the page know: the session, and the language. */
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { Frame } from "../engine/tape.ts";
import { type Facts, fill, type Texts } from "../texts/texts.ts";
import type { Session, Side } from "./session.ts";

/** Draws what moves, without making the page anew. */
export type Painter = () => void;

/** A moment of one side, as its rows show it. */
export interface Sight {
  readonly side: Side;
  readonly frame: Frame;
  readonly t: number;
  readonly min: number;
  /** So many records of a log have room. */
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

/** `1.2 ms`, `8.3 s`. */
export function spanWords(micros: number): string {
  if (micros < 950_000) return `${(micros / 1000).toFixed(micros < 10_000 ? 1 : 0)} ms`;
  return `${(micros / 1_000_000).toFixed(micros < 10_000_000 ? 1 : 0)} s`;
}
