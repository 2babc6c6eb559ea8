"""Keeps one client. For each line on stdin, waits until its session has expired and it has written again."""
import sys
import threading

from kazoo.client import KazooClient, KazooState

forever = {"max_tries": -1, "max_delay": 0.2}
client = KazooClient(sys.argv[1], timeout=60, connection_retry=forever, command_retry=forever)
lost = threading.Semaphore(0)
client.add_listener(lambda state: lost.release() if state == KazooState.LOST else None)
client.start(timeout=60)
while True:
    client.retry(client.set, "/", b"")
    print("ready", flush=True)
    if not sys.stdin.readline():
        break
    lost.acquire()
