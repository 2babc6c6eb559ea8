"""Runs the scripts of tests/support/machine/machine.ts inside the machine.

Each message on the serial port is a line of JSON. A request has an `id` and a `script`. The answers
have that id, and a `line` of the output or, at last, the exit `code`. The boot has the id 0.
"""

import json
import os
import subprocess
import threading

port = os.open("/dev/virtio-ports/agent", os.O_RDWR)
answers = open(port, "w", closefd=False)
mutex = threading.Lock()


def answer(**message):
    with mutex:
        print(json.dumps(message), file=answers, flush=True)


def run(request):
    command = ["bash", "-ec", request["script"]]
    shell = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace")
    for line in shell.stdout:
        answer(id=request["id"], line=line.rstrip("\n"))
    answer(id=request["id"], code=shell.wait())


answer(id=0, code=0)
for text in open(port):
    threading.Thread(target=run, args=[json.loads(text)]).start()
