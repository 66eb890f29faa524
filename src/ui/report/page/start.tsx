/** The page's entry point, which reads the embedded data and renders it. */
import { render } from "preact";
import { readEmbedded } from "../../shared/embedded.ts";
import type { AuditReport } from "../../../../extensions/audit/screens/audit-report.ts";
import type { CampaignReport } from "../files/campaign-report.ts";
import type { WhyReport } from "../files/why-report.ts";
import type { Recording } from "../recording/format.ts";
import type { SweepReport } from "../sweep-table.ts";
import { App } from "./app.tsx";
import { AuditPage } from "../../../../extensions/audit/screens/audit-page.tsx";
import { CampaignPage } from "./campaign-page.tsx";
import "./style.css";
import "./explanation.css";
import { SweepPage } from "./sweep-page.tsx";

async function start(): Promise<void> {
  const root = document.getElementById("root") as HTMLElement;
  const began = performance.now();
  const [recording, other, campaign, sweep, audit, why] = await Promise.all([
    readEmbedded("recording"),
    readEmbedded("recording-other"),
    readEmbedded("campaign"),
    readEmbedded("sweep"),
    readEmbedded("audit"),
    readEmbedded("why"),
  ]);
  if (campaign !== null) {
    render(<CampaignPage report={JSON.parse(campaign) as CampaignReport} />, root);
  } else if (audit !== null) {
    render(<AuditPage report={JSON.parse(audit) as AuditReport} />, root);
  } else if (sweep !== null) {
    render(<SweepPage report={JSON.parse(sweep) as SweepReport} />, root);
  } else if (recording !== null) {
    const parsed = JSON.parse(recording) as Recording;
    render(
      <App
        why={why === null ? null : (JSON.parse(why) as WhyReport)}
        recording={parsed}
        other={other === null ? null : (JSON.parse(other) as Recording)}
      />,
      root,
    );
  } else {
    root.textContent = "This report contains no trial. Create one with npx trial view.";
  }
  requestAnimationFrame(() => {
    // For the benchmark: the time from reading the data to the first frame.
    document.documentElement.dataset["opened"] = String(Math.round(performance.now() - began));
  });
}

start().catch((error: unknown) => {
  const root = document.getElementById("root") as HTMLElement;
  root.textContent = `The report could not be read: ${String(error)}`;
  throw error;
});
