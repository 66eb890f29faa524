// Requires a key in each request, and proxies the response of a local service.
const http = require("node:http");

http
  .createServer((request, response) => {
    if (request.headers.key === undefined) response.writeHead(401).end("no key");
    else http.get("http://localhost:9000/user", (answer) => answer.pipe(response));
  })
  .listen(3000);
