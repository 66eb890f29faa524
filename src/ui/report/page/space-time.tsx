/** The space-time diagram of messages between nodes. */
import { useMemo } from "preact/hooks";
import type { RecordedMessage, RecordedWindow } from "../recording/format.ts";
import { drawCursor, timeScale } from "./draw-lanes.ts";
import {
  drawMessages,
  inSight,
  lineOf,
  type MessageDrawing,
  messagesHeight,
} from "./draw-messages.ts";
import { MessageCard } from "./message-card.tsx";
import { filterMessages, formatMessage } from "./message-filter.ts";
import { type Point, TimeCanvas } from "./time-canvas.tsx";
import { SERVERS, type Timeline } from "./timeline.ts";
import type { Result } from "./use-result.ts";
import { useView } from "./use-view.ts";
import type { ViewModel } from "./view-model.ts";

export interface SpaceTimeProps {
  readonly timeline: Timeline;
  readonly view: ViewModel;
  /** The messages that the page's state asks for, if the file does not hold them. */
  readonly loaded: Result<RecordedWindow>;
}

const GROUPS = {
  zookeeper: "ZooKeeper",
  controller: "controllers",
  broker: "brokers",
  client: "clients",
} as const;

export function SpaceTime({ timeline, view, loaded }: SpaceTimeProps) {
  const { state } = view;
  useView(view, () => {
    const { messageType, messagePartition, heartbeats, hidden } = state.value;
    const chosen = [messageType, messagePartition, heartbeats, hidden, view.message];
    return JSON.stringify([...chosen, view.window.from, farOff(view), outOfWindow(view)]);
  });
  const { window } = view;
  const { messageType, messagePartition, heartbeats, messagesAt } = state.value;
  const type = window.types.find((name) => name === messageType) ?? "";
  const partition = timeline.partitionsByName.get(messagePartition ?? "");
  const hidden = useMemo(() => hiddenNodes(timeline, view), [window, state.value.hidden]);
  const nodes = timeline.nodes.filter(({ id }) => !hidden.has(id));
  const messages = useMemo(
    () =>
      filterMessages(window, {
        type,
        partition: partition?.index ?? -1,
        heartbeats: heartbeats === true,
        hidden,
      }),
    [window, type, partition, heartbeats, hidden],
  );
  const drawing: MessageDrawing = { timeline, view, nodes, messages };
  const toggle = (ids: readonly number[]) => {
    const hide = ids.some((id) => !hidden.has(id));
    const next = timeline.nodes.filter(({ id }) => (ids.includes(id) ? hide : hidden.has(id)));
    state.set({ hidden: next.map(({ name }) => name) });
  };
  const isLoading = messagesAt !== null && loaded.value === undefined && loaded.error === undefined;
  return (
    <div class="space-time">
      <div class="filters">
        <label>
          type{" "}
          <select
            aria-label="Type of message"
            value={type}
            onChange={(e) => state.set({ messageType: e.currentTarget.value || null })}
          >
            <option value="">all</option>
            {[...window.types].sort().map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <label>
          partition{" "}
          <select
            aria-label="Partition of messages"
            value={partition?.name ?? ""}
            onChange={(e) => state.set({ messagePartition: e.currentTarget.value || null })}
          >
            <option value="">all</option>
            {timeline.recording.partitions.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <label>
          <input
            type="checkbox"
            checked={heartbeats === true}
            onChange={() => state.set({ heartbeats: heartbeats ? null : true })}
          />{" "}
          heartbeats
        </label>
        <fieldset class="nodes" aria-label="Nodes that are shown">
          {Object.entries(GROUPS).map(([group, words]) => {
            const ids = timeline.nodes
              .filter((node) => inGroup(node.group, group))
              .map(({ id }) => id);
            if (ids.length === 0) return null;
            return (
              <button
                key={group}
                type="button"
                aria-pressed={ids.some((id) => !hidden.has(id))}
                onClick={() => toggle(ids)}
              >
                {words}
              </button>
            );
          })}
          {timeline.nodes.map(({ id, name }) => (
            <button
              key={id}
              class="node"
              type="button"
              aria-pressed={!hidden.has(id)}
              onClick={() => toggle([id])}
            >
              {name}
            </button>
          ))}
        </fieldset>
      </div>
      <TimeCanvas
        id="messages"
        view={view.detail}
        height={messagesHeight(nodes)}
        label={`Messages between nodes, ${messages.length} in the recorded window. Here, up and down select the previous and the next one.`}
        rows={[]}
        onStep={(direction) => stepToMessage(drawing, direction)}
        draw={(canvas) => {
          drawMessages(canvas, drawing);
          drawCursor(canvas, timeScale(canvas, view.detail)(view.cursor));
        }}
        onPoint={(point) => {
          view.hover(nearest(drawing, point));
          const message = window.messages[view.hovered ?? -1];
          return message === undefined ? null : formatMessage(timeline, window, message);
        }}
        onClick={(point) => {
          const message = nearest(drawing, point);
          if (message !== null) state.set({ message });
          return message !== null;
        }}
      />
      <p class="note hints">
        <span>
          <i class="sign arrow produce" /> produce
        </span>
        <span>
          <i class="sign arrow fetch" /> fetch
        </span>
        <span>
          <i class="sign arrow control" /> controller, ISR
        </span>
        <span>
          <i class="sign arrow keeper" /> ZooKeeper, quorum
        </span>
        <span>
          <i class="sign arrow other" /> other
        </span>
        <span>✕ never arrived</span>
        {farOff(view) && (
          <button
            type="button"
            onClick={() =>
              state.set({ ...view.cursorAt(timeline.recording.focus.at), closeUp: null })
            }
          >
            Zoom to the key event
          </button>
        )}
        {outOfWindow(view) && (
          <button
            type="button"
            id="load-window"
            aria-disabled={isLoading}
            onClick={() => isLoading || state.set({ messagesAt: view.cursor, message: null })}
          >
            {isLoading ? "Running the trial again…" : "Load the messages around the cursor"}
          </button>
        )}
        {loaded.error !== undefined && (
          <span class="bad" role="alert">
            {loaded.error}
          </span>
        )}
      </p>
      <MessageCard timeline={timeline} view={view} />
    </div>
  );
}

/** Nodes without messages in the window start out hidden. */
function hiddenNodes(timeline: Timeline, { window, state }: ViewModel): ReadonlySet<number> {
  const heard = new Set(window.messages.flatMap(([, , from, to]) => [from, to]));
  const unheard = timeline.nodes.filter(
    ({ id, name, group }) =>
      state.value.hidden?.includes(name) ?? (!heard.has(id) && !SERVERS.includes(group)),
  );
  return new Set(unheard.map(({ id }) => id));
}

function farOff(view: ViewModel): boolean {
  return view.detail.to - view.detail.from > 3e6;
}

function outOfWindow(view: ViewModel): boolean {
  return view.cursor < view.window.from || view.cursor > view.window.to;
}

function inGroup(group: string, wanted: string): boolean {
  return wanted === "client" ? !SERVERS.includes(group) : group === wanted;
}

/** Selects the neighbor of the selected message, or of the cursor. Returns the height of its sender. */
function stepToMessage(
  { view, nodes, messages }: MessageDrawing,
  direction: 1 | -1,
): number | null {
  const messageOf = (number: number) => view.window.messages[number] as RecordedMessage;
  const { cursor, message: selected } = view;
  const isAtCursor = selected !== null && view.window.messages[selected]?.[0] === cursor;
  const isAhead = (number: number): boolean =>
    isAtCursor
      ? (number - selected) * direction > 0
      : (messageOf(number)[0] - cursor) * direction >= 0;
  const message = direction > 0 ? messages.find(isAhead) : messages.findLast(isAhead);
  if (message === undefined) return null;
  const [sentAt, , from] = messageOf(message);
  view.state.adjust({ ...view.cursorAt(sentAt), message });
  return lineOf(nodes).get(from) ?? null;
}

/** The arrow at a point. Of several, it is the selected one. */
function nearest(drawing: MessageDrawing, { x: px, y: py, canvas }: Point): number | null {
  const { view, nodes } = drawing;
  const x = timeScale(canvas, view.detail);
  const lines = lineOf(nodes);
  let best: number | null = null;
  let distance = 7;
  for (const number of inSight(drawing)) {
    const [sentAt, arrivedAt, from, to] = view.window.messages[
      number
    ] as (typeof view.window.messages)[number];
    const y1 = lines.get(from);
    const y2 = lines.get(to);
    if (y1 === undefined || y2 === undefined) continue;
    const x1 = x(sentAt);
    const x2 = arrivedAt < 0 ? x1 + Math.min(60, Math.abs(y2 - y1) / 2) : x(arrivedAt);
    const end = arrivedAt < 0 ? y1 + (y2 - y1) * 0.55 : y2;
    const length = (x2 - x1) ** 2 + (end - y1) ** 2;
    const share = Math.max(
      0,
      Math.min(1, ((px - x1) * (x2 - x1) + (py - y1) * (end - y1)) / length),
    );
    const away = Math.hypot(px - x1 - share * (x2 - x1), py - y1 - share * (end - y1));
    if (away < 1 && number === view.message) return number;
    if (away < distance) {
      distance = away;
      best = number;
    }
  }
  return best;
}
