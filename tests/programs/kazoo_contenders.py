"""Named clients that compete for kazoo's locks, with the commands of CuratorContenders.java.

Usage: kazoo_contenders.py host:port
"""

import sys
import threading

from kazoo.client import KazooClient

clients = {}
releases = {}
held = set()


def contend(zk, path, name, recipe):
    def hold():
        held.add((path, name))
        releases[path, name].wait()
        held.remove((path, name))

    if recipe == "election":
        zk.Election(path, name).run(hold)
        return
    locks = {"mutex": zk.Lock, "read": zk.ReadLock, "write": zk.WriteLock}
    with zk.Semaphore(path, name, max_leases=2) if recipe == "lease" else locks[recipe](path, name):
        hold()


def take(path, name, recipe):
    if name not in clients:
        clients[name] = KazooClient(hosts=sys.argv[1], timeout=40)
        clients[name].start(timeout=60)
    releases[path, name] = threading.Event()
    threading.Thread(target=contend, args=(clients[name], path, name, recipe), daemon=True).start()
    return hex(clients[name].client_id[0])


def release(path, name):
    releases[path, name].set()
    return "done"


def holders(path):
    return "".join(name for each, name in sorted(held) if each == path)


print("ready", flush=True)
for line in sys.stdin:
    command, *words = line.split()
    print({"take": take, "release": release, "holders": holders}[command](*words), flush=True)
