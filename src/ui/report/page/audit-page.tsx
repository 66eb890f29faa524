/** The report for `trial audit`: one table of incidents, and for each its cause and what would help. */
import type { AuditReport, IncidentReport } from "../audit-report.ts";
import { Badge, ThemeButton } from "./header.tsx";
import { capitalized, SummaryRows } from "./summary.tsx";
import "./sweep.css";
import { Command } from "./verdict.tsx";

export function AuditPage({ report }: { readonly report: AuditReport }) {
  const { tool, files, seeds, status, headline, warnings, rows, incidents } = report;
  return (
    <>
      <header class="top">
        <Badge status={status} outage={longestOutage(incidents)} />
        <span class="name">audit</span>
        <span class="seed">{files.join(", ")}</span>
        <span class="brand">
          kafka-trial {tool.version} ({tool.build})
        </span>
        <ThemeButton />
      </header>
      <main class="sweep audit">
        <h1>{capitalized(headline)}</h1>
        <SummaryRows
          rows={warnings.length > 0 ? [{ label: "Warning", lines: warnings }, ...rows] : rows}
        />
        <section class="panel">
          <header>
            <h2>Incidents</h2>
            <span class="muted">
              {seeds.includes("..") ? "The worst of seeds" : "Only seed"} {seeds}. Indented rows ran
              the same seeds with other settings.
            </span>
          </header>
          <Table report={report} />
        </section>
        {incidents.map((incident) => (
          <Incident key={incident.name} incident={incident} />
        ))}
      </main>
    </>
  );
}

function longestOutage(incidents: readonly IncidentReport[]): number {
  const measures = incidents.flatMap(({ result }) => result?.measures ?? []);
  return Math.max(0, ...measures.flatMap(({ noWrites, noReads }) => [noWrites, noReads]));
}

function Table({ report: { columns, incidents } }: { readonly report: AuditReport }) {
  const rows = incidents.flatMap(({ name, title, result, remedies }) => [
    { key: name, name, label: capitalized(title), result, isRemedy: false },
    ...remedies.map((one) => {
      return {
        key: name + one.settings,
        name,
        label: `with ${one.settings}`,
        result: one,
        isRemedy: true,
      };
    }),
  ]);
  const most = columns.map(({ measure }) =>
    Math.max(1, ...rows.map(({ result }) => result?.measures[measure] ?? 0)),
  );
  return (
    <div class="scroll">
      <table class="stacked">
        <thead>
          <tr>
            <td />
            {columns.map(({ label }) => (
              <th key={label} scope="col">
                {label}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ key, name, label, result, isRemedy }) => (
            <tr key={key} class={isRemedy ? "remedy" : undefined}>
              <th scope="row">{isRemedy ? label : <a href={`#${name}`}>{label}</a>}</th>
              {columns.map(({ measure, label: column }, i) => {
                const amount = result?.measures[measure] ?? 0;
                return (
                  <td key={measure} data-label={column} class={amount > 0 ? measure : "muted"}>
                    {result?.cells[i] ?? "-"}
                    <i style={{ width: `${(100 * amount) / (most[i] ?? 1)}%` }} />
                  </td>
                );
              })}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Incident({ incident }: { readonly incident: IncidentReport }) {
  const { name, title, description, result, causes, remedies, tried } = incident;
  const rows = [
    { label: result === null ? "Not run" : "Incident", lines: [description] },
    { label: "Cause", lines: causes },
    {
      label: "Better with",
      lines: remedies.map(({ settings, effect }) => `${settings}: ${effect.replaceAll("->", "→")}`),
    },
    { label: "No help", lines: tried },
  ];
  return (
    <section class="panel" id={name}>
      <header>
        <h2>{capitalized(title)}</h2>
        {result !== null && <Badge status={result.status} outage={longestOutage([incident])} />}
      </header>
      <SummaryRows rows={rows.filter(({ lines }) => lines.length > 0)} />
      <ul class="commands">
        {result !== null && <Command label="Reproduce" command={result.command} />}
        {remedies.map(({ command }) => (
          <Command key={command} label="Compare" command={command} />
        ))}
      </ul>
    </section>
  );
}
