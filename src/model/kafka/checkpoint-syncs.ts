/** Kafka replaces a small file by syncing a new one, renaming it, and syncing its directory [MOD-3]. */
export const SYNCS_PER_CHECKPOINT = 2;
