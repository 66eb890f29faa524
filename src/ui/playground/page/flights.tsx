/** Animates in-flight messages. Each is one element that moves without a re-render. */
import { useEffect, useRef } from "preact/hooks";
import type { Flight, Frame } from "../engine/tape.ts";
import { endOf } from "../state/player.ts";
import { fill, type Texts } from "../texts/texts.ts";
import { type Painter, useShared } from "./context.ts";
import type { Side } from "./runs.ts";

interface Props {
  readonly side: Side;
  readonly onFrame: (painter: Painter) => () => void;
  /** Changes when the rows may have moved. */
  readonly rows: string;
}

/** Responses travel on the right of the wire, and requests on the left. */
const ANSWERS = ["ok", "error", "data", "mark"];

function stopOf(machine: string, clients: Frame["clients"]): string {
  if (/^(ctl|zk)\d/.test(machine)) return "deciders";
  if (/^b\d/.test(machine)) return machine;
  // Manual requests come from an unnamed machine.
  const writes = (clients[machine]?.type ?? "producer") === "producer";
  return writes ? "producer" : "group";
}

class Air {
  readonly #layer: HTMLElement;
  readonly #texts: Texts;
  readonly #shown = new Map<number, HTMLElement>();
  #stops = new Map<string, readonly [x: number, y: number]>();
  #measured = 0;

  constructor(layer: HTMLElement, texts: Texts) {
    this.#layer = layer;
    this.#texts = texts;
  }

  clear(): void {
    this.#layer.replaceChildren();
    this.#shown.clear();
  }

  /** Rows resize with their contents, so measure them periodically instead of on every frame. */
  #measure(): void {
    const now = performance.now();
    if (now - this.#measured < 250) return;
    this.#measured = now;
    const board = this.#layer.parentElement as HTMLElement;
    const origin = board.getBoundingClientRect();
    this.#stops = new Map();
    for (const stop of board.querySelectorAll<HTMLElement>("[data-at]")) {
      const { left, top, width, height } = stop.getBoundingClientRect();
      const place = [left - origin.left + width / 2, top - origin.top + height / 2] as const;
      this.#stops.set(stop.dataset["at"] as string, place);
    }
  }

  draw(flights: readonly Flight[], t: number, clients: Frame["clients"]): void {
    if (flights.length > 0) this.#measure();
    const gone = new Set(this.#shown.keys());
    for (const flight of flights) {
      const from = this.#stops.get(stopOf(flight.from, clients));
      const to = this.#stops.get(stopOf(flight.to, clients));
      if (from === undefined || to === undefined || from === to) continue;
      gone.delete(flight.id);
      const element = this.#shown.get(flight.id) ?? this.#make(flight);
      move(element, flight, t, [from, to]);
    }
    for (const id of gone) {
      this.#shown.get(id)?.remove();
      this.#shown.delete(id);
    }
  }

  #make({ id, kind, description, value }: Flight): HTMLElement {
    const element = document.createElement("span");
    element.className = `flight ${kind}`;
    const words = fill(this.#texts, this.#texts.flies[description] ?? "{value}", { value });
    element.textContent = words;
    this.#layer.append(element);
    this.#shown.set(id, element);
    return element;
  }
}

function move(
  element: HTMLElement,
  flight: Flight,
  t: number,
  [from, to]: readonly [readonly [number, number], readonly [number, number]],
): void {
  const part = Math.min(1, Math.max(0, (t - flight.sent) / (endOf(flight) - flight.sent)));
  const eased = part * part * (3 - 2 * part);
  const side = ANSWERS.includes(flight.kind) ? 1 : -1;
  const width = element.parentElement?.parentElement?.clientWidth ?? 0;
  const bulge = (width < 640 ? 10 : 38) * side * Math.sin(Math.PI * eased);
  const x = from[0] + (to[0] - from[0]) * eased + bulge;
  const y = from[1] + (to[1] - from[1]) * eased;
  element.style.transform = `translate(${x.toFixed(1)}px, ${y.toFixed(1)}px) translate(-50%, -50%)`;
  // Lost messages fade out in flight.
  element.style.opacity = flight.arrived === null ? String(1 - eased) : "1";
}

export function Flights({ side, onFrame, rows }: Props) {
  const { session, texts } = useShared();
  const layer = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const air = new Air(layer.current as HTMLElement, texts);
    const end = onFrame(() => {
      const { t } = session.player;
      const clients = side.course.frameAt(t)?.clients ?? {};
      air.draw(side.sights.flyingAt(t), t, clients);
    });
    return () => {
      end();
      air.clear();
    };
  }, [side, onFrame, texts, session, rows]);
  return <div class="air" ref={layer} aria-hidden="true" />;
}
