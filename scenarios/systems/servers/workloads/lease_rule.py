"""The rules of leases: one that is renewed in time stays, and one that was revoked stays away.

A lease is judged only while each renewal has ended within half its lifetime from the start of the
one before. So a server's clock may run twice as fast. For your own server, write a `Store`.
"""
import contextlib
import itertools
import time
from typing import Callable, Protocol

import workload

# A short lease shows a short fault. A long one survives the election that the fault causes.
LIFETIMES_SECONDS = (2, 6)
PAUSE_SECONDS = 0.2


class Store(Protocol):
    """One server. Its methods raise OSError unless they have surely succeeded."""
    ip: str

    def grant(self, seconds: int) -> str: ...

    def renew(self, lease: str) -> bool:
        """False if the lease is gone. A majority must have confirmed either answer."""

    def revoke(self, lease: str) -> None: ...

    def leases(self) -> set[str]:
        """Those of this server, after it has applied all that was acknowledged before."""


checked: list[str] = []


def keep_alive(stores: list[Store], seconds: int) -> None:
    lease, renewed = None, 0.0
    for store in itertools.cycle(stores):
        with contextlib.suppress(OSError):
            while True:
                sent = time.monotonic()
                if lease is None or sent - renewed > seconds / 2:
                    lease, renewed = store.grant(seconds), sent
                    continue
                is_alive = store.renew(lease)
                if (age := time.monotonic() - renewed) > seconds / 2:
                    break
                if not is_alive:
                    workload.fail(f"a live lease is gone at {store.ip}: it lasts {seconds} s, "
                                  f"and was renewed {age:.2f} s ago")
                checked.append(lease)
                renewed = sent
                time.sleep(seconds / 12)
        time.sleep(seconds / 60)


def look_for(revoked: set[str], store: Store) -> None:
    if back := revoked & store.leases():
        workload.fail(f"a revoked lease is back at {store.ip}: {min(back)}")
    checked.extend(itertools.islice(revoked, 1))


def run(connect: Callable[[str, float], Store], ips: list[str]) -> None:
    """`connect` takes an address, and the timeout of requests in seconds."""
    for seconds in LIFETIMES_SECONDS:
        workload.start(keep_alive, [connect(ip, seconds / 6) for ip in ips], seconds)
    stores, held, revoked = [connect(ip, 2) for ip in ips], list[str](), set[str]()
    for store in itertools.cycle(stores):
        if workload.has_recovered():
            break
        with contextlib.suppress(OSError):
            held.append(store.grant(3600))
            if len(held) > 1:
                store.revoke(oldest := held.pop(0))
                revoked.add(oldest)
            look_for(revoked, store)
        time.sleep(PAUSE_SECONDS)
    for store in stores:
        with contextlib.suppress(OSError):
            look_for(revoked, store)
    workload.succeed(len(checked), "renewals and lists of leases")
