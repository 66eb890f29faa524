/** Leads from a campaign's page to its trials: to a report if one was written, or else to a command. */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { shellWord } from "../../../campaign/shell-word.ts";
import { briefly } from "../../../trial/phrases.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import type { CampaignReport } from "../files/campaign-report.ts";
import { findTrial, type ListedTrial, statusWord, worstFirst } from "../files/campaign-trial.ts";
import { grouped, plural } from "./format.ts";
import { Command } from "./verdict.tsx";

const TRIALS_SHOWN = 10;

interface TrialLinkProps extends Pick<ListedTrial, "scenario" | "seed"> {
  readonly report: CampaignReport;
}

export function TrialLink({ report, scenario, seed }: TrialLinkProps): JSX.Element {
  return nameOf(findTrial(report.trials, { scenario, seed }) ?? { scenario, seed });
}

function nameOf({
  scenario,
  seed,
  link,
}: Pick<ListedTrial, "scenario" | "seed" | "link">): JSX.Element {
  const name = `${scenario} seed ${seed}`;
  return link === undefined ? <span>{name}</span> : <a href={link}>{name}</a>;
}

export function TrialList({ report }: { readonly report: CampaignReport }): JSX.Element {
  const [filter, setFilter] = useState("");
  const [limit, setLimit] = useState(TRIALS_SHOWN);
  const sorted = useMemo(() => report.trials.toSorted(worstFirst), [report]);
  const terms = filter.split(" ").filter((term) => term !== "");
  const matching = sorted.filter((trial) =>
    terms.every(
      (term) =>
        term === trial.seed ||
        (!/^\d+$/.test(term) && `${trial.scenario} ${statusWord(trial)}`.includes(term)),
    ),
  );
  return (
    <section class="panel trials">
      <header>
        <h2>Trials</h2>
        <span class="muted">{grouped(matching.length)}, worst first</span>
        <input
          type="search"
          aria-label="Filter the trials"
          placeholder="scenario, seed or status"
          value={filter}
          onInput={({ currentTarget }) => setFilter(currentTarget.value)}
        />
      </header>
      <ul>
        {matching.slice(0, limit).map((trial, i) => (
          <li key={i} class={trial.status}>
            <p>
              <i class="sign status" /> {nameOf(trial)} <span class="muted">{describe(trial)}</span>
            </p>
            {trial.link === undefined && (
              <ul class="commands">
                <Command label="Report" command={commandOf(trial, report)} />
              </ul>
            )}
          </li>
        ))}
      </ul>
      {matching.length > limit && (
        <p class="note">
          <button type="button" onClick={() => setLimit(limit * 4)}>
            Show more
          </button>
        </p>
      )}
    </section>
  );
}

function describe(trial: ListedTrial): string {
  const { lost, outage } = trial;
  const loss = lost > 0 ? `, ${plural(lost, "record")} lost` : "";
  return `${statusWord(trial)}${loss}${outage > 0 ? `, ${briefly(outage)} outage` : ""}`;
}

function commandOf(
  { scenario, seed, file }: ListedTrial,
  { runArguments }: CampaignReport,
): string {
  if (file !== null) return `${TRIAL_COMMAND} view ${shellWord(file)}`;
  return `${TRIAL_COMMAND} run ${runArguments[scenario]} --seed ${shellWord(seed)} --report`;
}
