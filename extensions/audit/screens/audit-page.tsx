/** The report for `trial audit`: one table of incidents, the recommendation, and each incident's cause. */
import type { SummaryRow } from "../../../src/analysis/summary/summary.ts";
import { Badge, ThemeButton } from "../../../src/ui/report/page/header.tsx";
import { capitalized, SummaryRows } from "../../../src/ui/report/page/summary.tsx";
import type { Advice } from "./audit-advice.ts";
import type { AuditReport, IncidentReport } from "./audit-report.ts";
import type { Result } from "./audit-result.ts";
import "../../../src/ui/report/page/sweep.css";
import { Command } from "../../../src/ui/report/page/verdict.tsx";

export function AuditPage({ report }: { readonly report: AuditReport }) {
  const { tool, files, seeds, status, headline, warnings, rows, incidents } = report;
  const all = [
    { label: "Failed", lines: report.demandsNotMet },
    ...rows,
    { label: "Note", lines: warnings },
  ];
  return (
    <>
      <header class="top">
        {status === "failed" ? (
          <Badge status="violated" hasFailed />
        ) : (
          <Badge status={status} outage={longestOutage(incidents)} />
        )}
        <span class="name">audit</span>
        <span class="seed">{files.join(", ")}</span>
        <span class="brand">
          kafka-trial {tool.version} ({tool.build})
        </span>
        <ThemeButton />
      </header>
      <main class="sweep audit">
        <h1>{capitalized(headline)}</h1>
        <SummaryRows rows={all.filter(({ lines }) => lines.length > 0)} />
        <Commands label="Settle with" commands={report.settle} />
        {report.exposed.length > 0 && (
          <section class="panel" id="exposed">
            <header>
              <h2>Exposed topics and groups</h2>
            </header>
            <Rows rows={[{ label: "Exposed", lines: report.exposed.map(({ text }) => text) }]} />
          </section>
        )}
        <section class="panel">
          <header>
            <h2>Incidents</h2>
            <span class="muted">
              {seeds.includes("..") ? "The worst of seeds" : "Only seed"} {seeds}, over every kind
              of target.
            </span>
          </header>
          <Table report={report} />
        </section>
        <Recommendation advice={report.advice} />
        {incidents
          .filter(({ isHarmless }) => !isHarmless)
          .map((incident) => (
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
  const most = columns.map(({ measure }) =>
    Math.max(1, ...incidents.map(({ result }) => result?.measures[measure] ?? 0)),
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
          {incidents.map(({ name, title, result, isHarmless }) => (
            <tr key={name}>
              <th scope="row">
                {isHarmless ? capitalized(title) : <a href={`#${name}`}>{capitalized(title)}</a>}
              </th>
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

function Recommendation({ advice }: { readonly advice: Advice }) {
  const { summary, changes, needs, comparison, price, remaining, tradeOffs } = advice;
  return (
    <section class="panel" id="recommendation">
      <header>
        <h2>Recommendation</h2>
        <span class="muted">{summary}</span>
      </header>
      <Rows
        rows={[
          { label: "Change", lines: changes.map(({ text }) => text) },
          { label: "Each change", lines: advice.contributions },
          { label: "Needs", lines: needs },
          { label: "Price", lines: price },
          { label: "Remains", lines: remaining },
        ]}
      />
      <Commands label="Run" commands={advice.commands} />
      {comparison.length > 0 && <Comparison rows={comparison} />}
      {tradeOffs.map(({ settings, gains, price: own }) => (
        <Rows
          key={settings}
          rows={[
            { label: "Optional", lines: [settings] },
            { label: "Gain", lines: gains },
            { label: "Price", lines: own },
          ]}
        />
      ))}
    </section>
  );
}

function Commands({
  label,
  commands,
}: {
  readonly label: string;
  readonly commands: readonly string[];
}) {
  if (commands.length === 0) return null;
  return (
    <ul class="commands">
      {commands.map((command) => (
        <Command key={command} label={label} command={command} />
      ))}
    </ul>
  );
}

function Comparison({ rows }: { readonly rows: Advice["comparison"] }) {
  return (
    <table class="comparison">
      <thead>
        <tr>
          <td />
          <th scope="col">before</th>
          <th scope="col">after</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ incident, title, label, before, after, isWorse, isNew }) => (
          <tr key={incident + label}>
            <th scope="row">
              {capitalized(title)}: {label}
            </th>
            <td>{before}</td>
            <td class={isNew ? undefined : isWorse ? "worse" : "better"}>
              {isWorse ? `${after} (worse)` : after}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** Leaves out the empty rows. */
function Rows({ rows }: { readonly rows: readonly SummaryRow[] }) {
  const shown = rows
    .filter(({ lines }) => lines.length > 0)
    .map(({ label, lines }) => ({ label, lines: lines.map((line) => line.replaceAll("->", "→")) }));
  return <SummaryRows rows={shown} />;
}

function Incident({ incident }: { readonly incident: IncidentReport }) {
  const { name, title, description, result, targets, causes, remedies } = incident;
  const outcomes = targets.map(({ target, effect }) => `${target}: ${effect}`);
  const remedy = remedies.find(({ isRecommended }) => isRecommended);
  const rows = [
    { label: result === null ? "Not run" : "Incident", lines: [description] },
    { label: "Worst", lines: outcomes.slice(0, 1) },
    { label: "Others", lines: outcomes.slice(1) },
    { label: "Cause", lines: causes },
    { label: "Better with", lines: remedy ? [`the recommendation: ${remedy.effect}`] : [] },
  ];
  return (
    <section class="panel" id={name}>
      <header>
        <h2>{capitalized(title)}</h2>
        {result !== null && <Badge status={result.status} outage={longestOutage([incident])} />}
      </header>
      <Rows rows={rows} />
      <ul class="commands">
        {result !== null && <Reproductions label="Reproduce" result={result} />}
        {remedy && <Reproductions label="Compare" result={remedy} />}
      </ul>
    </section>
  );
}

function Reproductions({ label, result }: { readonly label: string; readonly result: Result }) {
  return (
    <>
      <Command label={label} command={result.command} />
      {result.otherCommands.map(({ label: figures, command }) => (
        <Command key={command} label={`${label} (${figures})`} command={command} />
      ))}
    </>
  );
}
