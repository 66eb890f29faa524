// Imported through a tsconfig.json alias.
export const GREETING: string = "hello";
