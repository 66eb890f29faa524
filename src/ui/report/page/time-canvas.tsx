/**
 * A canvas with a time axis that supports panning and zooming by mouse, keyboard and touch.
 *
 * d3-zoom handles the gestures. The view model owns the range, so that all canvases move together.
 */
import { select } from "d3-selection";
import { type D3ZoomEvent, type ZoomBehavior, zoom, zoomIdentity } from "d3-zoom";
import { useEffect, useRef } from "preact/hooks";
import type { Canvas } from "./canvas.ts";
import { KEYS_HELP, moveByKey } from "./canvas-keys.ts";
import { type Box, timeScale } from "./draw-lanes.ts";
import { readPalette } from "./palette.ts";
import type { Span } from "./view-model.ts";

export interface TimeCanvasProps {
  readonly view: Span;
  readonly height: number;
  readonly label: string;
  readonly id: string;
  /** Redraws the whole canvas. */
  readonly draw: (canvas: Canvas) => void;
  /** The rows that the keys up and down go through. */
  readonly rows: readonly Box[];
  /** Takes those keys in place of the rows. It returns the height to read at. */
  readonly onStep?: (direction: 1 | -1) => number | null;
  /** Returns a description of what is at a point, for the tooltip. */
  readonly onPoint: (point: Point) => string | null;
  /** Handles a click, a tap or Enter. Returns true to keep the cursor from moving. */
  readonly onClick?: (point: Point) => boolean;
}

export interface Point {
  readonly x: number;
  readonly y: number;
  /** The time at `x`, or null over the labels. */
  readonly at: number | null;
  readonly canvas: Canvas;
}

export function labelWidth(width: number): number {
  return width < 600 ? 78 : 104;
}

export function TimeCanvas(props: TimeCanvasProps) {
  const element = useRef<HTMLCanvasElement>(null);
  const tip = useRef<HTMLDivElement>(null);
  const stage = useRef<Stage | null>(null);
  /** The height at which the keyboard reads. */
  const reading = useRef<number | null>(null);
  const latest = useRef(props);
  latest.current = props;

  useEffect(() => {
    stage.current = new Stage(element.current as HTMLCanvasElement, () => latest.current);
    return () => stage.current?.dispose();
  }, []);

  // Redraw when the properties change. The stage handles changes to the view model.
  useEffect(() => stage.current?.redraw());

  const describe = (point: Point | undefined): void => {
    const box = tip.current as HTMLDivElement;
    box.textContent = (point && latest.current.onPoint(point)) ?? "";
    if (point !== undefined) placeTip(box, point);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const { key } = event;
    if (key === "Escape") describe(undefined);
    const isVertical = key === "ArrowUp" || key === "ArrowDown";
    if (!isVertical && key !== "Enter" && !moveByKey(event, props.view)) return;
    event.preventDefault();
    const y = heightAfter(props, reading.current, isVertical ? (key === "ArrowUp" ? -1 : 1) : 0);
    reading.current = y;
    const point = y === null ? undefined : stage.current?.pointAtCursor(y);
    if (key === "Enter" && point !== undefined) props.onClick?.({ ...point, x: 0, at: null });
    describe(point);
  };

  return (
    <div class="time-canvas">
      <canvas
        ref={element}
        id={props.id}
        tabIndex={0}
        role="img"
        aria-label={`${props.label} ${KEYS_HELP}`}
        style={{ height: `${props.height}px` }}
        onPointerMove={(event) =>
          describe(event.pointerType === "touch" ? undefined : stage.current?.pointOf(event))
        }
        onPointerLeave={() => describe(undefined)}
        onBlur={() => describe(undefined)}
        onKeyDown={onKeyDown}
        onClick={(event) => {
          const point = stage.current?.pointOf(event);
          if (point === undefined) return;
          if (!props.onClick?.(point) && point.at !== null) props.view.moveTo(point.at);
          // A finger cannot hover.
          describe(point);
        }}
      />
      <div class="tip" ref={tip} aria-live="polite" />
    </div>
  );
}

/** Returns the height at which the keyboard reads after it has moved up or down by a row, or by none. */
function heightAfter(
  { rows, onStep }: TimeCanvasProps,
  y: number | null,
  direction: -1 | 0 | 1,
): number | null {
  if (onStep !== undefined) return direction === 0 ? y : onStep(direction);
  const current = rows.findLastIndex((row) => y !== null && row.y <= y);
  const row = rows[Math.max(0, Math.min(rows.length - 1, current + direction))];
  return row === undefined ? null : row.y + row.height / 2;
}

function placeTip({ style }: HTMLElement, { x, y, canvas: { width } }: Point): void {
  const isRight = x > width / 2;
  style.left = isRight ? "auto" : `${x + 14}px`;
  style.right = isRight ? `${width - x + 14}px` : "auto";
  style.top = `${y + 16}px`;
}

/** A finger pans once it has moved this many pixels sideways. */
const SWIPE_FROM = 10;

/** Converts a wheel event to a zoom exponent: 0.5 per notch, and less on a touchpad. */
function zoomStep({ deltaY, deltaMode }: WheelEvent): number {
  const pixels = deltaMode === 0 ? deltaY : deltaY * 30;
  return -Math.max(-0.5, Math.min(0.5, pixels * 0.01));
}

/** Manages one canvas: its size, gestures and redraws. */
class Stage {
  readonly #element: HTMLCanvasElement;
  readonly #props: () => TimeCanvasProps;
  readonly #zoom: ZoomBehavior<HTMLCanvasElement, unknown>;
  readonly #release: () => void;
  readonly #resize: ResizeObserver;
  readonly #theme = matchMedia("(prefers-color-scheme: dark)");
  // Print always uses the light theme.
  readonly #print = matchMedia("print");
  #palette = readPalette();
  #frame = 0;
  /** Where the only finger on the canvas went down, or was when it last panned. */
  #finger: { readonly x: number; readonly y: number; readonly isPanning: boolean } | null = null;
  readonly #repaint = () => {
    this.#palette = readPalette();
    this.draw();
  };

  constructor(element: HTMLCanvasElement, props: () => TimeCanvasProps) {
    this.#element = element;
    this.#props = props;
    this.#zoom = zoom<HTMLCanvasElement, unknown>()
      .filter((event: Event) => this.#isOurs(event))
      .wheelDelta(zoomStep)
      .on("zoom", (event: D3ZoomEvent<HTMLCanvasElement, unknown>) => this.#zoomed(event));
    select(element).call(this.#zoom).on("dblclick.zoom", null);
    element.addEventListener(
      "pointerdown",
      ({ pointerType, isPrimary, clientX: x, clientY: y }) => {
        this.#finger = pointerType === "touch" && isPrimary ? { x, y, isPanning: false } : null;
      },
    );
    element.addEventListener("pointermove", (event) => this.#swiped(event));
    this.#release = props().view.subscribe(() => this.redraw());
    this.#resize = new ResizeObserver(() => this.draw());
    this.#resize.observe(element);
    this.#theme.addEventListener("change", this.#repaint);
    this.#print.addEventListener("change", this.#repaint);
    addEventListener("trial-theme", this.#repaint);
  }

  dispose(): void {
    cancelAnimationFrame(this.#frame);
    this.#release();
    this.#resize.disconnect();
    this.#theme.removeEventListener("change", this.#repaint);
    this.#print.removeEventListener("change", this.#repaint);
    removeEventListener("trial-theme", this.#repaint);
  }

  /**
   * The plain wheel scrolls the page. With Ctrl, which a touchpad pinch also sends, it zooms. With
   * Shift or sideways, it pans. Two fingers zoom, and one is left to the page and to `#swiped`.
   */
  #isOurs(event: Event): boolean {
    if (event.type === "touchstart") return (event as TouchEvent).touches.length > 1;
    if (event instanceof WheelEvent) {
      if (event.ctrlKey || event.metaKey) return true;
      const sideways = Math.abs(event.deltaX) > Math.abs(event.deltaY);
      if (sideways || event.shiftKey) {
        event.preventDefault();
        const by = (event.deltaX || event.deltaY) / this.#width();
        this.#props().view.pan(by);
      }
      return false;
    }
    return !(event instanceof MouseEvent && event.button !== 0);
  }

  /** A sideways swipe pans. The browser takes a vertical one, and scrolls the page. */
  #swiped({ pointerType, clientX: x, clientY: y }: PointerEvent): void {
    const finger = this.#finger;
    if (finger === null || pointerType !== "touch") return;
    const sideways = Math.abs(x - finger.x);
    if (!finger.isPanning && sideways < Math.max(SWIPE_FROM, Math.abs(y - finger.y))) return;
    this.#finger = { x, y, isPanning: true };
    this.#props().view.pan((finger.x - x) / this.#width());
  }

  #width(): number {
    const { clientWidth } = this.#element;
    return Math.max(1, clientWidth - labelWidth(clientWidth));
  }

  #zoomed({ transform, sourceEvent }: D3ZoomEvent<HTMLCanvasElement, unknown>): void {
    if (sourceEvent == null) return;
    const { view } = this.#props();
    const left = labelWidth(this.#element.clientWidth);
    const perPixel = view.end / this.#width();
    const from = (left - transform.x - left * transform.k) / transform.k;
    const span = view.end / transform.k;
    view.look(from * perPixel, from * perPixel + span);
  }

  /** Synchronizes d3-zoom with the view model's range. */
  #follow(): void {
    const { view } = this.#props();
    const left = labelWidth(this.#element.clientWidth);
    const k = view.end / (view.to - view.from);
    const x = left - left * k - (view.from * k * this.#width()) / view.end;
    (this.#element as HTMLCanvasElement & { __zoom: unknown }).__zoom = zoomIdentity
      .translate(x, 0)
      .scale(k);
    this.#zoom.scaleExtent([1, view.end / 200]);
  }

  canvas(): Canvas {
    const { clientWidth } = this.#element;
    return {
      context: this.#element.getContext("2d") as CanvasRenderingContext2D,
      width: clientWidth,
      height: this.#props().height,
      left: labelWidth(clientWidth),
      palette: this.#palette,
    };
  }

  pointOf({ offsetX: x, offsetY: y }: MouseEvent): Point {
    const canvas = this.canvas();
    const at = x < canvas.left ? null : timeScale(canvas, this.#props().view).invert(x);
    return { x, y, at, canvas };
  }

  pointAtCursor(y: number): Point {
    const canvas = this.canvas();
    const { view } = this.#props();
    const x = timeScale(canvas, view).clamp(true)(view.cursor);
    return { x, y, at: view.cursor, canvas };
  }

  /** Draws in the next frame. */
  redraw(): void {
    cancelAnimationFrame(this.#frame);
    this.#frame = requestAnimationFrame(() => this.draw());
  }

  draw(): void {
    const element = this.#element;
    const { clientWidth } = element;
    if (clientWidth === 0) return;
    const { height, draw } = this.#props();
    const ratio = devicePixelRatio || 1;
    const wide = Math.round(clientWidth * ratio);
    const high = Math.round(height * ratio);
    if (element.width !== wide || element.height !== high) {
      element.width = wide;
      element.height = high;
    }
    const canvas = this.canvas();
    canvas.context.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.#follow();
    draw(canvas);
  }
}
