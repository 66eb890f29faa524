/** A campaign's report: the summary, known bugs, losses, scenarios, failures and goals. */

import { useMemo } from "preact/hooks";
import { warningRow } from "../../../analysis/summary/row.ts";
import { briefly } from "../../../trial/phrases.ts";
import { STATUSES, type StatusCounts } from "../../../trial/status.ts";
import { briefAmount } from "../../../trial/volume.ts";
import type { CampaignReport } from "../files/campaign-report.ts";
import { Fold } from "./fold.tsx";
import { grouped, plural } from "./format.ts";
import { Badge, ThemeButton } from "./header.tsx";
import { LinkedState } from "./link.ts";
import { BugLink, SummaryRows } from "./summary.tsx";
import { LIST_FORMAT, type ListProps, TrialLink, TrialList } from "./trial-list.tsx";
import { TrialsPlot } from "./trials-plot.tsx";
import { Command } from "./verdict.tsx";

export function CampaignPage({ report }: { readonly report: CampaignReport }) {
  const { totals, title, outcome } = report;
  const state = useMemo(() => new LinkedState(LIST_FORMAT), []);
  const warnings = outcome.warnings.map(
    ({ warning, trials }) => `${warning} (${plural(trials, "trial")})`,
  );
  const rows = [...(warnings.length === 0 ? [] : [warningRow(warnings)]), ...outcome.rows];
  return (
    <>
      <header class="top">
        <Badge
          status={outcome.status}
          isSuspected={outcome.isSuspected}
          isTour={outcome.isTour}
          isOfZooKeeper={outcome.isOfZooKeeper}
          hasFailed={outcome.hasFailed}
        />
        <span class="name">campaign</span>
        <span class="seed">{title}</span>
        <span class="brand">
          kafka-trial {report.tool.version} ({report.tool.build})
        </span>
        <ThemeButton />
      </header>
      <main class="campaign">
        <h1>{outcome.headline}</h1>
        <SummaryRows rows={rows} />
        <p class="muted">
          {grouped(totals.events)} events, {grouped(totals.virtualMs / 1000)} s of virtual time in{" "}
          {(totals.wallMs / 1000).toFixed(1)} s.
        </p>
        <Failures report={report} />
        <KnownBugs report={report} />
        <Losses report={report} />
        <div class="columns">
          <Scenarios report={report} />
          <Checks report={report} />
        </div>
        <TrialList state={state} report={report} />
        <TrialsPlot trials={report.trials} wallMs={totals.wallMs} />
        <Waived report={report} />
        <Goals state={state} report={report} />
      </main>
    </>
  );
}

interface Part {
  readonly report: CampaignReport;
}

function KnownBugs({ report }: Part) {
  const { knownBugs } = report.outcome;
  if (knownBugs.length === 0) return null;
  return (
    <section class="panel">
      <header>
        <h2>{report.outcome.isSuspected ? "Suspected" : "Known"} Kafka bugs</h2>
      </header>
      <table class="stacked">
        <Head names={["bug", "versions", "trials", "example", "description"]} />
        <tbody>
          {knownBugs.map(
            ({ name, versions, evidence, trials, scenario, seed, summary, report: link }) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td data-label="versions">
                  {evidence === "model" ? "suspected, seen only in the model" : versions}
                </td>
                <td data-label="trials">{grouped(trials)}</td>
                <td data-label="example">
                  <TrialLink report={report} scenario={scenario} seed={seed} />
                </td>
                <td>
                  {summary} <BugLink report={link} />
                </td>
              </tr>
            ),
          )}
        </tbody>
      </table>
    </section>
  );
}

function Losses({ report }: Part) {
  const { losses } = report.outcome;
  if (losses.length === 0) return null;
  return (
    <section class="panel">
      <header>
        <h2>Lost records by cause</h2>
      </header>
      <table class="stacked">
        <Head names={["cause", "status", "records", "example", "reason"]} />
        <tbody>
          {losses.map(({ cause, status, records, scenario, seed, reason }) => (
            <tr key={cause}>
              <th scope="row">{cause}</th>
              <td data-label="status">{status}</td>
              <td class="bad" data-label="records">
                {grouped(records)}
              </td>
              <td data-label="example">
                <TrialLink report={report} scenario={scenario} seed={seed} />
              </td>
              <td>{reason}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function Head({ names }: { readonly names: readonly string[] }) {
  return (
    <thead>
      <tr>
        {names.map((name) =>
          name === "" ? (
            <td key={name} />
          ) : (
            <th key={name} scope="col">
              {name}
            </th>
          ),
        )}
      </tr>
    </thead>
  );
}

function Scenarios({ report }: Part) {
  return (
    <section class="panel">
      <header>
        <h2>Scenarios</h2>
      </header>
      <table class="stacked">
        <Head names={["scenario", "status", "trials", "lost", "longest outage", ""]} />
        <tbody>
          {report.scenarios.map(
            ({ name, trials, status, statuses, lost, lostVolume, longestOutage }) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td data-label="status">{trials === 0 ? "not run" : status}</td>
                <td data-label="trials">{grouped(trials)}</td>
                <td data-label="lost" class={lost > 0 ? "bad" : ""}>
                  {briefAmount({ records: lost, volume: lostVolume })}
                </td>
                <td data-label="longest outage">
                  {longestOutage === 0 ? "-" : briefly(longestOutage)}
                </td>
                <td class="wide">
                  <Shares statuses={statuses} trials={trials} />
                </td>
              </tr>
            ),
          )}
        </tbody>
      </table>
    </section>
  );
}

/** A bar with one segment per status. */
function Shares({
  statuses,
  trials,
}: {
  readonly statuses: StatusCounts;
  readonly trials: number;
}) {
  const present = STATUSES.filter((status) => statuses[status] > 0);
  const label = present.map((status) => `${statuses[status]} ${status}`).join(", ");
  return (
    <span class="shares" role="img" aria-label={label} title={label}>
      {present.map((status) => (
        <i key={status} class={status} style={{ width: `${(100 * statuses[status]) / trials}%` }} />
      ))}
    </span>
  );
}

function counted(
  lists: readonly (readonly string[])[],
): (readonly [name: string, count: number])[] {
  const counts = new Map<string, number>();
  for (const list of lists) for (const name of list) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts].sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1));
}

function Bars({ entries }: { readonly entries: readonly (readonly [string, number])[] }) {
  const most = Math.max(1, ...entries.map(([, count]) => count));
  return (
    <table class="bars">
      <tbody>
        {entries.map(([name, count]) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            <td>{grouped(count)}</td>
            <td class="wide">
              <i style={{ width: `${(100 * count) / most}%` }} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Checks({ report }: Part) {
  const entries = counted(report.trials.map(({ checks }) => checks));
  return (
    <section class="panel">
      <header>
        <h2>Violations by check</h2>
      </header>
      {entries.length === 0 ? <p class="note">None.</p> : <Bars entries={entries} />}
    </section>
  );
}

function Failures({ report }: Part) {
  const { failures } = report;
  if (failures.length === 0) return null;
  return (
    <section class="panel">
      <header>
        <h2>Failures</h2>
        <span class="muted">grouped by check or requirement; a linked seed opens its report</span>
      </header>
      <ul class="failures">
        {failures.map((failure) => (
          <Failure key={`${failure.scenario} ${failure.what}`} failure={failure} />
        ))}
      </ul>
    </section>
  );
}

/** The most seeds that are listed for one kind of failure. */
const SEEDS_SHOWN = 40;

function Failure({ failure }: { readonly failure: CampaignReport["failures"][number] }) {
  const { scenario, what, description, observed, needs, trials, command } = failure;
  return (
    <li>
      <p>
        <b>{what}</b> in {scenario}, {plural(trials.length, "trial")}
      </p>
      {description !== null && <p>{description}</p>}
      <p>
        <span class="muted">Observed:</span> {observed}
      </p>
      <p class="seeds">
        <span class="muted">{trials.length === 1 ? "Seed" : "Seeds"}</span>
        {trials.slice(0, SEEDS_SHOWN).map(({ seed, link }) =>
          link === null ? (
            <span key={seed}>{seed}</span>
          ) : (
            <a key={seed} href={link} aria-label={`Report of seed ${seed}`}>
              {seed}
            </a>
          ),
        )}
        {trials.length > SEEDS_SHOWN && (
          <span>and {grouped(trials.length - SEEDS_SHOWN)} more</span>
        )}
      </p>
      {needs !== null && (
        <p>
          <span class="muted">Required faults:</span> {needs.faults.join(", ") || "no fault"}
        </p>
      )}
      {(needs !== null || command !== null) && (
        <ul class="commands">
          {needs !== null && <Command label="Smallest" command={needs.command} />}
          {command !== null && <Command label="View" command={command} />}
        </ul>
      )}
    </li>
  );
}

function Goals({ report, state }: ListProps) {
  const { goals, goalsNeverReached } = report;
  return (
    <section class="panel">
      <header>
        <h2>Goals reached</h2>
        <span class="muted">
          {goals.length} of {goals.length + goalsNeverReached.length}, by trials
        </span>
      </header>
      <Bars entries={goals} />
      {goalsNeverReached.length > 0 && (
        <Fold state={state} name="goals" class="note">
          <summary>{plural(goalsNeverReached.length, "goal")} never reached</summary>
          {goalsNeverReached.join(", ")}
        </Fold>
      )}
    </section>
  );
}

function Waived({ report }: Part) {
  return (
    <section class="panel">
      <header>
        <h2>Waived findings</h2>
        <span class="muted">number of trials per cause and scenario</span>
      </header>
      {report.outside.length === 0 && <p class="note">None.</p>}
      <table class="stacked">
        <tbody>
          {report.outside.map(({ scenario, cause, clause, trials, seed, because }) => (
            <tr key={`${scenario} ${clause} ${cause}`}>
              <th scope="row">{cause === "" ? clause : `${cause} (${clause})`}</th>
              <td data-label="example">
                <TrialLink report={report} scenario={scenario} seed={seed} />
              </td>
              <td data-label="trials">{grouped(trials)}</td>
              <td>{because}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
