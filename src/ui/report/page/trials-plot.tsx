/** Plots a campaign's trials: when each ended, and how many events it took. */

import { scaleLinear } from "d3-scale";
import { STATUSES } from "../../../trial/status.ts";
import { useWidth } from "../../shared/use-width.ts";
import type { ListedTrial } from "../files/listed-trial.ts";
import { statusWord } from "../files/listed-trial.ts";
import { grouped } from "./format.ts";

const HEIGHT = 220;
const MARGIN = { left: 72, right: 24, top: 28, bottom: 44 };
/** The least distance between the labels of the time axis, in pixels. */
const TICK_SPACING = 90;

interface TrialsPlotProps {
  readonly trials: readonly ListedTrial[];
  readonly wallMs: number;
}

export function TrialsPlot({ trials, wallMs }: TrialsPlotProps) {
  const [panel, width] = useWidth();
  const most = trials.reduce((max, { events }) => Math.max(max, events), 1);
  const end = trials.reduce((max, { at }) => Math.max(max, at), Math.max(1, wallMs));
  const [right, bottom] = [width - MARGIN.right, HEIGHT - MARGIN.bottom];
  const x = scaleLinear([0, end / 1000], [MARGIN.left, right]);
  const y = scaleLinear([0, most], [bottom, MARGIN.top]).nice(4);
  const worstLast = trials.toSorted(
    (a, b) => STATUSES.indexOf(b.status) - STATUSES.indexOf(a.status),
  );
  return (
    <section class="panel plot" ref={panel}>
      <header>
        <h2>Trials over time</h2>
        <span class="muted">one mark per trial</span>
      </header>
      <svg viewBox={`0 0 ${width} ${HEIGHT}`} aria-label={`${trials.length} trials over time`}>
        <text x={MARGIN.left - 8} y={14} text-anchor="end">
          events
        </text>
        {y.ticks(4).map((events) => (
          <g key={events}>
            <line class="grid" x1={MARGIN.left} x2={right} y1={y(events)} y2={y(events)} />
            <text x={MARGIN.left - 8} y={y(events) + 4} text-anchor="end">
              {grouped(events)}
            </text>
          </g>
        ))}
        {x.ticks(Math.max(2, (right - MARGIN.left) / TICK_SPACING)).map((seconds) => (
          <g key={seconds}>
            <line class="grid" x1={x(seconds)} x2={x(seconds)} y1={MARGIN.top} y2={bottom} />
            <text x={x(seconds)} y={bottom + 18} text-anchor="middle">
              {`${seconds} s`}
            </text>
          </g>
        ))}
        <text x={(MARGIN.left + right) / 2} y={HEIGHT - 8} text-anchor="middle">
          time since the campaign started
        </text>
        {worstLast.map((trial) => {
          const { at, events, status, scenario, seed, link } = trial;
          const [cx, cy] = [x(at / 1000), y(events)];
          const key = `${scenario} ${seed} ${at}`;
          const title = (
            <title>{`${scenario} seed ${seed}: ${statusWord(trial)}, ${grouped(events)} events`}</title>
          );
          const mark =
            status === "violated" || status === "inconclusive" ? (
              <path key={key} class={status} d={`M${cx - 4} ${cy - 4}l8 8m0 -8l-8 8`}>
                {title}
              </path>
            ) : (
              <circle key={key} class={status} cx={cx} cy={cy} r={3}>
                {title}
              </circle>
            );
          return link === undefined ? (
            mark
          ) : (
            <a key={key} href={link} aria-label={`${scenario} seed ${seed}`}>
              {mark}
            </a>
          );
        })}
      </svg>
      <ul class="legend">
        {STATUSES.filter((status) => trials.some((one) => one.status === status)).map((status) => (
          <li key={status}>
            <i class={`sign status ${status}`} />
            {status === "violated" && trials.some(({ hasFailed }) => hasFailed) ? "failed" : status}
          </li>
        ))}
      </ul>
    </section>
  );
}
