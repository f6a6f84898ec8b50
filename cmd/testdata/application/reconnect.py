"""A key-value service with one connection to PostgreSQL, Redis or MySQL, which its argument names.

After an error it tries to connect again every DELAY seconds, or never if DELAY is "never". It logs how long each round took.
"""
import os
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

USER, PASSWORD, NAME = (os.getenv("DB_" + name) for name in ("USER", "PASSWORD", "NAME"))


class SQL:
    def __init__(self, host, port):
        if sys.argv[1] == "mysql":
            import pymysql

            self.db = pymysql.connect(host=host, port=port, user=USER, password=PASSWORD, database=NAME, autocommit=True, ssl={"check_hostname": False})
        else:
            import psycopg

            self.db = psycopg.connect(host=host, port=port, user=USER, password=PASSWORD, dbname=NAME, autocommit=True)
        self.query("CREATE TABLE IF NOT EXISTS orders (id varchar(200) PRIMARY KEY, item text)")

    def query(self, sql, *values):
        with self.db.cursor() as cursor:
            cursor.execute(sql, values)
            return cursor.fetchone() if cursor.description else None

    def set(self, key, value):
        self.query("INSERT INTO orders VALUES (%s, %s)", key, value)

    def get(self, key):
        row = self.query("SELECT item FROM orders WHERE id = %s", key)
        return row and row[0]


def connect():
    """Returns a connection to the node that accepts a write, or None."""
    for address in os.environ["DB_ADDRESSES"].split(","):
        host, port = address.split(":")
        try:
            if sys.argv[1] == "redis":
                import redis

                store = redis.Redis(host, int(port), password=PASSWORD or None, decode_responses=True)
            else:
                store = SQL(host, int(port))
            store.set(f"connected-{time.time_ns()}", "")
            return store
        except Exception as error:
            print(address, error, flush=True)


def reconnect():
    global store
    while store is None and os.environ["DELAY"] != "never":
        waited = time.monotonic()
        time.sleep(float(os.environ["DELAY"]))
        store = connect()
        print("waited and tried for", time.monotonic() - waited, flush=True)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_PUT(self):
        value = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.serve(lambda: store.set(self.path, value) and "" or "")

    def do_GET(self):
        self.serve(lambda: store.get(self.path))

    def serve(self, request):
        global store
        status, body = 503, ""
        with lock:
            try:
                if store is not None:
                    body = request()
                    status = 404 if body is None else 200
            except Exception as error:
                print(error, flush=True)
                store = None
                threading.Thread(target=reconnect, daemon=True).start()
        body = (body or "").encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, *_):
        pass


lock, store = threading.Lock(), connect()
if store is None:
    sys.exit("no node accepts writes")
ThreadingHTTPServer.request_queue_size = 1024
ThreadingHTTPServer(("", int(os.environ["PORT"])), Handler).serve_forever()
