"""The part that all programs for --client-exec share: it serves Wavetank's lines on port 27100."""
import socketserver
from typing import Callable


def serve(answer_to: Callable[..., str]) -> None:
    """Calls `answer_to(verb, key, *values)` for each request, on a thread for each connection."""
    class Connection(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            for line in self.rfile:
                self.wfile.write(f"{answer_to(*line.decode().split())}\n".encode())

    socketserver.ThreadingTCPServer(("0.0.0.0", 27100), Connection).serve_forever()
