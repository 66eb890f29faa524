/** Caches text widths, because measuring is slow and frames repeat the same labels. */

export const FONT = '11px system-ui, -apple-system, "Segoe UI", sans-serif';
const CACHE_SIZE = 5000;

const widths = new Map<string, number>();

/** Returns the width in pixels. The context's font must be FONT. */
export function textWidth(context: CanvasRenderingContext2D, text: string): number {
  const known = widths.get(text);
  if (known !== undefined) return known;
  const { width } = context.measureText(text);
  if (widths.size >= CACHE_SIZE) widths.clear();
  widths.set(text, width);
  return width;
}

/** Shortens the text to fit, between words. Empty if not even a word fits. */
export function fittedText(context: CanvasRenderingContext2D, text: string, room: number): string {
  if (textWidth(context, text) <= room) return text;
  let fitted = "";
  for (const { index } of text.matchAll(/[,:]? /g)) {
    const start = `${text.slice(0, index).replace(/ ·$/, "")}…`;
    if (textWidth(context, start) > room) break;
    fitted = start;
  }
  return fitted;
}

/** Shortens a name in its middle, because names such as those of partitions differ at their ends. */
export function fittedName(context: CanvasRenderingContext2D, name: string, room: number): string {
  if (textWidth(context, name) <= room) return name;
  const [end = ""] = /-\d+$|.{0,3}$/.exec(name) ?? [];
  let start = name.slice(0, -end.length);
  while (start !== "" && textWidth(context, `${start}…${end}`) > room) start = start.slice(0, -1);
  return `${start}…${end}`;
}

/** Draws as much of the text as fits into `room` pixels. */
export function clippedText(
  context: CanvasRenderingContext2D,
  text: string,
  x: number,
  y: number,
  room: number,
): void {
  const shown = room < 12 ? "" : fittedText(context, text, room);
  if (shown !== "") context.fillText(shown, x, y);
}
