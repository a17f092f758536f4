"""HTTP/2 by libnghttp2, which curl brings along. A browser then sends everything over one connection, as it does to the
real server: what becomes of that connection is what a person notices.
"""

import contextlib
import ctypes
import http.client
import io
import select
import socket
import ssl
import threading
from collections.abc import Callable
from ctypes import CFUNCTYPE, POINTER, c_char_p, c_int, c_int32, c_size_t, c_ssize_t, c_uint8, c_uint32, c_void_p
from typing import Any

DATA, HEADERS = 0, 1  # types of frames
END_OF_STREAM = 1  # flag of a frame: the request is complete
END_OF_DATA = 1  # flag of a piece of an answer
PIECE = 65536
OF_HTTP_1 = ("connection", "transfer-encoding")


class Frame(ctypes.Structure):
    """What each frame begins with."""

    _fields_ = [("length", c_size_t), ("stream", c_int32), ("type", c_uint8), ("flags", c_uint8)]


class Field(ctypes.Structure):
    """One header field of a response."""

    _fields_ = [
        ("name", c_char_p),
        ("value", c_char_p),
        ("name_size", c_size_t),
        ("value_size", c_size_t),
        ("flags", c_uint8),
    ]


ON_FRAME = CFUNCTYPE(c_int, c_void_p, POINTER(Frame), c_void_p)
ON_FIELD = CFUNCTYPE(c_int, c_void_p, POINTER(Frame), c_void_p, c_size_t, c_void_p, c_size_t, c_uint8, c_void_p)
ON_DATA = CFUNCTYPE(c_int, c_void_p, c_uint8, c_int32, c_void_p, c_size_t, c_void_p)
ON_READ = CFUNCTYPE(c_ssize_t, c_void_p, c_int32, c_void_p, c_size_t, POINTER(c_uint32), c_void_p, c_void_p)


class Source(ctypes.Structure):
    """Where the data of an answer comes from."""

    _fields_ = [("unused", c_void_p), ("read", ON_READ)]


class Exchange:
    """One request and its answer; for a handler of HTTP/1.1 it is the socket."""

    def __init__(self) -> None:
        self.fields: list[tuple[bytes, bytes]] = []
        self.body = b""
        self.answer = b""

    def makefile(self, *_: object) -> io.BytesIO:
        """Returns the request as a file, or the answer once there is one."""
        if self.answer:
            return io.BytesIO(self.answer)
        own = dict(self.fields)
        cookies = b"; ".join(value for name, value in self.fields if name == b"cookie")  # they may come one by one
        lines = [
            b"%s %s HTTP/1.1" % (own[b":method"], own[b":path"]),
            b"Host: " + own.get(b":authority", b""),
            b"Cookie: " + cookies,
            b"Content-Length: %d" % len(self.body),
            b"Connection: close",
            b"",
            self.body,
        ]
        return io.BytesIO(b"\r\n".join(lines))

    def settimeout(self, _: float) -> None:
        """Does nothing, since no operation here blocks."""

    def sendall(self, data: bytes) -> None:
        """Adds a part of the answer."""
        self.answer += bytes(data)


class Session:
    """One connection. Requests are handled in threads of their own, all else in the connection's."""

    def __init__(self, connection: ssl.SSLSocket, handle: Callable[[Exchange], None]) -> None:
        self._connection = connection
        self._handle = handle
        self._exchanges: dict[int, Exchange] = {}
        self._data: dict[int, io.BytesIO] = {}
        self._answered, self._bell = socket.socketpair(type=socket.SOCK_DGRAM)  # the numbers of streams with an answer
        self._library = ctypes.CDLL("libnghttp2.so.14")
        self._library.nghttp2_session_mem_send.restype = self._library.nghttp2_session_mem_recv.restype = c_ssize_t
        self._calls = ON_FRAME(self._on_frame), ON_FIELD(self._on_field), ON_DATA(self._on_data), ON_READ(self._on_read)
        self._session = c_void_p()
        calls = c_void_p()
        self._library.nghttp2_session_callbacks_new(ctypes.byref(calls))
        self._library.nghttp2_session_callbacks_set_on_frame_recv_callback(calls, self._calls[0])
        self._library.nghttp2_session_callbacks_set_on_header_callback(calls, self._calls[1])
        self._library.nghttp2_session_callbacks_set_on_data_chunk_recv_callback(calls, self._calls[2])
        self._library.nghttp2_session_server_new(ctypes.byref(self._session), calls, None)
        self._library.nghttp2_session_callbacks_del(calls)

    def serve(self, idle: float) -> None:
        """Serves until the client leaves, or nothing happens for `idle` seconds."""
        self._library.nghttp2_submit_settings(self._session, 0, None, c_size_t(0))
        with self._answered, self._bell:
            while self._send():
                ready = [self._connection]
                if not self._connection.pending():
                    ready = select.select([self._connection, self._answered], [], [], idle)[0]
                if self._answered in ready:
                    self._answer(int.from_bytes(self._answered.recv(4), "big"))
                elif not ready or not self._receive():
                    break
        self._library.nghttp2_session_del(self._session)

    def _send(self) -> bool:
        data = c_void_p()
        while (size := self._library.nghttp2_session_mem_send(self._session, ctypes.byref(data))) > 0:
            self._connection.sendall(ctypes.string_at(data, size))
        return size == 0

    def _receive(self) -> bool:
        data = self._connection.recv(PIECE)
        return bool(data) and self._library.nghttp2_session_mem_recv(self._session, data, c_size_t(len(data))) >= 0

    def _on_field(self, _1: int, frame: Any, name: int, name_size: int, value: int, size: int, *_2: int) -> int:
        exchange = self._exchanges.setdefault(frame[0].stream, Exchange())
        exchange.fields.append((ctypes.string_at(name, name_size), ctypes.string_at(value, size)))
        return 0

    def _on_data(self, _1: int, _2: int, stream: int, data: int, size: int, _3: int) -> int:
        self._exchanges[stream].body += ctypes.string_at(data, size)
        return 0

    def _on_frame(self, _1: int, frame: Any, _2: int) -> int:
        if frame[0].type in (DATA, HEADERS) and frame[0].flags & END_OF_STREAM:
            threading.Thread(target=self._work, args=(frame[0].stream,), daemon=True).start()
        return 0

    def _work(self, stream: int) -> None:
        self._handle(self._exchanges[stream])
        with contextlib.suppress(OSError):  # the browser has left
            self._bell.send(stream.to_bytes(4, "big"))

    def _answer(self, stream: int) -> None:
        exchange = self._exchanges.pop(stream)
        answer = http.client.HTTPResponse(exchange, method=dict(exchange.fields)[b":method"].decode())
        answer.begin()
        self._data[stream] = io.BytesIO(answer.read())
        pairs = [(":status", str(answer.status))] + [(name.lower(), value) for name, value in answer.getheaders()]
        fields = [(name.encode(), value.encode()) for name, value in pairs if name not in OF_HTTP_1]
        header = (Field * len(fields))(*((name, value, len(name), len(value), 0) for name, value in fields))
        source = ctypes.byref(Source(None, self._calls[3]))
        self._library.nghttp2_submit_response(self._session, stream, header, c_size_t(len(fields)), source)

    def _on_read(self, _1: int, stream: int, buffer: int, size: int, flags: Any, *_2: int) -> int:
        piece = self._data[stream].read(size)
        ctypes.memmove(buffer, piece, len(piece))
        if len(piece) < size:
            flags[0] |= END_OF_DATA
            del self._data[stream]
        return len(piece)
