#!/usr/bin/env python3
"""A nines driver for the workload messages, on Redis Streams. To drive your own broker, replace the class Broker."""
import json
import sys
import threading

import redis


class Broker:
    def __init__(self, init):
        host, port = init["addresses"][init["node_id"]].rsplit(":", 1)
        self.redis = redis.Redis(host, int(port), socket_timeout=2, decode_responses=True)
        self.name = init["node_id"]
        self.created = False

    def publish(self, queue, value):
        """Returns when the broker has confirmed the message."""
        if not self.created:
            try:
                self.redis.xgroup_create(queue, "nines", "0", mkstream=True)
            except redis.ResponseError as e:
                if "BUSYGROUP" not in str(e):
                    raise
            self.created = True
        self.redis.xadd(queue, {"value": value})

    def receive(self, queue, timeout_ms):
        """Returns a value and its receipt, or None twice."""
        for start, block in ("0", None), (">", timeout_ms):  # first what was delivered but not acknowledged
            for _, entries in self.redis.xreadgroup("nines", self.name, {queue: start}, count=1, block=block):
                for receipt, fields in entries:
                    return fields["value"], receipt
        return None, None

    def ack(self, queue, receipt):
        self.redis.pipeline().xack(queue, "nines", receipt).xdel(queue, receipt).execute()

    def count(self, queue):
        """Returns how many messages have not been acknowledged, whether or not they were delivered."""
        return self.redis.xlen(queue)

    def delete(self, queue):
        self.redis.delete(queue)


def handle(broker, body):
    kind, queue = body["type"], body.get("queue")
    try:
        if kind == "receive":
            value, receipt = broker.receive(queue, body["timeout_ms"])
            return {"type": "receive_ok", "value": value, "receipt": receipt}
        if kind == "count":
            return {"type": "count_ok", "value": broker.count(queue)}
        if kind == "publish":
            broker.publish(queue, body["value"])
        elif kind == "ack":
            broker.ack(queue, body["receipt"])
        elif kind == "delete":
            broker.delete(queue)
        else:
            return {"type": "error", "code": 10, "text": "not implemented"}
        return {"type": kind + "_ok"}
    except Exception as e:  # code 13: the request may or may not have taken effect
        return {"type": "error", "code": 13, "text": repr(e)}


output = threading.Lock()


def respond(request, body):
    body["in_reply_to"] = request["body"]["msg_id"]
    with output:
        print(json.dumps({"src": request["dest"], "dest": request["src"], "body": body}), flush=True)


for line in sys.stdin:
    request = json.loads(line)
    if request["body"]["type"] == "init":
        broker = Broker(request["body"])
        respond(request, {"type": "init_ok", "supports": ["count", "delete"]})
    else:  # one thread per request, so that a slow request does not delay the others
        threading.Thread(target=lambda r: respond(r, handle(broker, r["body"])), args=[request], daemon=True).start()
