/** The toolbar for stepping and zooming. Every button has a keyboard shortcut. */
import { useEffect, useState } from "preact/hooks";
import { parseDuration } from "../../../sim/time.ts";
import { moveByKey } from "./canvas-keys.ts";
import { digitsFor, seconds } from "./format.ts";
import type { Timeline } from "./timeline.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

export interface ToolbarProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
}

const ZOOM_KEYS = ["+", "=", "-", "0"];

export function Toolbar({ timeline, view }: ToolbarProps) {
  useView(view, () => `${view.cursor} ${view.node}`);
  const step = (forward: boolean, every: boolean) => stepFrom(timeline, view, { forward, every });
  useEffect(() => {
    const listen = (event: KeyboardEvent) => {
      const { target } = event;
      if (target instanceof HTMLElement && /^(INPUT|SELECT|TEXTAREA)$/.test(target.tagName)) return;
      if (event.ctrlKey || event.metaKey || event.altKey || event.defaultPrevented) return;
      if (ZOOM_KEYS.includes(event.key)) moveByKey(event, view);
      const forward = event.key === "]" || event.key === "." || event.key === "n";
      const back = event.key === "[" || event.key === "," || event.key === "p";
      if (!forward && !back) return;
      stepFrom(timeline, view, { forward, every: ".,".includes(event.key), isHeld: event.repeat });
      event.preventDefault();
    };
    addEventListener("keydown", listen);
    return () => removeEventListener("keydown", listen);
  });
  const last = timeline.transitionFrom(view.cursor + 1, false, view.node);
  return (
    <div class="toolbar" role="toolbar" aria-label="Step and zoom">
      <span class="group">
        <button type="button" title="Previous transition ( [ )" onClick={() => step(false, false)}>
          « transition
        </button>
        <button type="button" title="Previous event ( , )" onClick={() => step(false, true)}>
          ‹ event
        </button>
        <button type="button" title="Next event ( . )" onClick={() => step(true, true)}>
          event ›
        </button>
        <button type="button" title="Next transition ( ] )" onClick={() => step(true, false)}>
          transition »
        </button>
      </span>
      <label>
        of{" "}
        <select
          aria-label="Whose steps"
          value={timeline.nodes[view.node ?? -1]?.name ?? ""}
          onChange={({ currentTarget }) => view.state.set({ node: currentTarget.value || null })}
        >
          <option value="">all nodes</option>
          {timeline.nodes.map(({ id, name }) => (
            <option key={id} value={name}>
              {name}
            </option>
          ))}
        </select>
      </label>
      <span class="group">
        <button
          type="button"
          aria-label="Zoom in"
          title="Zoom in ( + , or Ctrl and wheel )"
          onClick={() => view.zoom(0.5)}
        >
          +
        </button>
        <button
          type="button"
          aria-label="Zoom out"
          title="Zoom out ( - , or Ctrl and wheel )"
          onClick={() => view.zoom(2)}
        >
          −
        </button>
        <button type="button" title="Whole trial ( 0 )" onClick={() => view.look(0, view.end)}>
          all
        </button>
        <button
          type="button"
          title="Zoom to the range of the message diagram"
          onClick={() => view.look(view.detail.from, view.detail.to)}
        >
          close-up
        </button>
      </span>
      <TimeField view={view} />
      <SpanLabel view={view} />
      <span class="now">
        <b class="time">{seconds(view.cursor)}</b>{" "}
        {last !== null && view.cursor - last[0] < 1
          ? `${timeline.nodes[last[1]]?.name} ${last[4]}`
          : ""}
      </span>
    </div>
  );
}

/** Moves the cursor to a typed time. A number without a unit is seconds. */
function TimeField({ view }: { readonly view: ViewModel }) {
  const [problem, setProblem] = useState("");
  const go = (text: string): void => {
    const at = parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text);
    if (at === null) {
      setProblem(`expected a time such as 12.3s, found "${text}"`);
      return;
    }
    setProblem(at > view.end ? `the trial ends at ${seconds(view.end, 3)}` : "");
    view.moveTo(at);
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        go(String(new FormData(event.currentTarget).get("time")).replaceAll(" ", ""));
      }}
    >
      <input id="go-to" name="time" size={7} placeholder="12.3s" aria-label="Time to go to" />{" "}
      <button type="submit">go</button>{" "}
      {problem !== "" && (
        <span class="bad" role="alert">
          {problem}
        </span>
      )}
    </form>
  );
}

/** Shows the visible time range. */
function SpanLabel({ view }: { readonly view: ViewModel }) {
  useView(view, () => `${view.from} ${view.to}`);
  const digits = digitsFor(view.to - view.from);
  const whole = view.from <= 0 && view.to >= view.end;
  return (
    <output class="span" aria-live="off">
      {seconds(view.from, digits)} – {seconds(view.to, digits)}
      {whole ? "" : ` of ${seconds(view.end, 1)}`}
    </output>
  );
}

interface Step {
  readonly forward: boolean;
  /** True for any event, and false for a state change. */
  readonly every: boolean;
  /** True while a key is held down. */
  readonly isHeld?: boolean;
}

/** Moves to the next state change or event, optionally of the selected node. */
function stepFrom(timeline: Timeline, view: ViewModel, { forward, every, isHeld }: Step): void {
  const moveTo = (at: number): void => view.state[isHeld ? "adjust" : "set"](view.cursorAt(at));
  const transition = timeline.transitionFrom(view.cursor, forward, view.node)?.[0];
  if (!every) {
    if (transition !== undefined) moveTo(transition);
    return;
  }
  const { cursor, node: stepped } = view;
  let best = transition ?? (forward ? Number.POSITIVE_INFINITY : -1);
  const consider = (at: number, node: number) => {
    if (at < 0 || (stepped !== null && node !== stepped)) return;
    if (forward ? at > cursor && at < best : at < cursor && at > best) best = at;
  };
  const { messages, observations } = view.window;
  for (const [sentAt, arrivedAt, from, to] of messages) {
    consider(sentAt, from);
    consider(arrivedAt, to);
  }
  for (const [at, node] of observations) consider(at, node);
  if (Number.isFinite(best) && best >= 0) moveTo(best);
}
