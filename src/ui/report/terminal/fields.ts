/** The lines of a trial's screen: a label, and text that is wrapped beside it. */
import { screenWidth, wrap } from "./text.ts";

/** Column at which the text begins. */
export const INDENT = 15;

export function field(label: string, text: string): string {
  return `  ${label.padEnd(INDENT - 3)} ${wrap(text, screenWidth(), INDENT)}`;
}

/** One of several under a label: its further lines stand further in. */
export function item(label: string, text: string): string {
  return `  ${label.padEnd(INDENT - 3)} ${wrap(text, screenWidth(), INDENT + 2)}`;
}

/** Several under one label. */
export function items(label: string, texts: readonly string[]): string[] {
  return texts.map((text, i) => item(i === 0 ? label : "", text));
}

export function detail(label: string, text: string): string {
  return `${" ".repeat(INDENT)}${label.padEnd(9)}${wrap(text, screenWidth(), INDENT + 9)}`;
}

/** Stays on one line when the text around it is wrapped. */
export function together(text: string): string {
  return text.replaceAll(" ", "\u00a0");
}
