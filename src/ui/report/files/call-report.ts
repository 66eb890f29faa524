/** The HTML report of a test that operated a `SimulatedCluster`: its failure, and a table of its calls. */

import type { Summary } from "../../../analysis/summary/summary.ts";
import {
  type Call,
  formatCall,
  formatResult,
  formatStates,
} from "../../../api/fast-check/call-file.ts";
import { formatTime } from "../../../sim/index.ts";
import { STATUS_LABELS } from "../../../trial/status.ts";
import { escaped } from "./html-report.ts";

const STYLE = `
  :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
  body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
  h1 { font-size: 1.3rem; }
  h1 strong { padding: 0.1em 0.5em; border-radius: 4px; color: white; background: #b3261e; }
  h1 strong.inconclusive { background: #8a6100; }
  dt { float: left; width: 8rem; font-weight: 600; }
  dd { margin-left: 8rem; overflow-wrap: anywhere; }
  table { width: 100%; border-collapse: collapse; }
  th, td { padding: 0.3rem 0.6rem; border-bottom: 1px solid #8884; text-align: left; vertical-align: top; }
  td { font-family: ui-monospace, monospace; white-space: pre-line; }`;

export function callReportHtml(
  { status, headline, rows }: Summary,
  calls: readonly Call[],
): string {
  const facts = rows.map(
    ({ label, lines }) => `<dt>${escaped(label)}</dt><dd>${escaped(lines.join(" "))}</dd>`,
  );
  const table = calls.map((call) => {
    const cells = [
      formatTime(call.at),
      formatCall(call),
      formatResult(call),
      formatStates(call).join("\n"),
    ];
    return `<tr>${cells.map((cell) => `<td>${escaped(cell)}</td>`).join("")}</tr>`;
  });
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${status} · commands</title>
<style>${STYLE}
</style>
<h1><strong class="${status}">${STATUS_LABELS[status]}</strong> ${escaped(headline)}</h1>
<dl>${facts.join("\n")}</dl>
<table>
<tr><th>Time</th><th>Call</th><th>Result</th><th>Afterward</th></tr>
${table.join("\n")}
</table>
</html>
`;
}
