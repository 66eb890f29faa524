/** One replica's log. Offsets line up across brokers, so that gaps are visible. */
import type { Entry, Partition, Replica } from "../engine/tape.ts";
import { useShared } from "./context.ts";

interface Props {
  readonly partition: Partition;
  readonly replica: Replica;
  readonly room: number;
  /** Empty if there is only one partition. */
  readonly label: string;
}

/** Epochs cycle through this many colors. A board rarely shows more. */
const COLORS = 4;

export function LogLane({ partition, replica, room, label }: Props) {
  const { session, texts, say } = useShared();
  const { ui } = texts;
  const longest = Math.max(...partition.replicas.map(({ end }) => end));
  const first = Math.max(0, longest - room);
  const { log, highWatermark, role } = replica;
  const shown = log.filter(([offset]) => offset >= first);
  const words = shown.map(([offset, word]) => `${offset}: ${word}`).join(", ");
  const describe = ([offset, value, count]: Entry): string =>
    `${say(ui.cell, { offset, count, value })} (${offset < highWatermark ? ui.legendCommitted : ui.legendOpen})`;
  const name = `${partition.topic}-${partition.partition}`;
  const mark = `${ui.legendMark}: ${highWatermark}`;
  return (
    <div class={label === "" ? "lane" : "lane small"} data-partition={name}>
      {label === "" ? null : (
        <span
          class={role === "leader" ? "number leads" : "number"}
          title={role === "leader" ? texts.ui.leads : ""}
        >
          {label}
        </span>
      )}
      <ol aria-label={`${name}: ${words || texts.ui.empty}`}>
        {shown.map(([offset, word, epoch]) => (
          <Cell
            key={`${offset}/${epoch}`}
            place={offset - first}
            offset={offset}
            word={word}
            epoch={epoch}
            open={offset >= highWatermark}
            title={describe([offset, word, epoch])}
          />
        ))}
        {highWatermark >= first ? (
          <li class="mark" style={{ "--place": highWatermark - first }} title={mark} />
        ) : null}
      </ol>
      {session.place.details ? (
        <p class="details">
          {[...(role === "leader" ? [ui.leads] : []), ...log.map(describe), mark].join("; ")}
        </p>
      ) : null}
    </div>
  );
}

interface CellProps {
  readonly place: number;
  readonly offset: number;
  readonly word: string;
  readonly epoch: number;
  /** Not known to be committed. */
  readonly open: boolean;
  readonly title: string;
}

function Cell({ place, offset, word, epoch, open, title }: CellProps) {
  const colon = word.indexOf(":");
  const key = colon < 0 ? "" : word.slice(0, colon);
  const value = word.slice(colon + 1);
  const marker = value === "(commit)" ? "✓" : value === "(abort)" ? "✗" : null;
  return (
    <li
      class={`cell epoch${((epoch % COLORS) + COLORS) % COLORS} ${open ? "open" : ""} ${marker === null ? "" : "marker"}`}
      style={{ "--place": place }}
      title={title}
    >
      {key === "" ? null : <small class="key">{key}</small>}
      <b>{marker ?? value}</b>
      <small class="offset">{offset}</small>
    </li>
  );
}
