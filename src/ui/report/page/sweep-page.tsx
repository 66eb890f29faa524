/** The report for `--with`: a comparison table and latency distributions. */

import type { SweepReport, SweepRow, SweepTable } from "../sweep-table.ts";
import { Badge, ThemeButton } from "./header.tsx";
import { LatencyPlot } from "./latency-plot.tsx";
import { SummaryRows } from "./summary.tsx";
import "./sweep.css";
import { warningRow } from "../../../analysis/summary/row.ts";
import { Command } from "./verdict.tsx";

export function SweepPage({ report }: { readonly report: SweepReport }) {
  const { tool, title, warnings, remarks, failure, tables } = report;
  return (
    <>
      <header class="top">
        <span class="name">settings compared</span>
        <span class="seed">{title}</span>
        <span class="brand">
          kafka-trial {tool.version} ({tool.build})
        </span>
        <ThemeButton />
      </header>
      <main class="sweep">
        {failure && (
          <>
            <h1>
              <Badge {...failure} /> {failure.headline}
            </h1>
            <SummaryRows rows={failure.rows} />
          </>
        )}
        {tables.map((table) => (
          <Sweep key={table.scenario} table={table} warnings={warnings} failure={failure} />
        ))}
        {remarks.length > 0 && <SummaryRows rows={remarks} />}
      </main>
    </>
  );
}

function Sweep({
  table,
  warnings,
  failure,
}: { readonly table: SweepTable } & Pick<SweepReport, "warnings" | "failure">) {
  const { status, headline, effects, experiment, keys, columns, rows } = table;
  const summary = [warningRow(warnings), { label: "Effect", lines: effects }, ...experiment];
  const named = columns.map(({ values, latency, command }) => {
    const name = keys.map((key, k) => `${key}=${values[k]}`).join(", ");
    return { name, latency, command };
  });
  return (
    <>
      <h1>
        {failure === null && <Badge status={status} />} {headline}
      </h1>
      <SummaryRows rows={summary.filter(({ lines }) => lines.length > 0)} />
      <section class="panel">
        <header>
          <h2>Results</h2>
          <span class="muted">by {keys.join(" / ")}; lower is better</span>
        </header>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
        <div class="scroll" tabIndex={0}>
          <table class="stacked">
            <thead>
              {keys.map((key, k) => (
                <tr key={key}>
                  <th scope="row">{key}</th>
                  {columns.map(({ values }) => (
                    <th key={values.join()} scope="col">
                      {values[k]}
                    </th>
                  ))}
                </tr>
              ))}
            </thead>
            <tbody>
              {rows.map((row) => (
                <Measured key={row.name} row={row} columns={columns} />
              ))}
            </tbody>
          </table>
        </div>
      </section>
      <LatencyPlot series={named} />
      {named.some(({ command }) => command !== null) && (
        <section class="panel">
          <header>
            <h2>Reproduce a loss</h2>
          </header>
          <ul class="commands">
            {named.map(({ name, command }) =>
              command === null ? null : <Command key={name} label="Run" command={command} />,
            )}
          </ul>
        </section>
      )}
    </>
  );
}

/** One table row, with a bar for each setting. */
function Measured({
  row: { name, cells },
  columns,
}: { readonly row: SweepRow } & Pick<SweepTable, "columns">) {
  const most = Math.max(...cells.map(({ amount }) => amount));
  return (
    <tr>
      <th scope="row">{name}</th>
      {cells.map(({ words, amount }, i) => (
        <td key={i} data-label={columns[i]?.values.join(" / ")}>
          {words}
          <i style={{ width: `${most === 0 ? 0 : (100 * amount) / most}%` }} />
        </td>
      ))}
    </tr>
  );
}
