/** How results describe a waived finding. */
import type { Micros } from "../../sim/index.ts";
import { isBugName, type KnownBug, knownBug } from "../bugs/catalog.ts";
import { type WaiverKind, type WaiverRow, waiversOf } from "./table.ts";

/** Why a finding is not a violation. */
export interface Outside {
  /** The name of the waiver, such as `unclean-election`. */
  readonly waiver: string;
  /** The claim that the waiver is an exception to, such as `C-8`. */
  readonly clause: string;
  readonly kind: WaiverKind;
  /** A short phrase that reads well after "Expected: ". */
  readonly reason: string;
  /** What happened in this trial, on which nodes and when. */
  readonly because: string;
  /** Present if and only if `kind` is `known-bug`. */
  readonly bug?: KnownBug;
  /** When the known bug struck. */
  readonly since?: Micros;
}

/** The name under which screens show a waived finding: that of its bug, or else of its waiver. */
export function causeName({ bug, waiver }: Pick<Outside, "bug" | "waiver">): string {
  return bug?.name ?? waiver;
}

type Classification = Pick<Outside, "kind" | "reason" | "bug">;

export function classify(row: WaiverRow, bug: string | undefined = row.bugs?.[0]): Classification {
  const { kind, reason } = row;
  return bug === undefined ? { kind, reason } : { kind, reason, bug: knownBug(bug) };
}

/**
 * Completes a finding from a stored file, which may name only its waiver or, if it is older, only its clause.
 * A clause stands for its first row. A stored bug gets today's evidence and page.
 */
export function withKind<Stored extends Pick<Outside, "waiver" | "clause" | "bug">>(
  stored: Stored,
): Stored & Classification {
  const row = waiversOf(stored.waiver)[0] ?? waiversOf(stored.clause)[0];
  const unknown = { kind: "by-design", reason: stored.clause } as const;
  const completed = { ...(row === undefined ? unknown : classify(row)), ...stored };
  if (stored.bug === undefined) return completed;
  const { name, onlyInModelOf, isUnconfirmedForm } = stored.bug;
  // A bug that has left the catalog was never seen on Kafka.
  return {
    ...completed,
    bug: isBugName(name)
      ? {
          ...knownBug(name),
          ...(onlyInModelOf && { onlyInModelOf }),
          ...(isUnconfirmedForm && { isUnconfirmedForm }),
        }
      : { ...stored.bug, evidence: "model" },
  };
}
