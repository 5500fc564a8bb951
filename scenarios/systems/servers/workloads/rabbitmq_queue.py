#!/usr/bin/python3
"""The rule of log_rule.py for a quorum queue of RabbitMQ.

usage: rabbitmq_queue.py create|append IP,IP,...
"""
import contextlib
import socket
import sys
from typing import Iterator

import log_rule

import pika  # type: ignore[import]


@contextlib.contextmanager
def as_os_error() -> Iterator[None]:
    try:
        yield
    except (pika.exceptions.AMQPError,
            pika.adapters.utils.connection_workflow.AMQPConnectorException) as error:
        raise OSError(repr(error)) from error


class Queue:
    def __init__(self, ip: str) -> None:
        with as_os_error():
            self.connection = pika.BlockingConnection(pika.ConnectionParameters(
                ip, heartbeat=5, socket_timeout=3, stack_timeout=5))
            self.channel = self.connection.channel()
            self.channel.confirm_delivery()

    def create(self) -> None:
        with as_os_error():
            self.channel.queue_declare("log", durable=True, arguments={
                "x-queue-type": "quorum", "x-quorum-initial-group-size": len(ips)})

    def append(self, value: str) -> None:
        # Without `mandatory`, RabbitMQ also confirms a message that has reached no queue.
        with as_os_error():
            self.channel.basic_publish("", "log", value, mandatory=True)

    def read_through(self, last: str) -> Iterator[str]:
        for _, _, body in self.channel.consume("log", auto_ack=True):
            yield body.decode("latin-1")
            if body == last.encode():
                return
        raise OSError("the server has cancelled the consumer")

    def close(self) -> None:
        with contextlib.suppress(OSError), as_os_error():
            self.connection.close()


ips = sys.argv[2].split(",")
if sys.argv[1] == "create":
    # A queue gets copies only on the servers that have joined. They listen only after that.
    for each in ips:
        socket.create_connection((each, 5672), timeout=3).close()
    Queue(ips[0]).create()
else:
    log_rule.run(Queue, ips)
