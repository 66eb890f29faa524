/** Caches text widths, because measuring is slow and frames repeat the same labels. */

export const FONT = '11px system-ui, -apple-system, "Segoe UI", sans-serif';
/** The size of the cache. */
const WORDS_MAX = 5000;

const widths = new Map<string, number>();

/** Returns the width in pixels. The context's font must be FONT. */
export function textWidth(context: CanvasRenderingContext2D, text: string): number {
  const known = widths.get(text);
  if (known !== undefined) return known;
  const { width } = context.measureText(text);
  if (widths.size >= WORDS_MAX) widths.clear();
  widths.set(text, width);
  return width;
}

/** Clips the text to fit, or returns an empty string if there is hardly any room. */
export function clippedText(
  context: CanvasRenderingContext2D,
  text: string,
  x: number,
  y: number,
  room: number,
): void {
  if (room < 12) return;
  let shown = text;
  const width = textWidth(context, text);
  if (width > room) {
    const letters = Math.floor((text.length * (room - 11)) / width);
    if (letters < 3) return;
    shown = `${text.slice(0, letters).trimEnd()}…`;
  }
  context.fillText(shown, x, y);
}
