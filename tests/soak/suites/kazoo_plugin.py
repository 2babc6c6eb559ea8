"""A plugin for pytest that runs kazoo's tests with the servers and options of kazoo-suite.ts."""

import functools
import json
import os
import socket
import ssl
import types

import pytest
from kazoo.client import KazooClient
from kazoo.testing import common

SETTINGS = json.loads(os.environ["SUITE_SETTINGS"])


def order(*words):
    with socket.create_connection(("127.0.0.1", SETTINGS["orderPort"])) as connection:
        connection.sendall(" ".join(words).encode() + b"\n")
        answer = connection.makefile().read()
    if answer.startswith("Error"):
        pytest.exit(answer)
    return answer


class Server:
    """Replaces the Java process that the harness starts. Its last argument is zoo.cfg."""

    pid = returncode = 0

    def __init__(self, args):
        self.file = args[-1]
        order("start", self.file, *args)

    def terminate(self):
        order("stop", self.file)

    def wait(self):
        pass


def with_free_ports(server_info):
    def create(server_id, *rest):
        *ports, peer_type = rest
        return server_info(server_id, *(int(order("port")) for _ in ports), peer_type)

    return create


def with_options(init):
    @functools.wraps(init)
    def create(client, *args, **options):
        defaults = dict(SETTINGS["clientOptions"])
        # kazoo refuses two SASL users, and some tests bring one in the old form.
        if any(scheme == "sasl" for scheme, _ in options.get("auth_data") or ()):
            defaults.pop("sasl_options", None)
        init(client, *args, **{**defaults, **options})

    return create


common.subprocess = types.SimpleNamespace(Popen=Server)
common.ServerInfo = with_free_ports(common.ServerInfo)
KazooClient.__init__ = with_options(KazooClient.__init__)
# kazoo would read all public authorities for each connection, which is slow.
ssl.SSLContext.load_default_certs = lambda *_: None
