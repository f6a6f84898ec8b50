#!/usr/bin/python3
"""Counts the acknowledged writes that a failover loses, with the product's usual client and without nines.

It starts three nodes with default timeouts, writes 20 new keys per second, and fails the primary. The fault is
healed 2 s after another node is promoted, except that stall and one-way last 45 s. In a partition, the clients still
reach every node. It also prints the longest time in which no write was acknowledged and kept.

It needs root, iproute2, redis-py, psycopg2, a user named postgres, and the servers on PATH. In addition, stall needs
bindfs, one-way needs nftables, and mongodb needs PyMongo.
It runs in its own network, mount and PID namespaces, so its servers and their files end with it.
"""

import argparse
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import threading
import time

import psycopg2
import redis
from redis.sentinel import Sentinel

NODES = range(3)
CLIENTS = 3  # the index of the clients' address
IPS = [f"10.77.0.{i + 1}" for i in range(4)]
MACS = [f"02:00:00:00:00:0{i + 1}" for i in range(4)]
UNUSED_MAC = "02:00:00:00:00:ff"
DEGRADED_SECONDS = 45
ROOT = "/run/nodes"
ERRORS = (redis.RedisError, psycopg2.Error)
try:
    import pymongo
    ERRORS += (pymongo.errors.PyMongoError,)
except ImportError:
    pymongo = None  # only MongoDB needs it


def shell(command):
    return subprocess.run(command, shell=True, check=True, stdout=subprocess.PIPE, text=True).stdout


def wait_for(what, condition):
    deadline = time.time() + 120
    while time.time() < deadline:
        try:
            if condition():
                return
        except ERRORS:
            pass
        time.sleep(0.3)
    sys.exit(f"timed out waiting for {what}")


def set_neighbor(node, peer, mac):
    shell(f"ip -n n{node} neigh replace {IPS[peer]} lladdr {mac} dev eth0 nud permanent")


def build_network():
    shell(f"""set -e; ip link set lo up; ip link add br0 address {MACS[CLIENTS]} type bridge
        ip addr add {IPS[CLIENTS]}/24 dev br0; ip link set br0 up""")
    for i in NODES:
        os.makedirs(f"{ROOT}/{i}")
        shell(f"""set -e; ip netns add n{i}; ip link add v{i} type veth peer name eth0 address {MACS[i]} netns n{i}
            ip link set v{i} master br0 up; ip neigh replace {IPS[i]} lladdr {MACS[i]} dev br0 nud permanent
            ip -n n{i} addr add {IPS[i]}/24 dev eth0; ip -n n{i} link set eth0 up; ip -n n{i} link set lo up""")
        for peer in {*NODES, CLIENTS} - {i}:
            set_neighbor(i, peer, MACS[peer])


def mount_disk(node):
    """Puts the node on ext4, and returns the process that serves the image of its block device."""
    images, served = f"{ROOT}/images-{node}", f"{ROOT}/served-{node}"
    shell(f"mkdir {images} {served} && mkfs.ext4 -q {images}/disk 2G")
    server = subprocess.Popen(["bindfs", "-f", images, served])
    wait_for("the disk", lambda: os.path.exists(f"{served}/disk"))
    shell(f"mount -o loop {served}/disk {ROOT}/{node}")
    return server


def start(node, command):
    subprocess.Popen(["ip", "netns", "exec", f"n{node}", *command.split()], cwd=f"{ROOT}/{node}",
                     stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def write_file(node, name, text):
    with open(f"{ROOT}/{node}/{name}", "w") as f:
        f.write(text)


def crash(node):
    while pids := shell(f"ip netns pids n{node}").split():
        for pid in pids:
            try:
                os.kill(int(pid), signal.SIGKILL)
            except ProcessLookupError:
                pass


class Valkey:
    binary = "valkey-server"

    def create(self):
        for i in NODES:
            common = f"bind {IPS[i]}\nprotected-mode no\n"
            write_file(i, "valkey.conf", common + (f"replicaof {IPS[0]} 6379\n" if i else ""))
            write_file(i, "sentinel.conf", common + f"port 26379\nsentinel monitor m {IPS[0]} 6379 2\n")
            self.start(i)
        wait_for("the cluster", lambda: all(map(self.knows_all, NODES)) and self.healthy())

    def start(self, node):
        start(node, f"{self.binary} valkey.conf")
        start(node, f"{self.binary} sentinel.conf --sentinel")

    def knows_all(self, node):
        master = redis.Redis(IPS[node], 26379, socket_timeout=5).sentinel_master("m")
        return master["num-slaves"] == 2 and master["num-other-sentinels"] == 2

    def replication(self, node):
        return redis.Redis(IPS[node], socket_timeout=5).info("replication")

    def is_primary(self, node):
        return self.replication(node)["role"] == "master"

    def healthy(self):
        return sorted(self.replication(i).get("master_link_status", "master") for i in NODES) == ["master", "up", "up"]

    def connect(self):
        master = Sentinel([(IPS[i], 26379) for i in NODES], socket_timeout=1).master_for("m", socket_timeout=1)
        return lambda key: master.set(key, 1)

    def keys(self, node):
        return {key.decode() for key in redis.Redis(IPS[node], socket_timeout=5).scan_iter(count=10000)}


class Redis(Valkey):
    binary = "redis-server"


class Patroni:
    def create(self):
        for i in NODES:
            shutil.chown(f"{ROOT}/{i}", "postgres")
            write_file(i, "patroni.yml", json.dumps({
                "scope": "c", "name": f"n{i}", "watchdog": {"mode": "off"},
                "restapi": {"listen": f"{IPS[i]}:8008", "connect_address": f"{IPS[i]}:8008"},
                "etcd3": {"hosts": [f"{IPS[j]}:2379" for j in NODES]},
                "bootstrap": {"dcs": {"postgresql": {"use_pg_rewind": True}},
                              "initdb": [{"encoding": "UTF8"}, {"locale": "C"}, "data-checksums"]},
                "postgresql": {
                    "listen": f"{IPS[i]}:5432", "connect_address": f"{IPS[i]}:5432",
                    "data_dir": f"{ROOT}/{i}/data", "pgpass": f"{ROOT}/{i}/pgpass",
                    "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                    "pg_hba": ["host all all all trust", "host replication all all trust"],
                    "parameters": {"unix_socket_directories": ""}}}))
            self.start(i)
        wait_for("the cluster", self.healthy)
        self.query(next(filter(self.is_primary, NODES)), "create table kv (k text primary key); select 1")

    def start(self, node):
        peer, client = f"http://{IPS[node]}:2380", f"http://{IPS[node]}:2379"
        members = ",".join(f"n{i}=http://{IPS[i]}:2380" for i in NODES)
        start(node, f"""etcd --name n{node} --listen-peer-urls {peer} --initial-advertise-peer-urls {peer}
            --listen-client-urls {client} --advertise-client-urls {client} --initial-cluster {members}""")
        start(node, f"setpriv --reuid=postgres --regid=postgres --clear-groups env HOME={ROOT}/{node} patroni patroni.yml")

    def query(self, node, sql):
        connection = psycopg2.connect(host=IPS[node], user="postgres", connect_timeout=3)
        try:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(sql)
            return [row[0] for row in cursor]
        finally:
            connection.close()

    def is_primary(self, node):
        return self.query(node, "select pg_is_in_recovery()") == [False]

    def healthy(self):
        streaming = "select count(*) from pg_stat_replication where state = 'streaming' and application_name like 'n_'"
        return [self.query(i, streaming) for i in NODES if self.is_primary(i)] == [[2]]

    def connect(self):
        connection = psycopg2.connect(host=",".join(IPS[:CLIENTS]), user="postgres", target_session_attrs="read-write",
                                      connect_timeout=2, tcp_user_timeout=5000)
        connection.autocommit = True
        return lambda key: connection.cursor().execute("insert into kv values (%s)", (key,))

    def keys(self, node):
        return set(self.query(node, "select k from kv"))


class MongoDB:
    def create(self):
        self.nodes = [pymongo.MongoClient(IPS[i], directConnection=True, serverSelectionTimeoutMS=3000) for i in NODES]
        for i in NODES:
            self.start(i)
        members = [{"_id": i, "host": IPS[i]} for i in NODES]
        wait_for("the servers", lambda: all(node.admin.command("ping") for node in self.nodes))
        self.nodes[0].admin.command("replSetInitiate", {"_id": "rs", "members": members})
        wait_for("the cluster", self.healthy)

    def start(self, node):
        start(node, f"mongod --replSet rs --bind_ip {IPS[node]} --dbpath . --nounixsocket")

    def is_primary(self, node):
        return self.nodes[node].admin.command("hello")["isWritablePrimary"]

    def healthy(self):
        secondaries = sum(node.admin.command("hello")["secondary"] for node in self.nodes)
        return secondaries == 2 and any(map(self.is_primary, NODES))

    def connect(self):
        collection = pymongo.MongoClient(IPS[:CLIENTS], replicaSet="rs", w="majority").test.kv
        return lambda key: collection.insert_one({"_id": key, "value": os.urandom(100)})

    def keys(self, node):
        return set(self.nodes[node].test.kv.distinct("_id"))


def write_until(stop, cluster, writer, acknowledged):
    write, count = None, 0
    while not stop.wait(0.1):
        count += 1
        try:
            write = write or cluster.connect()
            write(f"{writer}-{count}")
            acknowledged[f"{writer}-{count}"] = time.monotonic()
        except ERRORS:
            write = None


def partition(node, active):
    """Frames to an unused MAC address are lost silently."""
    for peer in set(NODES) - {node}:
        set_neighbor(node, peer, UNUSED_MAC if active else MACS[peer])
        set_neighbor(peer, node, UNUSED_MAC if active else MACS[node])


def fail_over(cluster, fault):
    old = next(filter(cluster.is_primary, NODES))
    if fault == "partition":
        partition(old, True)
    else:
        if fault == "host-down":
            shell(f"ip link set v{old} nomaster")
        crash(old)
    wait_for("a promotion", lambda: any(cluster.is_primary(i) for i in NODES if i != old))
    time.sleep(2)
    if fault == "partition":
        partition(old, False)
    else:
        shell(f"ip link set v{old} master br0")
        cluster.start(old)
    wait_for("the old primary to rejoin", cluster.healthy)


def stall_disk(server):
    server.send_signal(signal.SIGSTOP)
    time.sleep(DEGRADED_SECONDS)
    server.send_signal(signal.SIGCONT)


def drop_incoming(node):
    """Bare TCP acknowledgements still arrive, or the node could not send either."""
    peers = ", ".join(IPS[i] for i in NODES if i != node)
    shell(f"""ip netns exec n{node} nft 'table ip fault {{ chain input {{ type filter hook input priority 0;
        tcp flags == ack ip length <= 80 accept; ip saddr {{ {peers} }} drop; }}; }}'""")
    time.sleep(DEGRADED_SECONDS)
    shell(f"ip netns exec n{node} nft delete table ip fault")


def degrade(cluster, fault):
    old = next(filter(cluster.is_primary, NODES))
    fault(old)
    wait_for("the cluster to recover", cluster.healthy)
    print("the primary stayed" if cluster.is_primary(old) else "the primary was replaced")


def switch_over(cluster):
    old = next(filter(cluster.is_primary, NODES))
    redis.Redis(IPS[old], 26379, socket_timeout=5).execute_command("SENTINEL", "FAILOVER", "m")
    wait_for("the old primary to become a replica", lambda: not cluster.is_primary(old) and cluster.healthy())


def main():
    products = {"redis": Redis, "valkey": Valkey, "patroni": Patroni, "mongodb": MongoDB}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("product", choices=products)
    parser.add_argument("fault", choices=["crash", "host-down", "partition", "switchover", "stall", "one-way"])
    args = parser.parse_args()
    if args.fault == "switchover" and args.product not in ("redis", "valkey"):
        parser.error("switchover is SENTINEL FAILOVER, so it needs redis or valkey")
    if args.product == "mongodb" and pymongo is None:
        parser.error("mongodb needs PyMongo, which is not installed")
    if os.environ.get("LOSTWRITES_ISOLATED") is None:
        os.environ["LOSTWRITES_ISOLATED"] = "1"
        os.execvp("unshare", ["unshare", "--net", "--mount", "--ipc", "--pid", "--kill-child", "--mount-proc",
                              "sh", "-c", '"$@"; exit', "sh", sys.executable, *sys.argv])
    shell("mount -t tmpfs none /run && mount -t tmpfs none /dev/shm")
    build_network()
    disks = [mount_disk(i) for i in NODES] if args.fault == "stall" else []
    cluster, acknowledged, stop = products[args.product](), {}, threading.Event()
    cluster.create()
    writers = [threading.Thread(target=write_until, args=(stop, cluster, i, acknowledged), daemon=True) for i in range(2)]
    for writer in writers:
        writer.start()
    time.sleep(random.uniform(3, 13))  # any phase of Patroni's loop
    if args.fault == "switchover":
        switch_over(cluster)
    elif args.fault == "stall":
        degrade(cluster, lambda node: stall_disk(disks[node]))
    elif args.fault == "one-way":
        degrade(cluster, drop_incoming)
    else:
        fail_over(cluster, args.fault)
    time.sleep(3)
    stop.set()
    ended = time.monotonic()
    for writer in writers:
        writer.join()
    wait_for("all nodes to have the same keys", lambda: cluster.keys(0) == cluster.keys(1) == cluster.keys(2))
    kept = sorted(acknowledged[key] for key in acknowledged.keys() & cluster.keys(0))
    pause = max(later - earlier for earlier, later in zip(kept, [*kept[1:], ended]))
    print(f"{args.product}, {args.fault}: lost {len(acknowledged) - len(kept)} of {len(acknowledged)} acknowledged writes")
    print(f"the longest time without a write that was kept: {pause:.1f} s")


if __name__ == "__main__":
    main()
