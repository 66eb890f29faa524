/**
 * The board: who has what, and what each believes, beside what is decided. Messages fly along the wire in its
 * middle; the sentence above says what everybody waits for.
 */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { brokersOf, type Course } from "../state/course.ts";
import { why } from "../state/why.ts";
import { BrokerRow } from "./broker-row.tsx";
import { GroupRow, ProducerRow } from "./client-rows.tsx";
import { type Painter, type Sight, spanWords, useShared } from "./context.ts";
import { DashboardRow, DecidersRow } from "./decider-rows.tsx";
import { Flights } from "./flights.tsx";
import type { Side } from "./session.ts";

interface Props {
  readonly side: Side;
  readonly onFrame: (painter: Painter) => () => void;
}

/** Pixels beside the wire, for logs. */
function useWidth() {
  const board = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(500);
  useLayoutEffect(() => {
    const element = board.current;
    if (element === null) return;
    const measure = () => {
      const beside = getComputedStyle(element).getPropertyValue("--beside");
      setWidth(element.clientWidth - Number.parseFloat(beside));
    };
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    measure();
    return () => observer.disconnect();
  }, []);
  return { board, width };
}

/** Pixels that a record takes, with the space behind it: as in the style sheet. */
const STEP = 50;
const MOST_RECORDS = 14;

/** So many records of a log have room; logs of many partitions stand in two columns where they can. */
function roomOf(width: number, partitions: number): Pick<Sight, "room" | "columns"> {
  const columns = partitions > 2 && width > 500 ? 2 : 1;
  const number = partitions > 1 ? 34 : 0;
  const room = Math.floor((width / columns - number) / STEP);
  return { columns, room: Math.max(3, Math.min(MOST_RECORDS, room)) };
}

export function Board({ side, onFrame }: Props) {
  const { session, texts } = useShared();
  const { board, width } = useWidth();
  const { t } = session.player;
  const { course, settings } = side;
  const frame = course.frameAt(t);
  const compares = session.sides.length > 1;
  return (
    <section class="side" aria-label={texts.ui.board}>
      {compares ? <SideHead side={side} /> : null}
      <Sentence side={side} />
      <Legend />
      <div class="board" ref={board}>
        {frame === null ? (
          <p class="starting">{texts.ui.starting}</p>
        ) : (
          <Rows
            sight={{
              ...{ side, frame, t, min: session.minAt(side, t) },
              ...roomOf(width, frame.partitions.length),
            }}
          />
        )}
        <Flights
          side={side}
          onFrame={onFrame}
          rows={`${settings.brokers} ${width} ${frame === null}`}
        />
      </div>
    </section>
  );
}

function Rows({ sight }: { readonly sight: Sight }) {
  const { frame, side, t } = sight;
  const shown = brokersOf(frame).filter(
    (id) => id <= side.settings.brokers || hasStarted(side.course, id, t),
  );
  return (
    <>
      <ProducerRow sight={sight} />
      {shown.map((id) => (
        <BrokerRow key={id} sight={sight} id={id} />
      ))}
      {frame.groups.length > 0 ? <GroupRow sight={sight} /> : null}
      <DecidersRow sight={sight} />
      <DashboardRow sight={sight} />
    </>
  );
}

/** Those that were never started are not there yet. */
function hasStarted(course: Course, broker: number, t: number): boolean {
  return course.of("node", t).some(({ node, life }) => node === `b${broker}` && life === "up");
}

function Legend() {
  const { ui } = useShared().texts;
  return (
    <p class="legend" title={ui.legendSays}>
      <i class="committed" /> {ui.legendCommitted} <i class="open" /> {ui.legendOpen}{" "}
      <i class="line" /> {ui.legendMark}
    </p>
  );
}

/** What differs from the other side. */
function SideHead({ side }: { readonly side: Side }) {
  const { session, texts } = useShared();
  if (side.name !== "") return <h2 class="side-head">{side.name}</h2>;
  const [first, second] = session.sides.map(({ settings }) => settings);
  const own = Object.entries(side.settings);
  const different = own.filter(
    ([key]) => first?.[key as keyof typeof first] !== second?.[key as keyof typeof second],
  );
  return (
    <h2 class="side-head">
      {different.map(([key, value]) => `${texts.settings[key]} = ${value}`).join(", ")}
    </h2>
  );
}

/** The subtitle of the board, and its voice. */
function Sentence({ side }: { readonly side: Side }) {
  const { session, texts, say } = useShared();
  const { t, skips } = session.player;
  const sentence = why(side.course, t, session.minAt(side, t));
  const [headline = "", more = ""] = texts.description[sentence.name] ?? [sentence.name];
  const facts = { ...sentence };
  return (
    <div class="sentence" role="status" aria-live="polite" aria-atomic="true">
      <p class="headline">{say(headline, facts)}</p>
      <p class="more">
        {say(more, facts)}
        {skips > 500_000 ? <span class="skips"> +{spanWords(skips)}</span> : null}
      </p>
    </div>
  );
}
