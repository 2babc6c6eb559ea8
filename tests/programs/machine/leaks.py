"""The ways in which a client fills the memory of the server on port 2181.

Each leak is a generator that yields after each step whether the server has refused it. The leaks
encode their own requests, because kazoo would take most of the emulated processor.
"""

import contextlib
import itertools
import os
import resource
import socket
import struct

CREATE, DELETE, EXISTS, GET_DATA, MULTI = 1, 2, 3, 4, 14
NO_NODE = -101
EPHEMERAL = 1
PID = os.getpid()
number = struct.Struct(">i").pack


def text(value):
    return number(len(value)) + value


def acl(*digests):
    entries = [text(b"world") + text(b"anyone"), *(text(b"digest") + text(each) for each in digests)]
    return number(len(entries)) + b"".join(number(31) + entry for entry in entries)


def znode(path, size=0, entries=acl(), flags=0):
    return text(path) + text(b"x" * size) + entries + number(flags)


class Session:
    """Has another address than the application, and stays open until the program ends."""

    opened = []

    def __init__(self):
        self.socket = socket.create_connection(("127.0.0.1", 2181), source_address=("127.0.0.2", 0))
        self.replies = self.socket.makefile("rb")
        self.socket.sendall(text(struct.pack(">iqiq", 0, 0, 600_000, 0) + text(bytes(16))))
        self.receive()
        self.opened.append(self)

    def receive(self):
        length = self.replies.read(4)
        if not length:
            raise ConnectionError("the server has closed the connection")
        return self.replies.read(int.from_bytes(length, "big"))

    def send(self, operation, records):
        header = number(1) + number(operation)
        self.socket.sendall(b"".join(text(header + record) for record in records))

    def errors(self, operation, records):
        self.send(operation, records)
        return {struct.unpack_from(">i", self.receive(), 12)[0] for _ in records} - {0}

    def commits(self, operation, records):
        """Sends the records as one multi."""
        header, end = (struct.pack(">i?i", kind, kind < 0, -1) for kind in (operation, -1))
        self.send(MULTI, [header + header.join(records) + end])
        return self.receive()[12:20] == number(0) + number(operation)


paths = (b"/leak/%d-%d" % (PID, n) for n in itertools.count())


def next_paths(count):
    return list(itertools.islice(paths, count))


def znodes(count, record_of):
    session = Session()
    while True:
        yield not session.commits(CREATE, [record_of(path) for path in next_paths(count)])


def large_values():
    return znodes(1, lambda path: znode(path, 900_000))


def own_acl(path):
    return acl(*(b"%s-%d:%s" % (path, n, b"h" * 200) for n in range(10)))


def growing_values():
    """Deletes every second value after a refusal. The next ones are too large for the holes."""
    session = Session()
    for size in (6000, 20_000, 120_000):
        created = []
        while True:
            batch = next_paths(900_000 // size)
            if not session.commits(CREATE, [znode(path, size) for path in batch]):
                break
            created += batch
            yield False
        yield True
        assert not created or session.commits(DELETE, [text(path) + number(-1) for path in created[::2]])
    yield from large_values()


def watches():
    session = Session()
    while True:
        records = [text(path + b"w" * 2000) + b"\1" for path in next_paths(400)]
        yield session.errors(EXISTS, records) != {NO_NODE}


def sessions():
    """Values take most of the room first, because sessions alone would need too long."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (65536, 65536))
    for is_refused in itertools.islice(large_values(), 110):
        if is_refused:
            break
    while True:
        try:
            for _ in range(50):
                Session()
            yield False
        except ConnectionError:
            print("refused after", len(Session.opened), "sessions", flush=True)
            yield True


def unread_replies():
    """Also fills the kernel's buffers. A client that does not read sees no refusal, so this ends itself."""
    path = next(paths)
    assert Session().commits(CREATE, [znode(path, 900_000)])
    for _ in range(150):
        with contextlib.suppress(ConnectionError):
            Session().send(GET_DATA, [text(path) + b"\0"] * 20)
        yield False
    yield True


leaks = {
    "large values": large_values,
    "small znodes": lambda: znodes(500, lambda path: znode(path, 1500)),
    "ephemerals": lambda: znodes(250, lambda path: znode(path, 3000, flags=EPHEMERAL)),
    "ACLs": lambda: znodes(200, lambda path: znode(path, entries=own_acl(path))),
    "growing values": growing_values,
    "watches": watches,
    "sessions": sessions,
    "unread replies": unread_replies,
}
