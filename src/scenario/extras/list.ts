/** All extras, in the order in which they are added. Those that change the cluster's shape come first. */

import { CLIENTS } from "./clients.ts";
import { COORDINATORS } from "./coordinators.ts";
import { DISKS } from "./disks.ts";
import { EXISTING_DATA } from "./existing-data.ts";
import type { Extras } from "./extra.ts";
import { FAULT_EXTRAS } from "./faults.ts";
import { LOGS } from "./logs.ts";
import { OPERATORS } from "./operators.ts";
import { PROCEDURES } from "./procedures.ts";
import { REPLICATION } from "./replication.ts";
import { SHAPES } from "./shapes.ts";
import { THROUGHPUT } from "./throughput.ts";
import { TIMING } from "./timing.ts";

export const EXTRAS: Extras = {
  ...SHAPES,
  ...CLIENTS,
  ...REPLICATION,
  ...LOGS,
  ...COORDINATORS,
  ...TIMING,
  ...OPERATORS,
  ...FAULT_EXTRAS,
  ...PROCEDURES,
  ...THROUGHPUT,
  ...EXISTING_DATA,
  ...DISKS,
};

export const FOLLOWER_READS_EXTRA = "follower-reads";
