/** The step rules that derive what a node must do from what it has received, and give it a deadline. */
import type { Invariants } from "../invariant.ts";
import { COORDINATOR_DUTIES } from "./coordinators.ts";
import { FETCHER_DUTIES } from "./fetchers.ts";
import { REQUEST_DUTIES } from "./requests.ts";
import { ROLE_DUTIES } from "./roles.ts";
import { SEND_DUTIES } from "./sends.ts";
import { VOTER_DUTIES } from "./voters.ts";

export const DUTIES = [
  ROLE_DUTIES,
  FETCHER_DUTIES,
  REQUEST_DUTIES,
  VOTER_DUTIES,
  COORDINATOR_DUTIES,
  SEND_DUTIES,
] satisfies readonly Invariants[];
