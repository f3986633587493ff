"""Compares two launchers: the CPU time of commands, and the time and CPU time of a single server's restart."""

import argparse
import contextlib
import http.client
import os
import resource
import socket
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from functools import partial

START_SECONDS_MAX = 60


def free_ports() -> tuple[int, int]:
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        return first.getsockname()[1], second.getsockname()[1]


def accepts_write(port: int) -> bool:
    try:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10)) as connection:
            connection.request("PUT", "/v1/kv/key", "value")
            return connection.getresponse().status in (http.HTTPStatus.OK, http.HTTPStatus.CREATED)
    except OSError:
        return False


@contextlib.contextmanager
def server(launcher: str, data: str, ports: tuple[int, int], *options: str) -> Iterator[float]:
    """Runs a single server, and yields the seconds until its first write."""
    addresses = [f"--http=127.0.0.1:{ports[0]}", f"--raft=127.0.0.1:{ports[1]}"]
    command = [launcher, "server", "--id=n1", f"--data-dir={data}", *addresses, *options]
    begin = time.monotonic()
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        try:
            while not accepts_write(ports[0]):
                if process.poll() is not None or time.monotonic() - begin > START_SECONDS_MAX:
                    raise SystemExit(f"the server did not start: {' '.join(command)}")
                time.sleep(0.01)
            yield time.monotonic() - begin
        finally:
            process.terminate()


def children_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def cpu_seconds(arguments: list[str], launcher: str) -> float:
    before = children_cpu_seconds()
    subprocess.run([launcher, *arguments], check=True, stdout=subprocess.DEVNULL)
    return children_cpu_seconds() - before


def compare(name: str, measure: Callable[[str], float], launchers: list[str], rounds: int) -> None:
    """Prints the medians of rounds in alternating order, after one unrecorded round."""
    seconds: tuple[list[float], list[float]] = ([], [])
    for number in range(rounds + 1):
        for index in (0, 1) if number % 2 else (1, 0):
            seconds[index].append(measure(launchers[index]))
    new, old = (statistics.median(each[1:]) for each in seconds)
    print(f"| {name} | {new * 1e3:,.0f} | {old * 1e3:,.0f} | {new / old:.2f} |", flush=True)


def run(launchers: list[str], rounds: int, work: str) -> None:
    ports = free_ports()

    def restart_seconds(launcher: str) -> float:
        with server(launcher, f"{work}/data-{launchers.index(launcher)}", ports) as seconds:
            return seconds

    def restart_cpu_seconds(launcher: str) -> float:
        before = children_cpu_seconds()
        restart_seconds(launcher)
        return children_cpu_seconds() - before

    print("| Milliseconds | New | Old | Ratio |\n|---|--:|--:|--:|")
    compare("A single server's restart to its first write", restart_seconds, launchers, rounds)
    compare("CPU time of that restart, and of the shutdown", restart_cpu_seconds, launchers, rounds)

    subprocess.run([launchers[0], "cert", f"--dir={work}", "n1=127.0.0.1"], check=True, stdout=subprocess.DEVNULL)
    plain = f"--endpoints=http://127.0.0.1:{ports[0]}"
    commands = {
        "`get`": ["get", plain, "key"],
        "`put`": ["put", plain, "key", "value"],
        "`put` over TLS": ["put", plain.replace("http", "https"), f"--cacert={work}/ca.pem", "key", "value"],
        "`lock`": ["lock", plain, "job", "--", "true"],
    }
    tls = [f"--tls-cert={work}/n1.pem", f"--tls-key={work}/n1-key.pem", "--tls-optional"]
    with server(launchers[0], f"{work}/data-tls", ports, *tls):
        for name, arguments in commands.items():
            compare(f"CPU time of {name}", partial(cpu_seconds, arguments), launchers, rounds)


def main() -> None:
    parser = argparse.ArgumentParser(prog="benchmarks/run startup", description=__doc__)
    parser.add_argument("new", help="a launcher, such as deploy/local/balsa, whose class archives exist")
    parser.add_argument("old", help="the launcher to compare it with")
    parser.add_argument("--rounds", type=int, default=15, choices=range(1, 1001), metavar="N")
    arguments = parser.parse_args()
    for launcher in (arguments.new, arguments.old):
        if not os.access(launcher, os.X_OK):
            parser.error(f"{launcher} is not executable")
    with tempfile.TemporaryDirectory() as work:
        run([arguments.new, arguments.old], arguments.rounds, work)


if __name__ == "__main__":
    main()
