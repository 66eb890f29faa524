// Uses top-level await, like a module that connects a client.
export const client = await new Promise((done) => setTimeout(done, 5, "connected"));
