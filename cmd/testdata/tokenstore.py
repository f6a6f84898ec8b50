"""A stand-in key-value server. Usage: tokenstore.py HOST PRIMARY SECRET

Every node passes requests on to the node PRIMARY. POST /login?SECRET returns the token that all other
requests need. The primary logs the token when it starts, and repeats it in its errors.
"""
import http.client
import http.server
import os
import sys

host, primary, secret = sys.argv[1:]
token, data = "zq7" + os.urandom(12).hex(), {}
if host == primary:
    print("issued", token, flush=True)


class Handler(http.server.BaseHTTPRequestHandler):
    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, text = self.respond(body) if host == primary else self.forward(body)
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def forward(self, body):
        connection = http.client.HTTPConnection(primary, 8080, timeout=10)
        try:
            connection.request(self.command, self.path, body, dict(self.headers))
            response = connection.getresponse()
            return response.status, response.read()
        except OSError:
            return 503, b"no primary"
        finally:
            connection.close()

    def respond(self, body):
        path, _, query = self.path.partition("?")
        if path == "/login" and query == secret:
            return 200, ("welcome " + token).encode()
        if self.headers.get("X-Ticket") != token or query != secret:
            return 403, b"denied"
        if path == "/primary":
            return 200, primary.encode()
        if path.startswith("/fail"):
            return 500, ("cannot serve " + token).encode()
        if self.command == "PUT":
            data[path] = body
        if self.command == "DELETE":
            data.pop(path, None)
        return (200, data[path]) if path in data else (404, b"")

    do_GET = do_PUT = do_POST = do_DELETE = do_HEAD = serve

    def log_message(self, *args):
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 128


Server((host, 8080), Handler).serve_forever()
