/** Plots how often the harm follows if a trial continues differently from each time on. */
import { scaleLinear } from "d3-scale";
import type { JSX } from "preact";
import type { Curve, Jump, Point } from "../../../campaign/twins/inevitability.ts";
import { useWidth } from "../../shared/use-width.ts";
import { EventList, type JumpProps } from "./event-list.tsx";
import { Fold } from "./fold.tsx";
import { plural, seconds } from "./format.ts";

const HEIGHT = 136;
const MARGIN = { left: 46, right: 22, top: 12, bottom: 26 };
/** The least distance between the labels of the time axis, in pixels. */
const TICK_SPACING = 80;
const EVENTS_SHOWN = 4;

export function WhyPlot({
  curve,
  ...jumpProps
}: JumpProps & { readonly curve: Curve }): JSX.Element {
  const [figure, width] = useWidth();
  const [right, bottom] = [width - MARGIN.right, HEIGHT - MARGIN.bottom];
  const x = scaleLinear([0, curve.points.at(-1)?.at ?? 1], [MARGIN.left, right]);
  const y = scaleLinear([0, 1], [bottom, MARGIN.top]);
  // A time at which every rerun was inconclusive has no share.
  const points = curve.points.filter(({ timings }) => timings > 0);
  const heightOf = ({ harmed, timings }: Point): number => y(harmed / timings);
  const caption = `Reruns with the harm if ${curve.faults === "end" ? "all faults end" : "only the timing changes"} at this time`;
  return (
    <figure class="plot" ref={figure}>
      <figcaption>{caption}</figcaption>
      <svg viewBox={`0 0 ${width} ${HEIGHT}`} role="img" aria-label={caption}>
        {curve.jumps.map(({ before, after }) => (
          <rect
            key={after.at}
            x={x(before.at) - 6}
            width={x(after.at) - x(before.at) + 12}
            y={MARGIN.top}
            height={bottom - MARGIN.top}
          />
        ))}
        {[0, 0.5, 1].map((share) => (
          <g key={share} transform={`translate(0 ${y(share)})`}>
            <line class="grid" x1={MARGIN.left} x2={right} />
            <text x={MARGIN.left - 8} y={4} text-anchor="end">{`${100 * share}%`}</text>
          </g>
        ))}
        {x.ticks(Math.max(2, (right - MARGIN.left) / TICK_SPACING)).map((at) => (
          <text key={at} x={x(at)} y={bottom + 21} text-anchor="middle">{`${at / 1e6} s`}</text>
        ))}
        <polyline points={points.map((point) => `${x(point.at)},${heightOf(point)}`).join(" ")} />
        {points.map((point) => (
          <circle key={point.at} cx={x(point.at)} cy={heightOf(point)} r={3.5}>
            <title>{`${seconds(point.at, 3)}: ${formatPoint(point)}`}</title>
          </circle>
        ))}
      </svg>
      {curve.jumps.map((jump) => (
        <JumpEvents key={jump.after.at} jump={jump} {...jumpProps} />
      ))}
      <Fold state={jumpProps.view.state} name={`counts-${curve.faults}`} class="further">
        <summary>
          {curve.jumps.length === 0 && "No jump was found. "}Counts at{" "}
          {plural(curve.points.length, "time")}
        </summary>
        <EventList
          events={curve.points.map((point) => ({ at: point.at, description: formatPoint(point) }))}
          {...jumpProps}
        />
      </Fold>
    </figure>
  );
}

function formatPoint({ harmed, timings, inconclusive }: Point): string {
  return `${harmed} of ${plural(timings, "rerun")}${inconclusive > 0 ? ` (${inconclusive} more inconclusive)` : ""}`;
}

function JumpEvents({
  jump: { before, after, events },
  ...jumpProps
}: JumpProps & { readonly jump: Jump }): JSX.Element {
  const quiet = {
    at: before.at,
    description: `time passes until ${seconds(after.at, 3)}, with no notable event`,
  };
  return (
    <div class="jump">
      <p>
        It jumps from {formatPoint(before)} to {formatPoint(after)}:
      </p>
      <EventList
        events={events.length === 0 ? [quiet] : events}
        limit={EVENTS_SHOWN}
        {...jumpProps}
      />
    </div>
  );
}
