// Waits at its top level, as a module does that connects a client.
export const client = await new Promise((done) => setTimeout(done, 5, "connected"));
