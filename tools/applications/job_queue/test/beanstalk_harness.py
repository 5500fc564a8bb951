"""A client of beanstalkd's protocol, and the real processes that the tests of the front end use."""

import os
import random
import socket
import subprocess
import tempfile
import time
import unittest

PATIENCE = 120  # seconds; only a failing test waits that long


def put(body, priority=5, delay=0, time_to_run=9000):
    return b"put %d %d %d %d\r\n%s" % (priority, delay, time_to_run, len(body), body)


def fields(text):
    return dict(line.split(": ", 1) for line in text.decode().splitlines()[1:])


def wait_until(condition):
    """The first true result of `condition`."""
    end = time.monotonic() + PATIENCE
    while not (result := condition()):
        if time.monotonic() > end:
            raise AssertionError("the condition was never true")
        time.sleep(0.01)
    return result


class Client:
    def __init__(self, address):
        """`address` is a port of this host, or the path of a Unix socket."""
        is_path = isinstance(address, str)
        self.socket = socket.socket(socket.AF_UNIX if is_path else socket.AF_INET)
        self.socket.settimeout(PATIENCE)
        try:
            self.socket.connect(address if is_path else ("127.0.0.1", address))
        except OSError:
            self.socket.close()
            raise
        self.file = self.socket.makefile("rb")

    def send(self, text):
        self.socket.sendall(text + b"\r\n")

    def receive(self):
        """The first line of a reply, and its data or None."""
        line = self.file.readline().removesuffix(b"\r\n")
        if not line.startswith((b"OK ", b"RESERVED ", b"FOUND ")):
            return line, None
        data = self.file.read(int(line.split()[-1]) + 2)
        assert data.endswith(b"\r\n"), (line, data)
        return line, data[:-2]

    def ask(self, text):
        self.send(text)
        return self.receive()

    def say(self, text):
        return self.ask(text)[0]

    def figures(self, text):
        line, data = self.ask(text)
        assert data is not None, (text, line)
        return fields(data)

    def leave(self):
        """Returns when the server has noticed it and has closed its side, with the last bytes."""
        self.socket.shutdown(socket.SHUT_WR)
        rest = self.file.read()
        self.close()
        return rest

    def close(self):
        self.file.close()
        self.socket.close()


class WithCluster(unittest.TestCase):
    """The tests of a class share one server. The variable JOB_QUEUE names the program."""

    @classmethod
    def setUpClass(cls):
        cls.program = os.environ["JOB_QUEUE"]
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = folder.name
        for attempt in range(5):  # the port may be in use
            place = f"{cls.folder}/cluster{attempt}"
            cls.addClassCleanup(subprocess.run, [cls.program, "cluster", "kill", "--dir", place],
                                capture_output=True)
            started = subprocess.run([cls.program, "cluster", "start", "--dir", place, "--servers",
                                      "1", "--port", str(random.randrange(20000, 30000))],
                                     capture_output=True, text=True)
            if started.returncode == 0:
                cls.command = [cls.program, "beanstalk", "--cluster", place + "/cluster.textproto"]
                return
        raise AssertionError(started.stdout + started.stderr)

    def start(self, command, **options):
        process = self.enterContext(subprocess.Popen(command, **options))
        self.addCleanup(process.kill)
        return process

    def front_end(self, *words, prefix=(), **options):
        """The process, when it listens. Its `address` is for `connect`."""
        process = self.start([*prefix, *self.command, *words], stderr=subprocess.PIPE, text=True,
                             **options)
        line = process.stderr.readline().strip()
        self.assertIn("serving clients of beanstalkd", line)
        last = line.rsplit(":", 1)[-1]
        process.address = int(last) if last.isdigit() else last
        return process

    def connect(self, address):
        client = Client(address)
        self.addCleanup(client.close)
        return client
