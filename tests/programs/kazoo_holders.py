"""Two clients that take kazoo's Lock in turns, with the arguments and output of CuratorHolders.java."""

import os
import sys
import threading
import time

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException

servers, path, timeout_ms, keep_file = sys.argv[1:]
mutex = threading.Lock()


class Holder:
    def __init__(self, name):
        self.name = name
        self.is_connected = self.holds = False
        retry = {"max_tries": -1, "max_delay": 0.2}
        self.zk = KazooClient(servers, int(timeout_ms) / 1000, connection_retry=retry, command_retry=retry)
        self.zk.add_listener(self.on_state)

    def on_state(self, state):
        with mutex:
            self.is_connected = state == KazooState.CONNECTED
            if not self.is_connected:
                self.end(state)

    def end(self, reason):
        if self.holds:
            self.say("ends", reason)
        self.holds = False

    def say(self, what, detail):
        print("lock", time.time_ns() // 1000, self.name, what, detail, flush=True)

    def take_turn(self):
        session = self.zk.client_id
        if session is None:
            time.sleep(0.05)
            return
        with self.zk.Lock(path, self.name, extra_lock_patterns=["-lock-"]):
            with mutex:
                self.holds = self.is_connected and self.zk.client_id == session
                if self.holds:
                    self.say("holds", hex(session[0]))
            time.sleep(0.2)
            while self.holds and os.path.exists(keep_file):
                time.sleep(0.05)
            with mutex:
                self.end("RELEASED")

    def run(self):
        self.zk.start(timeout=60)
        while True:
            try:
                self.take_turn()
            except KazooException as error:
                print(self.name, repr(error), file=sys.stderr)


for number in (1, 2):
    threading.Thread(target=Holder(f"kazoo-{number}").run, daemon=True).start()
# Ends with the process that has started it.
sys.stdin.read()
