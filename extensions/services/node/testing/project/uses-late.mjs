import { client } from "./late.mjs";

export const seen = client;
console.log(seen);
