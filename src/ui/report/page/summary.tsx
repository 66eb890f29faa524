/** Renders the summary of a trial or campaign: its headline and its rows. */

import { Fragment } from "preact";
import type { SummaryRow } from "../../../analysis/summary/summary.ts";
import type { Table } from "../../../analysis/summary/table.ts";

export function capitalized(text: string): string {
  return `${text.slice(0, 1).toUpperCase()}${text.slice(1)}`;
}

export function SummaryRows({ rows }: { readonly rows: readonly SummaryRow[] }) {
  return (
    <dl class="summary">
      {rows.map(({ label, lines, role, table }) => (
        <Fragment key={`${label} ${lines[0]}`}>
          <dt>{label}</dt>
          <dd class={role === "warning" ? "warning" : undefined}>
            {table ? (
              <SummaryTable table={table} />
            ) : (
              lines.map((line) => (
                <p key={line}>{role === "link" ? <BugLink report={line} /> : line}</p>
              ))
            )}
          </dd>
        </Fragment>
      ))}
    </dl>
  );
}

function SummaryTable({ table: { columns, cells } }: { readonly table: Table }) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
    <table tabIndex={0}>
      <thead>
        <tr>
          {columns.map(([heading, side]) => (
            <th key={heading} style={{ textAlign: side }}>
              {heading}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {cells.map((row) => (
          <tr key={row.join()}>
            {columns.map(([heading, side], i) => (
              <td key={heading} style={{ textAlign: side }}>
                {row[i]}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** A report is a URL, or a path inside the package that the page cannot link to. */
export function BugLink({ report }: { readonly report: string }) {
  return report.startsWith("https://") ? <a href={report}>{report}</a> : <code>{report}</code>;
}
