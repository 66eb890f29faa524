/** One replica's log. Offsets line up across brokers, so that gaps are visible. */
import type { Partition, Replica } from "../engine/tape.ts";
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
  const { texts } = useShared();
  const longest = Math.max(...partition.replicas.map(({ end }) => end));
  const first = Math.max(0, longest - room);
  const { log, highWatermark, role } = replica;
  const shown = log.filter(([offset]) => offset >= first);
  const words = shown.map(([offset, word]) => `${offset}: ${word}`).join(", ");
  return (
    <div class={label === "" ? "lane" : "lane small"}>
      {label === "" ? null : (
        <span
          class={role === "leader" ? "number leads" : "number"}
          title={role === "leader" ? texts.ui.leads : ""}
        >
          {label}
        </span>
      )}
      <ol aria-label={`${partition.topic}-${partition.partition}: ${words || texts.ui.empty}`}>
        {shown.map(([offset, word, epoch]) => (
          <Cell
            key={`${offset}/${epoch}`}
            place={offset - first}
            offset={offset}
            word={word}
            epoch={epoch}
            open={offset >= highWatermark}
          />
        ))}
        {highWatermark >= first ? (
          <li
            class="mark"
            style={{ "--place": highWatermark - first }}
            title={`${texts.ui.legendMark}: ${highWatermark}`}
          />
        ) : null}
      </ol>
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
}

function Cell({ place, offset, word, epoch, open }: CellProps) {
  const { texts } = useShared();
  const colon = word.indexOf(":");
  const key = colon < 0 ? "" : word.slice(0, colon);
  const value = word.slice(colon + 1);
  const marker = value === "(commit)" ? "✓" : value === "(abort)" ? "✗" : null;
  const state = open ? texts.ui.legendOpen : texts.ui.legendCommitted;
  return (
    <li
      class={`cell epoch${((epoch % COLORS) + COLORS) % COLORS} ${open ? "open" : ""} ${marker === null ? "" : "marker"}`}
      style={{ "--place": place }}
      title={`offset ${offset}, epoch ${epoch}: ${word} – ${state}`}
    >
      {key === "" ? null : <small class="key">{key}</small>}
      <b>{marker ?? value}</b>
      <small class="offset">{offset}</small>
    </li>
  );
}
