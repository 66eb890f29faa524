/** Reads the embedded data, and renders the page for it. */
import { type ComponentChild, render } from "preact";
import { readEmbedded } from "../../shared/embedded.ts";
import type { CampaignReport } from "../files/campaign-report.ts";
import type { WhyReport } from "../files/why-report.ts";
import type { Recording } from "../recording/format.ts";
import type { SweepReport } from "../sweep-table.ts";
import { App } from "./app.tsx";
import { CampaignPage } from "./campaign-page.tsx";
import "./style.css";
import "./explanation.css";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import { SweepPage } from "./sweep-page.tsx";
import { restoreTheme } from "./theme.ts";

/** The page of an extension. */
export interface ExtensionPage {
  /** The ID of the element that embeds its data. */
  readonly slot: string;
  render(data: unknown): ComponentChild;
}

export function startPage(pages: readonly ExtensionPage[]): Promise<void> {
  return start(pages).catch((error: unknown) => {
    const root = document.getElementById("root") as HTMLElement;
    root.textContent = `The report could not be read: ${String(error)}`;
    throw error;
  });
}

async function start(pages: readonly ExtensionPage[]): Promise<void> {
  const root = document.getElementById("root") as HTMLElement;
  restoreTheme();
  const began = performance.now();
  const [recording, other, campaign, sweep, why, ...embedded] = await Promise.all([
    readEmbedded("recording"),
    readEmbedded("recording-other"),
    readEmbedded("campaign"),
    readEmbedded("sweep"),
    readEmbedded("why"),
    ...pages.map(({ slot }) => readEmbedded(slot)),
  ]);
  const index = embedded.findIndex((data) => data !== null);
  if (campaign !== null) {
    render(<CampaignPage report={JSON.parse(campaign) as CampaignReport} />, root);
  } else if (index >= 0) {
    render(pages[index]?.render(JSON.parse(embedded[index] as string)), root);
  } else if (sweep !== null) {
    render(<SweepPage report={JSON.parse(sweep) as SweepReport} />, root);
  } else if (recording !== null) {
    const parsed = JSON.parse(recording) as Recording;
    render(
      <App
        why={why === null ? null : (JSON.parse(why) as WhyReport)}
        original={parsed}
        other={other === null ? null : (JSON.parse(other) as Recording)}
      />,
      root,
    );
  } else {
    root.textContent = `This report contains no trial. Create one with ${TRIAL_COMMAND} view.`;
  }
  requestAnimationFrame(() => {
    // For the benchmark: the time from reading the data to the first frame.
    document.documentElement.dataset["opened"] = String(Math.round(performance.now() - began));
  });
}
