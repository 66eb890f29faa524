/** What a check has found wrong, before it becomes a finding. */

export interface Problem {
  /** In which way the check failed. See `Finding.detail`. */
  readonly detail: string;
  /** A sentence, or the end of one. */
  readonly text: string;
}

/** `text` is null if the check held. */
export function failure(detail: string, text: string): Problem;
export function failure(detail: string, text: string | null): Problem | null;
export function failure(detail: string, text: string | null): Problem | null {
  return text === null ? null : { detail, text };
}

/** Puts the start of the sentence before a problem's text. A plain text has no detail. */
export function prefixed(start: string, problem: Problem | string): Problem;
export function prefixed(start: string, problem: Problem | null): Problem | null;
export function prefixed(start: string, problem: Problem | string | null): Problem | null {
  if (typeof problem === "string") return failure("", `${start} ${problem}`);
  return problem && failure(problem.detail, `${start} ${problem.text}`);
}
