"""A key-value service on Redis for the tests of applications. Its argument selects a flaw."""
import itertools, os, socket, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

flaw = sys.argv[1] if len(sys.argv) > 1 else ""
print("starting with", os.environ.get("API_TOKEN"), os.environ.get("INHERITED_PASSWORD"))
if flaw == "exits":
    raise RuntimeError("the license file is missing")
writes, cache = itertools.count(1), {}


def redis(command):
    with socket.create_connection((os.environ["DB_HOST"], int(os.environ["DB_PORT"])), 0.3) as s:
        s.sendall(command.encode() + b"\r\n")
        lines = s.makefile()
        first = lines.readline().strip()
        if first[:1] not in ("+", "$"):
            raise OSError(first)
        return lines.readline().strip() if first[0] == "$" and first != "$-1" else None


class Handler(BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def respond(self, work):
        try:
            status, body = work()
        except OSError as e:
            status, body = 503, str(e)
        self.send_response(status)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body.encode())

    def write(self):
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        if flaw == "fails":
            return 500, "no such table"
        if flaw == "caches" and next(writes) % 2 == 0:  # only this process ever sees the value
            cache[self.path] = value
        else:
            redis(f"SET {self.path} {value}")
        return 200, ""

    def read(self):
        if self.path == "/health":
            redis("PING")
            return 200, "ok"
        value = cache.get(self.path) or redis(f"GET {self.path}")
        return (200, value) if value else (404, "")

    def do_PUT(self):
        self.respond(self.write)

    def do_GET(self):
        self.respond(self.read)


ThreadingHTTPServer.request_queue_size = 128
ThreadingHTTPServer(("127.0.0.1", 9321 if flaw == "port" else int(os.environ["PORT"])), Handler).serve_forever()
