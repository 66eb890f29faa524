/** The wall clock at the start of a run on real Kafka, which treats a timestamp of 0 as missing. */
export const START_DATE = Date.UTC(2026, 0, 1);
