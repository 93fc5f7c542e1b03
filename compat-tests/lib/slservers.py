# SPDX-License-Identifier: Apache-2.0
"""Servers of a site, on the first host of a test cluster: one that keeps what is posted to it, and librdkafka's mock of a broker.

Each is this file as a program, and ends when its stdin does."""
import ctypes
import http.server
import json
import os
import ssl
import subprocess
import sys
import threading
import time
from typing import Any

HOST_RELEASE = "22.05"      # its clients run in this machine's root, which has Python and kcat


class Server:
    def __init__(self, c: Any, *words: str) -> None:
        self.c = c
        with open(__file__) as f:
            self.process = c.popen(HOST_RELEASE, ["python3", "-c", f.read(), *words], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.address = self.process.stdout.readline().strip()

    def ask(self, order: Any) -> Any:
        print(json.dumps(order), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())


class Http(Server):
    def __init__(self, c: Any, pem: str = "", host: str = "127.0.0.1") -> None:
        """pem: a file with key and certificate, for https."""
        super().__init__(c, "http", pem, host)

    def answer(self, status: int = 201, word: str = "", delay: float = 0) -> None:
        """From now on a body with that word gets this status, and this late; others get 201 at once."""
        self.ask({"status": status, "word": word, "delay": delay})

    def posts(self) -> list[dict[str, Any]]:
        """All so far, each with path, headers, body and status."""
        return self.ask({})


class Kafka(Server):
    def __init__(self, c: Any) -> None:
        super().__init__(c, "kafka")

    def set(self, state: str) -> None:
        """ "up" or "down" """
        self.ask(state)

    def messages(self, topic: str) -> list[dict[str, Any]]:
        said = self.c.run(HOST_RELEASE, ["kcat", "-Ceq", "-X", "fetch.wait.max.ms=10", "-b", self.address, "-t", topic]).stdout
        return [json.loads(line) for line in said.splitlines()]


def serve_http(pem: str, host: str) -> None:
    posts: list[dict[str, Any]] = []
    rule: dict[str, Any] = {"status": 201, "word": "", "delay": 0}

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"])).decode()
            status, delay = (rule["status"], rule["delay"]) if rule["word"] in body else (201, 0)
            posts.append({"path": self.path, "headers": dict(self.headers), "body": body, "status": status})
            time.sleep(delay)
            self.wfile.write(b"HTTP/1.1 %d -\r\nContent-Length: 2\r\n\r\n{}" % status)

    class Quiet(http.server.ThreadingHTTPServer):
        def handle_error(self, *_: Any) -> None:
            """Clients go away in tests."""

    server = Quiet((host, 0), Handler)
    if pem:
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(pem)
        server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    print(f"{host}:{server.server_port}", flush=True)
    for line in sys.stdin:
        rule.update(json.loads(line))
        print(json.dumps(posts), flush=True)


def serve_kafka() -> None:
    lib = ctypes.CDLL("librdkafka.so.1")
    lib.rd_kafka_conf_new.restype = lib.rd_kafka_new.restype = lib.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
    lib.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
    settings, no_text = ctypes.c_void_p(lib.rd_kafka_conf_new()), (None, ctypes.c_size_t(0))
    lib.rd_kafka_conf_set(settings, b"log_level", b"0", *no_text)
    cluster = ctypes.c_void_p(lib.rd_kafka_mock_cluster_new(ctypes.c_void_p(lib.rd_kafka_new(0, settings, *no_text)), 1))
    print(lib.rd_kafka_mock_cluster_bootstraps(cluster).decode(), flush=True)
    for line in sys.stdin:
        print(lib[f"rd_kafka_mock_broker_set_{json.loads(line)}"](cluster, 1), flush=True)


if __name__ == "__main__":
    {"http": serve_http, "kafka": serve_kafka}[sys.argv[1]](*sys.argv[2:])
    os._exit(0)
