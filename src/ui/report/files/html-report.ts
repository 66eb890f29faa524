/** Builds HTML reports by embedding compressed data in the built page. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { packageRoot } from "../../../campaign/library.ts";
import { UsageError } from "../../../util/usage-error.ts";
import type { Recording } from "../recording/format.ts";

export interface ReportContent {
  readonly title: string;
  readonly recording?: Recording;
  /** A second trial to compare with. */
  readonly other?: Recording;
  /** The answers of `explain --why`. */
  readonly why?: object | undefined;
  /** A campaign's results. */
  readonly campaign?: object;
  /** A comparison of settings (`--with`). */
  readonly sweep?: object;
  /** The data for the page of an extension, and the ID of the element that embeds it. */
  readonly extension?: { readonly slot: string; readonly data: object };
}

/** The built pages, each with the environment variable that overrides its path in tests. */
const PAGES = { report: "KAFKA_TRIAL_REPORT_PAGE", play: "KAFKA_TRIAL_PLAY_PAGE" } as const;

/** Reads a built page. Throws UsageError if it has not been built. */
export function builtPage(name: keyof typeof PAGES): string {
  const path = process.env[PAGES[name]] ?? join(packageRoot(), "dist", `${name}.html`);
  if (!existsSync(path)) {
    throw new UsageError(`${path}: the page is not built: run npm run build`);
  }
  return readFileSync(path, "utf8");
}

/** Returns the complete HTML page. */
export function reportHtml(content: ReportContent): string {
  let html = builtPage("report");
  const put = (id: string, value: object | undefined) => {
    if (value === undefined) return;
    const slot = `<script type="text/plain" id="${id}">`;
    const at = html.indexOf(slot);
    if (at < 0) throw new Error(`the report page has no slot for ${id}`);
    const packed = deflateRawSync(JSON.stringify(value)).toString("base64");
    html = html.slice(0, at + slot.length) + packed + html.slice(at + slot.length);
  };
  put("recording", content.recording);
  put("recording-other", content.other);
  put("why", content.why);
  put("campaign", content.campaign);
  put("sweep", content.sweep);
  if (content.extension) put(content.extension.slot, content.extension.data);
  return html.replace("<title>kafka-trial</title>", `<title>${escaped(content.title)}</title>`);
}

export function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
}
