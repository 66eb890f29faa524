/**
 * Three semi-spaces of 64 MB. With V8's default of 16 MB, collections run while much of a trial's
 * data is still reachable, which costs 15% more CPU time.
 */
export const YOUNG_GENERATION_MB = 192;
