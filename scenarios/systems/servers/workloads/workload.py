"""What each workload needs: when to end, and the exit status for each verdict.

Importing this module makes an uncaught exception end the workload with "cannot tell". Python's own
status for it is 1, which would blame the server for a mistake of the workload.
"""
import os
import sys
import threading
import traceback
from typing import Callable, NoReturn


def end(status: int, message: str) -> NoReturn:
    print(message, flush=True)
    os._exit(status)  # This also ends the other threads.


def fail(message: str) -> NoReturn:
    end(1, message)


def cannot_tell(message: str) -> NoReturn:
    end(2, message)


def succeed(checked: int, what: str) -> NoReturn:
    """A workload that has checked nothing does not pass."""
    end(0 if checked else 2, f"checked {checked} {what}")


def has_recovered() -> bool:
    return os.path.exists("/run/recovered")


def start(function: Callable[..., None], *arguments: object) -> threading.Thread:
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


sys.excepthook = lambda *error: cannot_tell("".join(traceback.format_exception(*error)))
threading.excepthook = lambda error: sys.excepthook(
    error.exc_type, error.exc_value or Exception(), error.exc_traceback)
