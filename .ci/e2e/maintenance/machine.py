"""A disposable machine with its own Java, jars, log disk, temporary directory and DNS."""
import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path

REPO = Path.cwd()
PEERS = "n1=one.test:9081,n2=two.test:9082"
PORTS = {"server": 8081, "embedded": 8082}


def run(*command):
    subprocess.run(command, check=True)


def until(what, condition, seconds=90):
    end = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < end, "timed out waiting for " + what
        time.sleep(0.1)
    return result


def call(method, path, body=None, port=8081):
    """Returns the status and the body, or 0 and the error."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=20)) as connection:
        try:
            connection.request(method, path, body and json.dumps(body), {"Raft-Forward": "true"})
            response = connection.getresponse()
            return response.status, response.read().decode(errors="replace")
        except (OSError, http.client.HTTPException) as failure:
            return 0, str(failure)


def succeeds(method, path, body=None, port=8081):
    until(f"{method} {path} at {port}", lambda: call(method, path, body, port)[0] // 100 == 2)


def text(path):
    return Path(path).read_text(errors="replace") if Path(path).exists() else ""


class Dns:
    """Resolves every name to 127.0.0.1 after `delay` seconds, or never if that is None."""

    def __init__(self):
        self.delay = 0
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 53))
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            query, sender = self.socket.recvfrom(1500)
            end = query.index(0, 12)
            is_a = query[end + 2] == 1
            record = struct.pack(">HHHIH4B", 0xC00C, 1, 1, 0, 4, 127, 0, 0, 1) if is_a else b""
            response = query[:2] + struct.pack(">5H", 0x8580, 1, is_a, 0, 0) + query[12:end + 5] + record
            if (delay := self.delay) is not None:
                threading.Timer(delay, self.socket.sendto, (response, sender)).start()


def prepare(root):
    """Sets up the namespaces and the files that all machines share, and returns the DNS server."""
    assert os.getpid() == 1, "start this through 'run', which creates the namespaces"
    run("ip", "link", "set", "lo", "up")
    for name, content in {"hosts": "127.0.0.1 localhost", "resolv.conf": "nameserver 127.0.0.1",
                          "nsswitch.conf": "hosts: files dns"}.items():
        (root / name).write_text(content + "\n")
        run("mount", "--bind", root / name, "/etc/" + name)
    home = Path(os.environ.get("JAVA_HOME") or Path(shutil.which("java")).resolve().parents[1])
    for part in "bin", "conf", "lib":
        shutil.copytree(home / part, root / "jdk" / part,
                        ignore=lambda parent, names: [name for name in names if not Path(parent, name).exists()])
    (root / "lib").mkdir()
    shutil.copy(os.environ.get("SERVER_JAR", REPO / "kv-server/target/kv-server.jar"), root / "lib/balsa.jar")
    for module in REPO / "kv-client", REPO / "kv-server/embedded":
        jars = [jar for jar in module.glob("target/*.jar")
                if re.fullmatch(r"(kv-client|balsa-embedded)-[\d.]+(-SNAPSHOT)?", jar.stem)]
        shutil.copy(max(jars, key=os.path.getmtime), root / f"lib/{module.name}.jar")
    run(home / "bin/javac", "-J-XX:-UsePerfData", "-proc:none", "-cp", root / "lib/*", "-d", root / "lib",
        Path(__file__).with_name("Application.java"))
    return Dns()


class Machine:
    """Works in the current directory. Each process logs to logs/NAME.log."""

    def __init__(self, root, dns):
        self.dns = dns
        dns.delay = 0
        self.processes, self.readers = {}, {}
        shutil.copytree(root / "jdk", "jdk", copy_function=os.link)
        shutil.copytree(root / "lib", "lib")
        os.mkdir("tmp")
        os.mkdir("logs")
        run("mount", "-t", "tmpfs", "-o", "size=4m,mode=755", "tmpfs", "logs")
        self.java = ["jdk/bin/java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData",
                     "-Djava.io.tmpdir=" + os.path.abspath("tmp"),
                     "-Dsun.net.inetaddr.ttl=1"]  # Makes a short DNS outage act like a long one.
        self.balsa = [*self.java, "-jar", "lib/balsa.jar"]

    def spawn(self, name, command, piped=False):
        with open(f"logs/{name}.log", "a") as log:
            if piped:
                self.readers[name] = subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=log, start_new_session=True)
            self.processes[name] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT,
                                                    stdout=self.readers[name].stdin if piped else log, start_new_session=True)

    def start_server(self, *options, piped=False):
        self.spawn("server", [*self.balsa, "server", "--id=n1", "--data-dir=n1", "--raft=127.0.0.1:9081", *options], piped)

    def start(self, piped):
        """Starts a cluster that needs both of its nodes, and a program under each of elect and lock."""
        self.start_server("--peers", PEERS, "--election-ms=2000-3000", "--audit-log=logs/server.audit",
                          "--allowed-hosts=one.test", piped=piped)
        self.spawn("embedded", [*self.java, "-cp", "lib:lib/embedded.jar:lib/kv-client.jar",
                                "Application", PEERS, "logs/embedded.audit"], piped)
        for name, port in PORTS.items():
            succeeds("PUT", "/v1/history", {"enabled": False}, port)
            until("an audit entry", lambda: text(f"logs/{name}.audit"))
        for name, options in {"elect": ["--check", "echo >>checks", "--check-interval=100ms"], "lock": []}.items():
            self.spawn(name, [*self.balsa, name, name, "--endpoints=http://one.test:8081", "--timeout=30s", *options,
                              "--", "sh", "-c", f"echo $$ $BALSA_FENCE >>{name}.runs; exec sleep 999"], piped)
        until("both programs", lambda: self.runs("elect") and self.runs("lock"))

    @staticmethod
    def runs(name):
        """Returns the process ID and the fencing token of each run of a program."""
        return [line.split() for line in text(name + ".runs").splitlines()]

    def exits(self, name, code, message=""):
        assert self.processes[name].wait(90) == code, f"{name} exited with {self.processes[name].returncode}"
        until(f"'{message}' from {name}", lambda: message in text(f"logs/{name}.log"), 10)

    def signal_readers(self, number):
        for reader in self.readers.values():
            reader.send_signal(number)

    def close(self):
        for process in *self.processes.values(), *self.readers.values():
            process.send_signal(signal.SIGKILL)
            process.wait()
        run("umount", "--lazy", "logs")
