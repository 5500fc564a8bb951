#!/usr/bin/env python3
"""`job_queue beanstalk`: its options, its waiting workers, and two of them at one cluster."""

import os
import pathlib
import pwd
import socket
import subprocess
import sys
import unittest

sys.dont_write_bytecode = True

from beanstalk_harness import PATIENCE, WithCluster, put, wait_until  # noqa: E402


class FrontEndTest(WithCluster):
    def client_of(self, process, *tubes):
        """A client that watches only these tubes, and uses the first."""
        client = self.connect(process.address)
        for text in [b"use " + tubes[0], *(b"watch " + tube for tube in tubes), b"ignore default"]:
            client.say(text)
        return client

    def waiting_worker(self, process, observer, *tubes):
        before = observer.figures(b"stats")["current-waiting"]
        worker = self.client_of(process, *tubes)
        worker.send(b"reserve")
        wait_until(lambda: observer.figures(b"stats")["current-waiting"] != before)
        return worker

    def refusal(self, *words):
        run = subprocess.run([*self.command, *words], capture_output=True, text=True,
                             timeout=PATIENCE)
        self.assertEqual(run.returncode, 64, run.stderr)
        return run.stderr

    def test_waiting_workers_get_jobs_in_the_order_of_their_arrival(self):
        process = self.front_end("--port", "0")
        producer = self.client_of(process, b"line")
        workers = [self.waiting_worker(process, producer, b"line") for _ in range(8)]
        self.assertEqual(producer.figures(b"stats-tube line")["current-waiting"], "8")
        for gone in (workers.pop(3), workers.pop(0)):
            self.assertEqual(gone.leave(), b"TIMED_OUT\r\n")
        for number in range(len(workers)):
            producer.say(put(b"%d" % number))
        self.assertEqual([worker.receive()[1] for worker in workers],
                         [b"%d" % number for number in range(len(workers))])
        self.assertEqual(producer.figures(b"stats")["current-waiting"], "0")

    def test_a_worker_does_not_wait_behind_workers_of_other_tubes(self):
        process = self.front_end("--port", "0")
        producer = self.client_of(process, b"right")
        first = self.waiting_worker(process, producer, b"left")
        second = self.waiting_worker(process, producer, b"left", b"right")
        producer.say(put(b"right"))
        self.assertEqual(second.receive()[1], b"right")
        producer.say(b"use left")
        producer.say(put(b"left"))
        self.assertEqual(first.receive()[1], b"left")

    def test_a_worker_behind_another_one_gets_its_timeout(self):
        process = self.front_end("--port", "0")
        second = self.client_of(process, b"empty")
        self.waiting_worker(process, second, b"empty")
        self.assertEqual(second.say(b"reserve-with-timeout 1"), b"TIMED_OUT")

    def test_the_jobs_of_an_idle_queue_age(self):
        client = self.client_of(self.front_end("--port", "0"), b"idle")
        job = client.say(put(b"")).split()[1]
        wait_until(lambda: client.figures(b"stats-job " + job)["age"] != "0")

    def test_two_front_ends_share_jobs_but_not_connections(self):
        one, two = (self.client_of(self.front_end("--port", "0"), b"shared") for _ in range(2))
        two.send(b"reserve")
        job = one.say(put(b"x")).split()[1]
        self.assertEqual(two.receive()[1], b"x")
        for client, puts in ((one, "1"), (two, "0")):
            tube = client.figures(b"stats-tube shared")
            self.assertEqual((tube["current-jobs-reserved"], tube["current-using"]), ("1", "1"))
            self.assertEqual(client.figures(b"stats")["cmd-put"], puts)
        two.say(b"delete " + job)
        for client in (one, two):
            tube = client.figures(b"stats-tube shared")
            self.assertEqual((tube["total-jobs"], tube["cmd-delete"]), ("1", "1"))

    def test_a_job_may_be_as_large_as_the_option_says(self):
        client = self.client_of(self.front_end("--port", "0", "--max-job-size", "1000000"), b"big")
        body = os.urandom(1_000_000)
        self.assertEqual(client.say(put(body + b"x")), b"JOB_TOO_BIG")
        client.say(put(body))
        self.assertTrue(client.ask(b"reserve")[1] == body)

    def test_a_silent_client_gives_way_at_the_limit_of_clients(self):
        process = self.front_end("--port", "0", "--max-clients", "1")
        first = self.client_of(process, b"one")
        self.assertEqual(self.connect(process.address).say(b"use two"), b"USING two")
        self.assertEqual(first.file.read(), b"")

    def test_a_worker_with_a_job_keeps_its_place_at_the_limit_of_clients(self):
        process = self.front_end("--port", "0", "--max-clients", "2")
        worker, producer = (self.client_of(process, b"work") for _ in range(2))
        job = producer.say(put(b"x")).split()[1]
        self.assertEqual(worker.ask(b"reserve")[1], b"x")
        producer.say(b"use work")  # so the worker is silent for longest
        self.assertEqual(self.connect(process.address).say(b"use new"), b"USING new")
        self.assertEqual(worker.say(b"delete " + job), b"DELETED")
        self.assertEqual(producer.file.read(), b"")

    def test_a_worker_gives_way_when_its_time_to_run_is_over(self):
        process = self.front_end("--port", "0", "--max-clients", "1")
        hung = self.client_of(process, b"hung")
        hung.say(b"put 0 0 1 1\r\nx")
        self.assertEqual(hung.ask(b"reserve")[1], b"x")
        self.assertEqual(self.client_of(process, b"hung").ask(b"reserve")[1], b"x")

    def test_a_unix_socket_replaces_only_an_abandoned_one(self):
        path = pathlib.Path(self.folder, "socket")
        option = f"--listen=unix:{path}"
        path.write_text("precious")
        self.assertIn(str(path), self.refusal(option))
        self.assertEqual(path.read_text(), "precious")
        path.unlink()
        first = self.front_end(option)
        self.assertIn(str(path), self.refusal(option))
        self.assertEqual(self.connect(str(path)).say(b"use a"), b"USING a")
        first.kill()
        first.wait()
        second = self.front_end(option)
        self.assertEqual(self.connect(str(path)).say(b"peek 0"), b"NOT_FOUND")
        second.terminate()
        self.assertEqual(second.wait(), 0)
        self.assertFalse(path.exists())

    def test_the_service_manager_may_pass_the_socket(self):
        port = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        early = self.connect(port.getsockname()[1])
        self.front_end(prefix=["sh", "-c", 'LISTEN_FDS=1 LISTEN_PID=$$ exec "$@" 3<&0', "sh"],
                       stdin=port)
        self.assertEqual(early.say(b"peek 0"), b"NOT_FOUND")

    def test_only_root_becomes_another_user(self):
        if os.geteuid() != 0:
            self.assertIn("root", self.refusal("--port", "0", "--user", "root"))
            return
        file = pathlib.Path(self.command[-1])
        file.write_text(file.read_text() + 'allow_user: "nobody"\n')
        subprocess.run([self.program, "cluster", "reload", "--dir", file.parent], check=True)
        wait_until(lambda: "other local users" in file.with_name("1.log").read_text())
        process = self.front_end("--port", "0", "--user", "nobody")
        status = pathlib.Path(f"/proc/{process.pid}/status").read_text()
        nobody = pwd.getpwnam("nobody")
        self.assertIn("Uid:" + f"\t{nobody.pw_uid}" * 4, status)
        self.assertIn("Gid:" + f"\t{nobody.pw_gid}" * 4, status)
        self.assertEqual(self.connect(process.address).say(b"peek 0"), b"NOT_FOUND")

    def test_the_verbose_log_has_commands_but_no_jobs_or_control_characters(self):
        process = self.front_end("--port", "0", "--verbose")
        client = self.client_of(process, b"logged")
        for text in (put(b"secret"), b"peek-ready", b"\x1b[2J"):
            client.say(text)
        process.terminate()
        log = process.stderr.read()
        self.assertIn("use logged", log)
        self.assertIn("FOUND", log)
        self.assertNotIn("secret", log)
        self.assertNotIn("\x1b", log)

    def test_a_wrong_option_is_named(self):
        for words in (["--port", "65536"], ["--max-job-size", "16000001"], ["--max-clients", "0"],
                      ["--max-job-size", "1k"], ["--listen", "127.0.0.1:1", "--port", "2"]):
            self.assertIn(words[0], self.refusal(*words))
        self.assertIn("no-such-user", self.refusal("--port", "0", "--user", "no-such-user"))
        self.assertIn("107 bytes", self.refusal("--listen", "unix:" + "x" * 108))


if __name__ == "__main__":
    unittest.main()
