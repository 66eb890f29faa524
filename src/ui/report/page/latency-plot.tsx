/** Plots latency distributions. Both axes are logarithmic, so that the tail is visible. */
import type { Latency } from "../../../trial/outcome/outcome.ts";
import { briefly } from "../../../trial/phrases.ts";
import { useWidth } from "../../shared/use-width.ts";

interface Series {
  readonly name: string;
  readonly latency: Latency;
}

const HEIGHT = 320;
const LEFT = 60;
const RIGHT = 28;
const TOP = 12;
const BOTTOM = 28;
/** The percentiles that get a grid line. */
const SHARES = [0, 0.5, 0.9, 0.99, 0.999] as const;
const LAST_SHARE = 0.9995;
const COLORS = 8;
/** The room that a label on the latency axis needs, in pixels. */
const LABEL_WIDTH = 50;

export function LatencyPlot({ series }: { readonly series: readonly Series[] }) {
  const [panel, width] = useWidth();
  const measured = series.filter(({ latency }) => latency.count > 0);
  if (measured.length === 0) return null;
  const least = Math.min(...measured.map(({ latency }) => latency.classes[0]?.[0] ?? 1));
  const most = Math.max(...measured.map(({ latency }) => latency.max));
  const from = Math.log10(Math.max(1, least));
  const to = Math.max(from + 0.1, Math.log10(Math.max(1, most)));
  const x = (micros: number) =>
    LEFT + ((Math.log10(Math.max(1, micros)) - from) / (to - from)) * (width - LEFT - RIGHT);
  const paths = series.map(({ latency }) => pathOf(latency, x));
  const decades: number[] = [];
  const step = Math.ceil(LABEL_WIDTH / (x(10) - x(1)));
  for (let power = Math.ceil(from); power <= to; power += step) decades.push(10 ** power);
  return (
    <section class="panel plot latency" ref={panel}>
      <header>
        <h2>Latency</h2>
        <span class="muted">from send to acknowledgment, by percentile</span>
      </header>
      <svg viewBox={`0 0 ${width} ${HEIGHT}`} role="img" aria-label="Latency under each setting">
        {SHARES.map((share) => (
          <g key={share}>
            <line class="grid" x1={LEFT} x2={width - RIGHT} y1={y(share)} y2={y(share)} />
            <text x={LEFT - 8} y={y(share) + 4} text-anchor="end">
              {`${Number((share * 100).toFixed(1))} %`}
            </text>
          </g>
        ))}
        {decades.map((micros) => (
          <g key={micros}>
            <line class="grid" x1={x(micros)} x2={x(micros)} y1={TOP} y2={HEIGHT - BOTTOM} />
            <text x={x(micros)} y={HEIGHT - 8} text-anchor="middle">
              {briefly(micros)}
            </text>
          </g>
        ))}
        {series.map(({ name }, i) => (
          <path key={name} class={lineClass(i)} d={paths[i]} stroke-width={strokeWidth(paths, i)}>
            <title>{name}</title>
          </path>
        ))}
      </svg>
      <ul class="legend">
        {series.map(({ name }, i) => (
          <li key={name}>
            <svg viewBox="0 0 28 8" aria-hidden="true">
              <path class={lineClass(i)} d="M0 4H28" stroke-width={3} />
            </svg>
            {name}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** A line is wider for each identical line on top of it, so that it stays visible. */
function strokeWidth(paths: readonly string[], i: number): number {
  return 2.5 + 3.5 * Math.min(3, paths.slice(i + 1).filter((path) => path === paths[i]).length);
}

/** Lines are dashed once the colors run out. */
function lineClass(i: number): string {
  return `line line-${i % COLORS}${i >= COLORS ? " dashed" : ""}`;
}

/** Each additional nine takes the same height. */
function y(share: number): number {
  const nines = -Math.log10(1 - Math.min(share, LAST_SHARE));
  return HEIGHT - BOTTOM - (nines / -Math.log10(1 - LAST_SHARE)) * (HEIGHT - TOP - BOTTOM);
}

/** Builds the cumulative distribution as a step path. */
function pathOf({ classes, count }: Latency, x: (micros: number) => number): string {
  let before = 0;
  let path = "";
  for (const [micros, number] of classes) {
    const at = x(micros).toFixed(1);
    path += `${path === "" ? "M" : "L"}${at} ${y(before / count).toFixed(1)}`;
    before += number;
    path += `L${at} ${y(before / count).toFixed(1)}`;
  }
  return path;
}
