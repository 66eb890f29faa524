/**
 * The board. It shows each node's data and its view of the cluster next to the controller's
 * metadata. Messages travel along the wire in the middle, and the sentence above describes what the
 * cluster is waiting for.
 */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { brokersOf, type Course } from "../state/course.ts";
import { why } from "../state/why.ts";
import { BrokerRow } from "./broker-row.tsx";
import { GroupRow, ProducerRow } from "./client-rows.tsx";
import { formatSpan, type Painter, type Sight, useShared } from "./context.ts";
import { DashboardRow, DecidersRow } from "./decider-rows.tsx";
import { Flights } from "./flights.tsx";
import type { Side } from "./session.ts";

interface Props {
  readonly side: Side;
  readonly onFrame: (painter: Painter) => () => void;
}

/** Measures the pixels available for logs next to the wire. */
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

/** Width of one record in pixels, including the gap. Must match the style sheet. */
const STEP = 50;
const MOST_RECORDS = 14;

/**
 * Computes how many records of a log fit. With many partitions, logs use two columns if there is
 * room.
 */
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

/** Brokers that were never started are not shown. */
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

/** Shows how this side differs from the other. */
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

/** The status sentence, which is also announced to screen readers. */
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
        {skips > 500_000 ? <span class="skips"> +{formatSpan(skips)}</span> : null}
      </p>
    </div>
  );
}
