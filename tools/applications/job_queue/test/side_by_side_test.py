#!/usr/bin/env python3
"""Sends the same random commands to Debian's beanstalkd and to `job_queue beanstalk`.

The replies must be equal, except for the differences that ../README.md lists. No delay, pause
or time to run ends during the test. The variables SEED and STEPS choose another run.
Exit code 77: beanstalkd is not installed.
"""

import collections
import os
import random
import shutil
import signal
import sys
import unittest

sys.dont_write_bytecode = True

from beanstalk_harness import WithCluster, fields, put, wait_until  # noqa: E402

SEED = int(os.environ.get("SEED", 1))
STEPS = int(os.environ.get("STEPS", 3000))
JOB_BYTES_MAX = 300
# Their values depend on the time or on the process, or the manual says that they differ.
UNCOMPARED = {"age", "time-left", "pause-time-left", "pid", "rusage-utime", "rusage-stime",
              "uptime", "id", "version", "binlog-max-size", "hostname", "os", "platform"}
# An empty tube stays paused without clients, so only tubes that never lose them are paused.
PAUSABLE = [b"default", b"kept"]
TUBES = PAUSABLE + [b"mail", b"a-b+c/d;e.f$g_h(i)", b"7", b"n" * 200]
LONG = [100_000, 200_000, 2**32 - 1]  # seconds
ODD_WORDS = [b"", b"x", b"-", b"-1", b"+1", b"1x", b"007", b"1.5", b"\t1", b"\0", b"\xff", b"a*b",
             b"-a", b"4294967296", b"18446744073709551616", b"n" * 201, b"9" * 300]


class SideBySideTest(WithCluster):
    def setUp(self):
        self.random = random.Random(SEED)
        self.history = collections.deque(maxlen=20)
        self.seen = set()
        self.jobs = 0
        self.last_reserved = {}
        path = self.folder + "/beanstalkd"
        self.theirs = self.start(["beanstalkd", "-l", "unix:" + path, "-z", str(JOB_BYTES_MAX)])
        self.ours = self.front_end("--port", "0", "--max-job-size", str(JOB_BYTES_MAX))
        self.addresses = [path, self.ours.address]
        self.keeper = (wait_until(lambda: self.try_connect(path)), self.connect(self.ours.address))
        self.both(self.keeper, b"watch kept")
        self.clients = [self.new_pair() for _ in range(4)]

    def try_connect(self, path):
        try:
            return self.connect(path)
        except (FileNotFoundError, ConnectionRefusedError):
            self.assertIsNone(self.theirs.poll())
            return None

    def new_pair(self):
        pair = tuple(self.connect(address) for address in self.addresses)
        self.both(pair, b"list-tube-used")  # now both servers count the connection
        return pair

    def both(self, pair, text):
        for client in pair:
            client.send(text)
        return self.compare(pair, text)

    def compare(self, pair, text):
        self.history.append(text[:80])
        theirs, ours = (self.comparable(text, *client.receive()) for client in pair)
        self.assertEqual(theirs, ours, f"seed {SEED}, after {list(self.history)}")
        words = theirs[0].split()
        self.seen.add(words[0])
        if words[0] == b"INSERTED":
            self.jobs = int(words[1])
        if words[0] == b"RESERVED":
            self.last_reserved[pair] = int(words[1])
        return words[0]

    @staticmethod
    def comparable(text, line, data):
        if line.startswith(b"OK") and text.startswith(b"stats"):
            uncompared = UNCOMPARED - {"id"} if text.startswith(b"stats-job") else UNCOMPARED
            return b"OK", [(key, None if key in uncompared else value)
                           for key, value in fields(data).items()]
        if line.startswith(b"OK") and text == b"list-tubes":
            return line, sorted(data.splitlines())
        return line, data

    def some_line(self, pair):
        """A valid command without data, which does not wait."""
        pick = self.random.choice
        job = pick([self.last_reserved.get(pair, 0), max(self.jobs - self.random.randrange(8), 0),
                    self.random.randint(0, self.jobs + 1)])
        priority, tube = pick([0, 1, 1023, 1024, 2**32 - 1]), pick(TUBES)
        return pick([b"reserve-with-timeout 0"] * 4 + [b"delete %d" % job] * 6 + [
            b"release %d %d %d" % (job, priority, pick([0, pick(LONG)])),
            b"bury %d %d" % (job, priority), b"touch %d" % job, b"reserve-job %d" % job,
            b"kick %d" % self.random.randrange(3), b"kick-job %d" % job, b"peek %d" % job,
            b"peek-ready", b"peek-delayed", b"peek-buried", b"use " + tube, b"watch " + tube,
            b"ignore " + tube, b"ignore " + pick(TUBES), b"stats", b"stats-job %d" % job,
            b"stats-tube " + tube, b"stats-tube " + pick(TUBES), b"list-tubes", b"list-tube-used",
            b"list-tubes-watched",
            b"pause-tube %s %d" % (pick(PAUSABLE + [b"unknown"]), pick([0, 0, 0, LONG[0]]))])

    def some_put(self):
        pick = self.random.choice
        body = pick([b"", b"---\n", b" a\r\nb ", b"12 3", self.random.randbytes(20),
                     b"x" * JOB_BYTES_MAX, b"x" * (JOB_BYTES_MAX + 1)])
        return put(body, pick([0, 1, 1024]), pick([0, 0, 0, pick(LONG)]), pick(LONG))

    def some_damaged_line(self, pair):
        """A line with a missing, surplus or odd word. It may still be valid."""
        pick = self.random.choice
        if self.random.randrange(8) == 0:
            return pick([b"put", b"put 1 0 9", b"put 1 0 9 1 1", b"put 1 0 9 1x", b"put x 0 9 1",
                         b"put 1 -1 9 1", b"put 4294967296 0 9 1", b"put 1 0 9 -1", b"reserve 1",
                         b"reserve-with-timeout", b"reserve-with-timeout x", b"nonsense", b"",
                         b"pause-tube -a 1", b"pause-tube default", b"pause-tube default x"])
        words = self.some_line(pair).split(b" ")
        at = self.random.randrange(len(words))
        # Other odd words could name a short time or a tube to pause, or make the client wait.
        timed = words[0] in (b"reserve-with-timeout", b"release", b"pause-tube")
        odd = pick([b"", b"*", b"\0"] if timed else ODD_WORDS)
        return b" ".join(pick([words[:-1], words + [odd], words[:at] + [odd] + words[at + 1:],
                               words[:at] + [b""] + words[at:], [words[0] + b"x"] + words[1:]]))

    def hand_over(self, producer):
        """A new worker waits for a job, or finds it ready. The replies are the same."""
        worker = self.new_pair()
        for text in (b"watch alone", b"ignore default"):
            self.both(worker, text)
        text = self.random.choice([b"reserve", b"reserve-with-timeout 9000"])
        for client in worker:
            client.send(text)
        self.both(producer, b"use alone")
        self.both(producer, put(b"for the worker"))
        self.compare(worker, text)
        self.both(worker, b"delete %d" % self.last_reserved[worker])
        self.both(producer, b"use default")
        self.leave(worker)

    def leave(self, pair):
        self.history.append("a client leaves")
        last = self.random.choice([b"", b"quit\r\n", b"sta"])
        for client in pair:
            client.socket.sendall(last)
            self.assertEqual(client.leave(), b"")

    def step(self):
        at = self.random.randrange(len(self.clients))
        pair, chance = self.clients[at], self.random.randrange(100)
        if chance < 3:
            self.leave(pair)
            self.clients[at] = self.new_pair()
        elif chance < 4:
            self.hand_over(pair)
        elif chance < 12:
            self.both(pair, self.some_put())
        elif chance < 30:
            self.both(pair, self.some_damaged_line(pair))
        else:
            self.both(pair, self.some_line(pair))

    def test_the_replies_are_those_of_beanstalkd(self):
        print("seed", SEED)
        for _ in range(STEPS):
            self.step()
        # beanstalkd spends the number of a job on each of these puts, so they come last.
        self.both(self.keeper, b"put 1 0 9000 3\r\nabcde" + b"list-tube-used")
        self.compare(self.keeper, b"list-tube-used")
        for process in (self.theirs, self.ours):
            process.send_signal(signal.SIGUSR1)
        self.assertIn("draining", self.ours.stderr.readline())
        self.both(self.keeper, put(b"too late"))
        self.both(self.keeper, b"stats")
        self.assertEqual(self.seen, set(
            b"BAD_FORMAT BURIED DELETED DRAINING EXPECTED_CRLF FOUND INSERTED JOB_TOO_BIG KICKED "
            b"NOT_FOUND NOT_IGNORED OK PAUSED RELEASED RESERVED TIMED_OUT TOUCHED UNKNOWN_COMMAND "
            b"USING WATCHING".split()), "the run must reach each kind of reply")


if __name__ == "__main__":
    if shutil.which("beanstalkd") is None:
        print("skipped: beanstalkd is missing (apt-get install beanstalkd)")
        sys.exit(77)
    unittest.main()
