/** The story of a shrunk trial. The trial runs again, so that the narrator can follow single records. */
import { catalogueEntry } from "../../../checks/catalogue.ts";
import type { PublicFinding } from "../../../checks/finding.ts";
import { ENSEMBLE } from "../../../checks/waivers/groups-of-checks.ts";
import { VARIANTS, type VariantId } from "../../../model/variants/registry.ts";
import { formatTime } from "../../../sim/index.ts";
import type { NarratedEvent } from "../../../trial/events.ts";
import { mostImportant, omissionLines } from "../../../trial/story/budget.ts";
import { followClosely, partitionOf } from "../../../trial/story/event-log.ts";
import { Trial, type TrialOptions } from "../../../trial/trial.ts";
import { variantName } from "../../../trial/variant/names.ts";
import { narrateApplicationEvent } from "../log/application-events.ts";
import { screenWidth, wrap } from "./text.ts";

const INDENT = 13;
const EVENTS = 40;

export interface StoryOptions {
  /** The trial's options, without listeners. */
  readonly trial: TrialOptions;
  readonly finding: PublicFinding;
  /** When the story ends, if the finding names only the start of a harm. */
  readonly until?: number | undefined;
  /** The waiver's clause, or null for a violation. */
  readonly clause: string | null;
  /** The event that opened the waiver, or null for a violation. */
  readonly because: string | null;
}

/** Returns the events up to the finding. */
export function closeUpEvents(options: StoryOptions): NarratedEvent[] {
  const { trial, finding, until = finding.at } = options;
  const closeUp = {
    partition: partitionOf(finding) ?? null,
    zooKeeper:
      trial.scenario.scenario.cluster.brokers === 0 ||
      ENSEMBLE.some((check) => check === finding.check),
    until,
    describe: narrateApplicationEvent,
  };
  const { narrative } = new Trial({
    ...trial,
    onWorld: ({ world }) => followClosely(world, closeUp),
  }).run();
  return narrative.filter(({ at, isMinor }) => at <= until && !isMinor);
}

export function storyLines(options: StoryOptions, events = closeUpEvents(options)): string[] {
  const shown = mostImportant(events, EVENTS);
  return [
    ...shown.map(({ at, kind, description }) =>
      line(formatTime(at), kind === "fault" ? `FAULT: ${description}` : description),
    ),
    ...omissionLines(events, shown).map((omission) => line("", omission)),
    "",
    ...reasonLines(options),
  ];
}

function line(label: string, description: string): string {
  return `${label.padStart(INDENT - 2)}  ${wrap(description, screenWidth(), INDENT)}`;
}

function reasonLines({ trial, finding, clause, because }: StoryOptions): string[] {
  const entry = catalogueEntry(finding.check);
  const variant = variantName(trial.variant);
  const lines = [
    line("guarantee", entry?.description ?? finding.description),
    line("seen", `${formatTime(finding.at)}: ${finding.observed}`),
  ];
  if (clause !== null) {
    lines.push(line("waived", `${clause}: ${because ?? "Kafka does not guarantee this here"}`));
  } else {
    if (variant != null) {
      const description = VARIANTS[variant as VariantId]?.description ?? "your change to Kafka";
      lines.push(line("because", `variant ${variant}: ${description}`));
    }
    if (entry !== undefined) lines.push(line("promised", entry.promisedWhen));
  }
  return lines;
}
