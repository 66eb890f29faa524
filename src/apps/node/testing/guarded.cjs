// Wants a key with each request, and answers what a service on its own machine says.
const http = require("node:http");

http
  .createServer((request, response) => {
    if (request.headers.key === undefined) response.writeHead(401).end("no key");
    else http.get("http://localhost:9000/user", (answer) => answer.pipe(response));
  })
  .listen(3000);
