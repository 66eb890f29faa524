/** The timeline, scaled by activity rather than by time. It can be dragged, stepped and played. */

import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { useWidth } from "../../shared/use-width.ts";
import type { News } from "../engine/tape.ts";
import { actWords } from "../state/acts.ts";
import { SLOWER_BY, SPEEDS } from "../state/player.ts";
import { commandWords } from "../texts/wording.ts";
import { type Painter, useShared } from "./context.ts";
import { Totals } from "./totals.tsx";

/** A finger that has moved this many pixels sideways drags the timeline. Otherwise it may be scrolling. */
const DRAG_FROM = 8;

/** Publishes the bar's height, so that the style sheet can keep other things above it. */
function useHeight() {
  const bar = useRef<HTMLElement>(null);
  useEffect(() => {
    const element = bar.current as HTMLElement;
    const observer = new ResizeObserver(() =>
      document.documentElement.style.setProperty("--bar", `${element.offsetHeight}px`),
    );
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return bar;
}

interface Props {
  readonly onFrame: (painter: Painter) => () => void;
  /** Shown above the timeline, where it is always in view. */
  readonly children: ComponentChildren;
}

export function TimeBar({ onFrame, children }: Props) {
  const { session, texts } = useShared();
  const { ui } = texts;
  const { player, place } = session;
  const speed = () => {
    session.show({ speed: SPEEDS[(SPEEDS.indexOf(place.speed) + 1) % SPEEDS.length] as number });
  };
  return (
    <footer class="time" ref={useHeight()}>
      {children}
      <Totals />
      <button type="button" aria-label={ui.back} title={ui.back} onClick={() => session.move(-1)}>
        <Icon path="M11 3v10L4 8zM3 3h1.6v10H3z" />
      </button>
      <button
        type="button"
        class="main"
        aria-label={player.playing ? ui.pause : ui.play}
        onClick={() => session.toggle()}
      >
        <Icon path={player.playing ? "M4 3h3v10H4zM9 3h3v10H9z" : "M4 2.5v11l9-5.5z"} />
      </button>
      <button
        type="button"
        aria-label={ui.forward}
        title={ui.forward}
        onClick={() => session.move(1)}
      >
        <Icon path="M5 3v10l7-5zM11.4 3H13v10h-1.6z" />
      </button>
      <Track onFrame={onFrame} />
      <button type="button" class="speed" aria-label={`${ui.speed} ${place.speed}`} onClick={speed}>
        {place.speed === 0.5 ? "½" : place.speed}×
      </button>
      <Clock onFrame={onFrame} />
    </footer>
  );
}

function Icon({ path }: { readonly path: string }) {
  return (
    <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true">
      <path d={path} fill="currentColor" />
    </svg>
  );
}

function Clock({ onFrame }: { readonly onFrame: (painter: Painter) => () => void }) {
  const { session, texts, say } = useShared();
  const time = useRef<HTMLSpanElement>(null);
  const { playing, skips } = session.player;
  useEffect(
    () =>
      onFrame(() => {
        const words = `${(session.player.t / 1_000_000).toFixed(4)} s`;
        if (time.current !== null && time.current.textContent !== words)
          time.current.textContent = words;
      }),
    [onFrame, session],
  );
  const count = Math.round(SLOWER_BY / session.place.speed);
  const pace = say(texts.ui.slower, { count: count.toLocaleString(document.documentElement.lang) });
  return (
    <p class="clock">
      <span ref={time} />
      <small>{!playing ? texts.ui.still : skips > 0 ? texts.ui.skips : pace}</small>
    </p>
  );
}

interface Mark {
  readonly t: number;
  readonly description: string;
  readonly acted: boolean;
}

/** Marks for the user's actions and the cluster's reactions. */
function useMarks(): Mark[] {
  const { session, texts, say } = useShared();
  const reported = (news: News): string | null => {
    const template = texts.marks[news.kind];
    if (template === undefined) return null;
    if (news.kind === "leads") return say(template, { count: news.broker });
    if (news.kind === "controller") return say(template, { value: news.node });
    return say(template, { value: "word" in news ? news.word : "" });
  };
  const { course, blocks } = session.main;
  // A story's own commands come first.
  const outcomes = course.frames.at(-1)?.commands.slice(blocks.at(-1) ?? 0) ?? [];
  const acts = session.place.actions.map(([t, command], i) => {
    const label = actWords(texts, command, true);
    const outcome = outcomes[i];
    return {
      t,
      description: outcome ? commandWords(texts, outcome, label)[0] : label,
      acted: true,
    };
  });
  const news = course.news.flatMap((one) => {
    const description = reported(one);
    return description === null ? [] : [{ t: one.t, description, acted: false }];
  });
  return [...acts, ...news];
}

function Track({ onFrame }: { readonly onFrame: (painter: Painter) => () => void }) {
  const { session, texts } = useShared();
  const [track, width] = useWidth<HTMLDivElement>();
  const marks = useMarks();
  useEffect(
    () =>
      onFrame(() => {
        const place = session.runs.line.placeOf(session.player.t);
        track.current?.style.setProperty("--at", place.toFixed(4));
      }),
    [onFrame, session],
  );
  const seek = (event: PointerEvent) => {
    const { left, width } = (track.current as HTMLElement).getBoundingClientRect();
    session.go(session.runs.line.timeAt((event.clientX - left) / width));
  };
  /** Where a finger went down, until it turns out to be dragging. */
  const touchedAt = useRef<number | null>(null);
  const taken: (readonly [number, number])[] = [];
  const { t } = session.player;
  return (
    <div
      class="track"
      ref={track}
      role="slider"
      tabIndex={0}
      aria-label={texts.ui.time}
      aria-valuemin={0}
      aria-valuemax={Math.round(session.runs.now / 1000)}
      aria-valuenow={Math.round(t / 1000)}
      aria-valuetext={`${(t / 1_000_000).toFixed(3)} s`}
      onKeyDown={(event) => {
        if (event.key === "Home") session.go(0);
        else if (event.key === "End") session.go(session.runs.now);
        else if (event.key === "ArrowUp") session.move(1);
        else if (event.key === "ArrowDown") session.move(-1);
        else return;
        event.preventDefault();
      }}
      onPointerDown={(event) => {
        event.currentTarget.setPointerCapture(event.pointerId);
        touchedAt.current = event.pointerType === "touch" ? event.clientX : null;
        if (touchedAt.current === null) seek(event);
      }}
      onPointerMove={(event) => {
        if (!event.currentTarget.hasPointerCapture(event.pointerId)) return;
        if (Math.abs(event.clientX - (touchedAt.current ?? Infinity)) < DRAG_FROM) return;
        touchedAt.current = null;
        seek(event);
      }}
      onPointerUp={(event) => {
        if (touchedAt.current !== null) seek(event);
      }}
    >
      <i class="past" />
      {marks.map(({ t: at, description, acted }, i) => {
        const place = session.runs.line.placeOf(at);
        const half = description.length * 3.3 + 6;
        const x = place * width;
        const room =
          x - half > -12 &&
          x + half < width + 12 &&
          taken.every(([a, b]) => x + half < a || x - half > b);
        if (room) taken.push([x - half, x + half]);
        return (
          <span
            key={`${at} ${i}`}
            class={acted ? "mark acted" : "mark"}
            style={{ "--place": place }}
          >
            {room ? description : ""}
          </span>
        );
      })}
      <i class="knob" />
    </div>
  );
}
