/**
 * The board. It shows each node's data and its view of the cluster next to the controller's
 * metadata. Messages travel along the wire in the middle, and the sentence above describes what the
 * cluster is waiting for.
 */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Frame } from "../engine/tape.ts";
import { commandWords, problemWords, statusWords } from "../texts/wording.ts";
import { BrokerRow } from "./broker-row.tsx";
import { ConsumerRow, GroupRow, ProducerRow } from "./client-rows.tsx";
import { formatSpan, type Painter, type Sight, useShared } from "./context.ts";
import { DashboardRow, DecidersRow } from "./decider-rows.tsx";
import { Flights } from "./flights.tsx";
import type { Side } from "./runs.ts";
import { sideName } from "./side-name.ts";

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
  const { session, texts, say } = useShared();
  if (side.problem === null) return <Cluster side={side} onFrame={onFrame} />;
  // The problem of the first cluster is reported with the link.
  return side === session.main ? null : (
    <p class="side problem" role="alert">
      {say(texts.ui.noComparison, { value: problemWords(texts, side.problem) })}
    </p>
  );
}

function Cluster({ side, onFrame }: Props) {
  const { session, texts } = useShared();
  const { board, width } = useWidth();
  const { t } = session.player;
  const frame = side.course.frameAt(t);
  return (
    <div class="side">
      <h2 class={session.runs.live.length > 1 ? "side-head" : "unseen"}>
        {session.runs.live.length > 1 ? sideName(session, side, texts) : texts.ui.board}
      </h2>
      <Sentence frame={frame} />
      <OpenCommands outcomes={frame?.commands.slice(side.blocks.at(-1) ?? 0) ?? []} />
      <Legend />
      <div class="board" ref={board}>
        {frame === null ? (
          <p class="starting">{texts.ui.starting}</p>
        ) : (
          <Rows sight={{ side, frame, t, ...roomOf(width, frame.partitions.length) }} />
        )}
        <Flights side={side} onFrame={onFrame} rows={`${frame?.brokers} ${width}`} />
      </div>
    </div>
  );
}

function Rows({ sight }: { readonly sight: Sight }) {
  const { brokers, groups } = sight.frame;
  return (
    <>
      {brokers.length > 0 ? <ProducerRow sight={sight} /> : null}
      {brokers.map((id) => (
        <BrokerRow key={id} sight={sight} id={id} />
      ))}
      {groups.length > 0 ? <GroupRow sight={sight} /> : null}
      <ConsumerRow sight={sight} />
      <DecidersRow sight={sight} />
      {brokers.length > 0 ? <DashboardRow sight={sight} /> : null}
    </>
  );
}

/** The learner's commands that are pending or have failed. */
function OpenCommands({ outcomes }: { readonly outcomes: Frame["commands"] }) {
  const { texts } = useShared();
  return (
    <div class="commands" aria-live="polite">
      {outcomes.map((outcome, i) =>
        outcome.state === "done" ? null : (
          <p
            key={i}
            class={outcome.state === "pending" ? "lag" : "problem"}
            data-state={outcome.state}
          >
            {commandWords(texts, outcome)[1]}
          </p>
        ),
      )}
    </div>
  );
}

function Legend() {
  const { session, texts } = useShared();
  const { ui } = texts;
  const { details } = session.place;
  return (
    <p class="legend">
      <span>
        <i class="committed" /> {ui.legendCommitted} <i class="open" /> {ui.legendOpen}{" "}
        <i class="line" /> {ui.legendMark} ({ui.legendSays})
      </span>{" "}
      <button
        type="button"
        class="link"
        aria-pressed={details}
        onClick={() => session.show({ details: !details })}
      >
        {ui.details}
      </button>
    </p>
  );
}

/** The status sentence, which is also announced to screen readers. */
function Sentence({ frame }: { readonly frame: Frame | null }) {
  const { session, texts } = useShared();
  const { skips } = session.player;
  const [headline, more] = frame === null ? [texts.ui.starting, ""] : statusWords(texts, frame);
  return (
    <div
      class="sentence"
      role="status"
      aria-live="polite"
      aria-atomic="true"
      data-status={frame?.status.statement.kind}
      data-blocked={frame?.status.blocked.join(" ")}
    >
      <p class="headline">{headline}</p>
      <p class="more">
        {more}
        {skips > 500_000 ? <span class="skips"> +{formatSpan(skips)}</span> : null}
      </p>
    </div>
  );
}
