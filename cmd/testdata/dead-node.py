#!/usr/bin/env python3
"""Usage: HOST STORE. Every node passes requests to the node STORE. After a restart, a node answers only 503, for ever."""
import http.client, http.server, os, sys
host, store = sys.argv[1:]
again = os.path.exists("started"); open("started", "w").close()
data = {}
class H(http.server.BaseHTTPRequestHandler):
    def serve(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if again: code, out = 503, b"locked"
        elif host != store:
            c = http.client.HTTPConnection(store, 18081, timeout=2); c.request(self.command, self.path, body)
            r = c.getresponse(); code, out = r.status, r.read()
        elif self.command == "PUT": data[self.path] = body; code, out = 200, b""
        else: code, out = (200, data[self.path]) if self.path in data else (404, b"")
        self.send_response(code); self.send_header("Content-Length", str(len(out))); self.end_headers(); self.wfile.write(out)
    do_GET = do_PUT = do_HEAD = serve
    def log_message(self, *a): pass
http.server.ThreadingHTTPServer((host, 18081), H).serve_forever()
