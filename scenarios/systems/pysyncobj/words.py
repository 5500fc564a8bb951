"""A segment of tcp.py in words. Its data are pickles, each after its size."""

import pickle

from tcp import DATA, HEAD

KINDS = ("SYN", "ACK", "RESENT", "FIN", "RESET")


def words_of_message(data: bytes) -> str:
    message = pickle.loads(data)
    if not isinstance(message, dict):
        return f"hello{{{message}}}"
    fields = (f"{name}:[{len(value)}]" if isinstance(value, (list, tuple, bytes))
              else f"{name}:{value}"
              for name, value in message.items() if name not in ("type", "request_id"))
    return f"{message.get('type')}{{{' '.join(fields)}}}"


def words_of_segment(segment: bytes) -> str:
    """The library writes whole messages, so each segment begins with one."""
    kind, data = segment[0], segment[HEAD.size:]
    if not data:
        return KINDS[kind]
    end = 4 + int.from_bytes(data[:4], "little")
    return (words_of_message(data[4:end]) + (" and more" if len(data) > end else "") +
            ("" if kind == DATA else ", resent"))
