/** Types shared by the code that draws on a canvas. */
import type { Palette } from "./palette.ts";

export interface Viewport {
  readonly from: number;
  readonly to: number;
  readonly cursor: number;
  readonly offset?: number | null;
  /** The time range that the message diagram shows. */
  readonly detail?: { readonly from: number; readonly to: number };
}

export interface Canvas {
  readonly context: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  /** The x coordinate of the plot area, to the right of the labels. */
  readonly left: number;
  readonly palette: Palette;
}
