/** What wall clocks show when a world of Kafka's own code begins: it goes by dates, and 0 means none. */
export const START_DATE = Date.UTC(2026, 0, 1);
