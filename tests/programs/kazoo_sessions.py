"""Many clients with kazoo's defaults. bench/shared/libraries.mjs describes the commands and events.

Usage: kazoo_sessions.py host:port,...
"""
import logging
import os
import sys
import threading

from kazoo.client import KazooClient, KazooState


def report(name: str, event: str) -> None:
    # One system call, so that the lines of several threads do not mix.
    os.write(1, f"{name} {event}\n".encode())


def open_client(name: str, timeout_ms: int) -> KazooClient:
    client = KazooClient(sys.argv[1], timeout=timeout_ms / 1000)

    def on_state(state: str) -> None:
        if state == KazooState.CONNECTED:
            report(name, f"connected {client.client_id[0]}")
        else:
            # kazoo keeps trying until a server reports the expiry.
            report(name, "expired" if state == KazooState.LOST else "disconnected")

    client.add_listener(on_state)
    client.start_async()
    return client


def close_client(client: KazooClient) -> None:
    client.stop()
    client.close()


logging.disable(logging.WARNING)
clients: dict[str, KazooClient] = {}
for line in sys.stdin:
    command, name, *arguments = line.split()
    if command == "open":
        clients[name] = open_client(name, int(arguments[0]))
    elif command == "lock":
        clients[name].create(arguments[0], ephemeral=True)
        report(name, "locked")
    elif command == "close":
        threading.Thread(target=close_client, args=[clients.pop(name)]).start()
    else:
        sys.exit(f"Unknown command {command}")
