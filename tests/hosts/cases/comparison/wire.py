"""HTTP/1 on a socket, for both ends. A library would correct or hide what is to be compared."""

import socket
import time
from collections.abc import Callable
from typing import BinaryIO

from messages import Headers, Message


def read_head(stream: BinaryIO) -> Message:
    lines = []
    while line := stream.readline().decode("latin-1").rstrip("\r\n"):
        lines.append(line)
    if not lines:
        raise ConnectionError("the connection was closed")
    fields = [line.partition(":") for line in lines[1:]]
    return Message(lines[0], [(name, value.strip()) for name, _, value in fields], b"")


def read_body(stream: BinaryIO, message: Message, may_last_to_the_end: bool,
              has_grown: Callable[[], None] = lambda: None) -> None:
    if message.values("transfer-encoding") == ["chunked"]:
        while chunk := stream.read(int(stream.readline(), 16)):
            message.body += chunk
            has_grown()
            stream.readline()
        stream.readline()
    elif lengths := message.values("content-length"):
        message.body = stream.read(int(lengths[0]))
    elif may_last_to_the_end:
        message.body = stream.read()


def format_head(start: str, headers: Headers) -> bytes:
    return "\r\n".join([start, *(f"{name}: {value}" for name, value in headers), "", ""]).encode("latin-1")


def halves(body: bytes, is_chunked: bool) -> tuple[bytes, bytes]:
    first, second = body[:len(body) // 2], body[len(body) // 2:]
    if is_chunked:
        return b"%x\r\n%b\r\n" % (len(first), first), b"%x\r\n%b\r\n0\r\n\r\n" % (len(second), second)
    return first, second


def send(connection: socket.socket, first: bytes, pause: float, second: bytes) -> None:
    if pause:
        connection.sendall(first)
        time.sleep(pause)
    connection.sendall(second if pause else first + second)
