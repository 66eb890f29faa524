/** The errors with which a backend or a participant ends a trial. */

/** Makes the trial inconclusive, because a process hung, failed to start or cannot be simulated. */
export class TrialInconclusive extends Error {}

/** The backend cannot run this trial, for a reason that the user can fix. */
export class CannotRunKafka extends Error {}
