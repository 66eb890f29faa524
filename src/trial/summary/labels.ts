/** Released text that screens select rows by. Writers and readers share it, so it can change in one place. */
export const LABEL = {
  bugReport: "Bug report",
  fingerprint: "Fingerprint",
  log: "Log",
  property: "Property",
  story: "Story",
  verify: "Verify",
  warning: "Warning",
} as const;
