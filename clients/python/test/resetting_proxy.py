"""A proxy on loopback that ends a call with an HTTP/2 frame of its own, although the node has answered."""

import socket
import struct
from collections.abc import Callable
from contextlib import suppress
from socketserver import BaseRequestHandler, ThreadingTCPServer
from threading import Thread

HEADERS, RST_STREAM, GOAWAY = 1, 3, 7
NO_ERROR, REFUSED_STREAM = 0, 7
FRAME_HEADER_BYTES = 9


def frame(kind: int, stream: int, *words: int) -> bytes:
    return (4 * len(words)).to_bytes(3) + struct.pack(f">BBI{len(words)}I", kind, 0, stream, *words)


def refuse(client: socket.socket, stream: int) -> None:
    """haproxy does this if the node has died before its answer."""
    client.sendall(frame(RST_STREAM, stream, REFUSED_STREAM))


def retire_before(client: socket.socket, stream: int) -> None:
    """nginx does this to the calls that follow the last one of a connection."""
    client.sendall(frame(GOAWAY, 0, stream - 2, NO_ERROR))


def retire_after_and_close(client: socket.socket, stream: int) -> None:
    client.sendall(frame(GOAWAY, 0, stream, NO_ERROR))
    client.shutdown(socket.SHUT_RDWR)


Ending = Callable[[socket.socket, int], None]


class ResettingProxy(ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, node: str) -> None:
        super().__init__(("127.0.0.1", 0), BaseRequestHandler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        # These end the next calls that the node answers.
        self.endings: list[Ending] = []
        self._node = ("127.0.0.1", int(node.rpartition(":")[2]))
        Thread(target=self.serve_forever, args=[0.01], daemon=True).start()

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()

    def finish_request(self, request: object, client_address: object) -> None:
        assert isinstance(request, socket.socket)
        with socket.create_connection(self._node) as node, node.makefile("rb") as answers, suppress(OSError):
            Thread(target=pass_on, args=[request, node], daemon=True).start()
            while header := answers.read(FRAME_HEADER_BYTES):
                if header[3] == HEADERS and self.endings:
                    self.endings.pop(0)(request, int.from_bytes(header[5:]))
                # The answer follows all the same, because later headers are compressed with its help.
                request.sendall(header + answers.read(int.from_bytes(header[:3])))


def pass_on(client: socket.socket, node: socket.socket) -> None:
    with suppress(OSError):
        while data := client.recv(1 << 16):
            node.sendall(data)
        node.shutdown(socket.SHUT_RDWR)
