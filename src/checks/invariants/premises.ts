/** Conditions for Kafka's guarantees that several invariants share. */

export const ALWAYS = "always";

export const KEPT_COPIES =
  "acks=all, and from then on every member of the committed ISR keeps the record; " +
  "any number of process crashes is covered";

export const NO_DATA_LOSS =
  "no replica loses data while it is in the ISR, and there is no unclean election";

export const SERVERS_SYNCED =
  "fsync is reliable on the ZooKeeper servers, and no quorum of them loses its disks";

export const CONTROLLERS_SYNCED =
  "there are several controllers, fsync is reliable on them, and no majority of them loses its disks";
