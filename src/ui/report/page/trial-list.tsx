/** Leads from a campaign's page to its trials: to a report if one was written, or else to a command. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { shellWord } from "../../../campaign/shell-word.ts";
import { briefly } from "../../../trial/phrases.ts";
import { formatAmount } from "../../../trial/volume.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import type { CampaignReport } from "../files/campaign-report.ts";
import { findTrial, type ListedTrial, statusWord, worstFirst } from "../files/listed-trial.ts";
import { grouped } from "./format.ts";
import type { LinkedState, LinkFormat } from "./link.ts";
import { useView } from "./use-view.ts";
import { Command } from "./verdict.tsx";

const TRIALS_SHOWN = 10;

/** The state of a campaign's page. */
interface ListState {
  readonly filter: string;
  /** How many of the matching trials are shown. */
  readonly limit: number;
  readonly toggled: readonly string[] | null;
}

export const LIST_FORMAT: LinkFormat<ListState> = {
  read: (link) => ({
    filter: link.get("filter") ?? "",
    limit: Math.max(TRIALS_SHOWN, Number(link.get("limit")) || 0),
    toggled: link.get("toggled")?.split(",") ?? null,
  }),
  write: ({ filter, limit, toggled }) =>
    new URLSearchParams({
      ...(filter !== "" && { filter }),
      ...(limit !== TRIALS_SHOWN && { limit: String(limit) }),
      ...(toggled !== null && { toggled: toggled.join() }),
    }),
};

/** A number must be the whole seed. Any other term may be a part of the trial's name or status. */
function matches(trial: ListedTrial, term: string): boolean {
  const name = `${trial.scenario} seed ${trial.seed} ${statusWord(trial)}`.toLowerCase();
  return /^\d+$/.test(term) ? term === trial.seed : name.includes(term);
}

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

export interface ListProps {
  readonly report: CampaignReport;
  readonly state: LinkedState<ListState>;
}

export function TrialList({ report, state }: ListProps): JSX.Element {
  useView(state, () => JSON.stringify(state.value));
  const { filter, limit } = state.value;
  const sorted = useMemo(() => report.trials.toSorted(worstFirst), [report]);
  const terms = filter.toLowerCase().split(/\s+/);
  const matching = sorted.filter((trial) => terms.every((term) => matches(trial, term)));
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
          onInput={({ currentTarget }) => state.adjust({ filter: currentTarget.value })}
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
          <button type="button" onClick={() => state.set({ limit: limit * 4 })}>
            Show more
          </button>
        </p>
      )}
    </section>
  );
}

function describe(trial: ListedTrial): string {
  const { lost, lostVolume: volume, outage } = trial;
  const loss = lost > 0 ? `, ${formatAmount({ records: lost, volume })} lost` : "";
  return `${statusWord(trial)}${loss}${outage > 0 ? `, ${briefly(outage)} outage` : ""}`;
}

function commandOf(
  { scenario, seed, file }: ListedTrial,
  { runArguments }: CampaignReport,
): string {
  if (file !== null) return `${TRIAL_COMMAND} view ${shellWord(file)}`;
  return `${TRIAL_COMMAND} run ${runArguments[scenario]} --seed ${shellWord(seed)} --report`;
}
