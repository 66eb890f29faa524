/** The services that a scenario may ask for, each loaded when the first one does. */
import type { ServiceData } from "../host/neighbors/service-host.ts";
import { MongoData } from "./mongodb.ts";
import { PostgresData } from "./postgres.ts";
import { RedisData } from "./redis.ts";

/** Throws where what it takes is not installed. */
export function serviceOf(kind: string, place: number, init: readonly string[]): ServiceData {
  switch (kind) {
    case "postgres":
      return new PostgresData(place, init);
    case "redis":
      return new RedisData();
    case "mongodb":
      return new MongoData();
    default:
      throw new Error(`services: nobody here is ${kind}`);
  }
}
