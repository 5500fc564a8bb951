#!/usr/bin/python3
"""Runs parts of Python's own test suite on the real Linux and in a sealed process, and compares.

usage: python_suite.py RUN_SEALED [MODULE...]

Only the tests that pass on the real Linux count. Sealed, each must pass too, skip itself,
or end as UNKNOWN.
Anything else is a false answer, except in one test named below.
The real run has no privileges, and uses only the loopback.
"""

import concurrent.futures
import errno
import importlib.util
import os
import socket
import subprocess
import sys
import tempfile
import unittest

MODULES = ["os", "posix", "socket", "signal", "threading", "select", "selectors", "poll", "epoll",
           "subprocess", "fcntl", "mmap", "time", "resource", "fork1", "wait3", "wait4", "popen",
           "tempfile", "fileio"]
PERCENT_AS_ON_LINUX_MIN = 97
# It needs a switch of threads within a loop that counts its rounds. Computation takes no
# simulated time.
NEEDS_TIME_FOR_COMPUTATION = "test.test_threading.InterruptMainTests.test_can_interrupt_tight_loops"
MARK = "@@"
NOBODY = 65534


def stay_on_loopback(event, arguments):
    if event == "socket.__new__" and arguments[1] not in (
            -1, socket.AF_UNIX, socket.AF_INET, socket.AF_INET6):
        raise OSError(errno.EAFNOSUPPORT, "not part of this comparison")
    if event in ("socket.connect", "socket.sendto", "socket.sendmsg", "socket.getnameinfo"):
        host = arguments[-1][0] if isinstance(arguments[-1], tuple) and arguments[-1] else None
    elif event in ("socket.getaddrinfo", "socket.gethostbyname", "socket.gethostbyaddr",
                   "socket.sethostname"):
        host = arguments[0]
    else:
        return
    if host not in (None, "", "localhost", "127.0.0.1", "::1", "0.0.0.0", "::"):
        raise unittest.SkipTest("it leaves the loopback")


class Results(unittest.TestResult):
    """Prints a line for each test. The first failure ends the process, so that Wavetank can
    name a refusal."""

    def startTest(self, test):
        self.outcome = "passes"
        os.write(self.output, f"\n{MARK} {test.id()} begins\n".encode())

    def addSkip(self, test, reason):
        self.outcome = f"skips: {reason}"

    def addError(self, test, error):
        os.write(self.output, f"\n{error[0].__name__}: {error[1]}"[:300].encode() + b"\n")
        os._exit(1)

    addFailure = addError

    def addSubTest(self, test, subtest, error):
        if error:
            self.addError(test, error)

    def stopTest(self, test):
        os.write(self.output, f"\n{MARK} {test.id()} {self.outcome}\n".encode())


def tests_in(suite):
    return [test for each in suite
            for test in (tests_in(each) if isinstance(each, unittest.TestSuite) else [each])]


def run_inside(module, last):
    """Runs the tests behind `last`."""
    from test import support
    support.use_resources, support.verbose = [], 0
    sys.addaudithook(stay_on_loopback)
    tests = tests_in(unittest.defaultTestLoader.loadTestsFromName(f"test.test_{module}"))
    results = Results()
    results.output = os.dup(1)
    left = sorted((test for test in tests if test.id() > last), key=lambda test: test.id())
    unittest.TestSuite(left).run(results)


def outcomes_of(module, runner):
    """`runner` is empty for the real Linux."""
    outcomes, last = {}, ""
    is_root = os.getuid() == 0 and not runner
    user = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if is_root else {}
    while True:
        with tempfile.TemporaryDirectory() as folder, \
                tempfile.TemporaryFile("w+", errors="replace") as output:
            os.chmod(folder, 0o777)
            with open(__file__) as source:
                subprocess.run(
                    [*runner, sys.executable, "-c", source.read(), "--inside", module, last],
                    stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=folder, timeout=900,
                    env={"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8"}, start_new_session=True,
                    **user)
            output.seek(0)
            lines = [line.rstrip() for line in output if line.strip()]
        marked = dict(line.split(" ", 2)[1:] for line in lines if line.startswith(MARK))
        outcomes |= marked
        if not marked:
            return outcomes
        last = max(marked)
        if marked[last] == "begins":
            outcomes[last] = f"{lines[-1]}; {lines[-2]}" if runner else "fails"


def main(runner, *modules):
    if not importlib.util.find_spec("test.test_os"):
        print("Python's test suite is not installed")
        return 77
    modules = modules or MODULES
    counts = {"as on Linux": 0, "skipped": 0, "unknown": 0, "too fast": 0, "false": 0}
    with concurrent.futures.ThreadPoolExecutor(4) as pool:  # the real tests mostly sleep
        for module, real in zip(modules, pool.map(lambda module: outcomes_of(module, []), modules)):
            sealed = outcomes_of(module, [os.path.abspath(runner)])
            for test in (test for test in real if real[test] == "passes"):
                outcome = sealed.get(test, "skips: with its class")
                kind = {"passes": "as on Linux", "skips": "skipped", "unknown": "unknown"}.get(
                    outcome.split(":")[0], "false")
                if kind == "false" and test == NEEDS_TIME_FOR_COMPUTATION:
                    kind = "too fast"
                counts[kind] += 1
                if outcome != "passes":
                    print(f"{kind:8} {test} {outcome}", flush=True)
    percent = 100 * counts["as on Linux"] / sum(counts.values())
    print(", ".join(f"{count} {kind}" for kind, count in counts.items())
          + f": {percent:.1f} % as on Linux")
    return 0 if counts["false"] == 0 and percent >= PERCENT_AS_ON_LINUX_MIN else 1


if __name__ == "__main__":
    sys.exit(run_inside(*sys.argv[2:]) if sys.argv[1] == "--inside" else main(*sys.argv[1:]))
