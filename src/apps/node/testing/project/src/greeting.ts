// Found by an alias of tsconfig.json.
export const GREETING: string = "hello";
