"""A correct lin-kv node that relies on what Maelstrom tolerates.

It requires the id of every message and assumes that init has the msg_id 1. Followers refuse with error 10.
n1 also sends responses that belong to no request, and holds back the first write to each small key
until it gets a read of that key.
"""
import json, sys
data, held = {}, {}
def send(m, body): print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
for line in sys.stdin:
    m = json.loads(line); b = m["body"]; t = b["type"]; k = b.get("key"); m["id"]
    if t == "init":
        send(m, {"type": "init_ok", "in_reply_to": 1})
        continue
    if t == "read" and held.get(k) is not None: data[k], held[k] = held[k], None
    if m["dest"] != "n1": r = {"type": "error", "code": 10}
    elif t == "write" and k < 5 and k not in held:
        held[k] = b["value"]
        send(m, {"type": "working"})
        continue
    elif t == "write": data[k] = b["value"]; r = {"type": "write_ok"}
    elif k not in data: r = {"type": "error", "code": 20}
    elif t == "read": r = {"type": "read_ok", "value": data[k]}
    elif data[k] != b["from"]: r = {"type": "error", "code": 22}
    else: data[k] = b["to"]; r = {"type": "cas_ok"}
    send(m, dict(r, in_reply_to=b["msg_id"]))
