"""The measurements of benchmarks/files, which provides the servers and an empty working directory."""
import json
import os
import subprocess
import threading
import time
from pathlib import Path
from statistics import median
from urllib.request import urlopen

URL = os.environ["BALSA_ENDPOINTS"]
CHANGES = 50
RUNS = 5
TIMEOUT_SECONDS = 60


def content():
    return os.urandom(512).hex()


def put(prefix, files):
    puts = [{"put": {"key": f"{prefix}/{name}", "value": value}} for name, value in files.items()]
    for first in range(0, len(puts), 128):
        body = json.dumps({"then": puts[first:first + 128]}).encode()
        # Unlike urlopen, curl follows a redirect to the leader.
        subprocess.run(["curl", "-fsSL", "-o", os.devnull, "-d", "@-", URL + "/v1/txn"], input=body, check=True)


def fill(count):
    files = {f"{number % 10}/{number}.conf": content() for number in range(count)}
    put(count, files)
    return files


def run(command, expected):
    """Returns the seconds and the peak resident MiB of a command."""
    start = time.monotonic()
    process = subprocess.Popen(["balsa", *command.split()], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    output = process.stdout.read()
    usage = os.wait4(process.pid, 0)[2]
    assert expected in output, output
    return time.monotonic() - start, usage.ru_maxrss / 1024


def summary(runs):
    seconds, memory = zip(*runs)
    return f"{median(seconds):.2f} s, {median(memory):.0f} MiB"


def pushes(count, files):
    source = Path(f"source{count}")
    for name, value in files.items():
        (source / name).parent.mkdir(parents=True, exist_ok=True)
        (source / name).write_text(value)
    for _ in range(RUNS):
        (source / "0/0.conf").write_text(content())
        yield run(f"push {source} --prefix {count} --yes", "pushed 1 change")


def first_pushes(count):
    for number in range(RUNS):
        yield run(f"push source{count} --prefix copy{count}-{number} --prune --yes --keys-only", f"pushed {count} changes")


def delay_millis(count, events, file):
    """Returns the time from a change's arrival in a plain HTTP watch until the file has it."""
    value = content()
    writer = threading.Thread(target=put, args=(count, {"0/0.conf": value}))
    writer.start()
    next(line for line in events if value.encode() in line)
    seen = time.monotonic()
    while file.read_text() != value:
        assert time.monotonic() - seen < TIMEOUT_SECONDS, "the change did not arrive"
        time.sleep(0.001)
    delay = time.monotonic() - seen
    writer.join()
    return 1000 * delay


def follow(count):
    pull = subprocess.Popen(f"balsa pull watched{count} --prefix {count} --watch".split(), stdout=subprocess.PIPE)
    try:
        delays = []
        with urlopen(f"{URL}/v1/watch?prefix={count}/", timeout=TIMEOUT_SECONDS) as events:
            for _ in range(CHANGES if count < 10_000 else 10):
                pull.stdout.readline()  # The previous switch is complete.
                delays.append(delay_millis(count, events, Path(f"watched{count}/0/0.conf")))
        peak_kib = int(Path(f"/proc/{pull.pid}/status").read_text().split("VmHWM:")[1].split()[0])
        return f"{median(delays):.0f} ms | {max(delays):.0f} ms | {peak_kib / 1024:.0f} MiB"
    finally:
        pull.terminate()
        pull.wait()


def main():
    fill(20_000)  # Also warms up the servers.
    print("| Files | First push | Push of one change | First pull | Median delay | Longest delay | Memory of `--watch` |")
    print("|--:|--:|--:|--:|--:|--:|--:|")
    for count in (100, 1_000, 10_000):
        push = summary(pushes(count, fill(count)))
        pull = summary(run(f"pull new{count}-{number} --prefix {count}", "switched") for number in range(RUNS))
        print(f"| {count:,} | {summary(first_pushes(count))} | {push} | {pull} | {follow(count)} |", flush=True)
    rejection = summary(run("pull rejected --prefix 20000", "too large") for _ in range(RUNS))
    print(f"\nRejecting a prefix of 20,000 files: {rejection}")


main()
