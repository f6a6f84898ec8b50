#!/usr/bin/env python3
"""An order service on PostgreSQL, with psycopg's connection pool. It knows nothing about nines."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from psycopg_pool import ConnectionPool

pool = ConnectionPool(
    os.environ["DATABASE_URL"],
    min_size=int(os.getenv("POOL_SIZE", "4")),
    timeout=float(os.getenv("POOL_TIMEOUT", "2")),
    reconnect_timeout=float(os.getenv("RECONNECT_TIMEOUT", "300")),
)


class Orders(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_PUT(self):
        item = self.rfile.read(int(self.headers["Content-Length"]))
        self.query("INSERT INTO orders VALUES (%s, %s) ON CONFLICT (id) DO UPDATE SET item = excluded.item RETURNING item", item)

    def do_GET(self):
        self.query("SELECT item FROM orders WHERE id = %s")

    def query(self, sql, *values):
        try:
            with pool.connection() as db:  # commits at the end of the block
                row = db.execute(sql, (self.path.removeprefix("/orders/"), *values)).fetchone()
            status, body = (200, row[0]) if row else (404, b"")
        except psycopg.Error as error:
            status, body = 503, str(error).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        pass


with pool.connection(timeout=30) as db:
    db.execute("SELECT pg_advisory_xact_lock(1)")  # the instances start together
    db.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, item bytea)")
ThreadingHTTPServer.request_queue_size = 1024
ThreadingHTTPServer(("", int(os.environ["PORT"])), Orders).serve_forever()
