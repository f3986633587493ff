"""Applies each change to a new machine, and checks what must hold afterwards. Arguments select cases by name."""
import contextlib
import functools
import os
import shutil
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

import changes
from machine import PORTS, Machine, call, prepare, run, succeeds, text, until
from tasks import TASKS

FIRST_USES = ["/metrics", "/ui/", "/openapi.yaml", "/v1/cluster", "/v1/snapshot", "/v1/kv?prefix=k"]


def is_running(program):
    return Path("/proc", program[0]).exists()


def work_continues(machine):
    """Lasts a whole TTL, so the programs survive only with renewals. Both nodes log the expiry."""
    succeeds("POST", "/v1/locks/expiring", {"ttl": "15s"})
    until("the lock to expire", lambda: call("GET", "/v1/locks/expiring")[0] == 404)
    for port in PORTS.values():
        succeeds("PUT", "/v1/kv/k", "v", port)
        for path in FIRST_USES:
            succeeds("GET", path, port=port)
    checks = text("checks")
    until("another health check", lambda: text("checks") != checks)
    for name in "elect", "lock":
        assert is_running(machine.runs(name)[0]), name + " has stopped its program"


def former_holders_stop(machine):
    for name in "elect", "lock":
        succeeds("DELETE", f"/v1/locks/{name}?fence={machine.runs(name)[0][1]}")
    machine.exits("lock", 123)
    until("the next term", lambda: len(machine.runs("elect")) == 2)
    assert not any(is_running(machine.runs(name)[0]) for name in ("elect", "lock"))


def all_exit(machine):
    for name, code in ("elect", 143), ("server", 0), ("embedded", 143):
        machine.processes[name].terminate()
        machine.exits(name, code)


def audit_continues(_):
    for name in PORTS:
        until("the backup's audit entry", lambda: "/v1/snapshot" in text(f"logs/{name}.audit"))


def audit_resumes_with_space(_):
    for log in Path("logs").iterdir():
        os.truncate(log, 0)
    for name, port in PORTS.items():
        until("an audit entry", lambda: call("GET", "/v1/snapshot", port=port) and "/v1/snapshot" in text(f"logs/{name}.audit"))


def queued_lines_arrive(machine):
    machine.signal_readers(signal.SIGCONT)
    for name, line in ("server", "'expiring' expired"), ("embedded", "'expiring' expired"), ("elect", "lost the lock"):
        until("the queued lines of " + name, lambda: line in text(f"logs/{name}.log"))


def exits_with_unread_log(machine):
    changes.hang_log_readers(machine)
    machine.processes["server"].terminate()
    machine.exits("server", 0)


def peers_reconnect(machine):
    for paused, other in ("embedded", "server"), ("server", "embedded"):
        machine.processes[paused].send_signal(signal.SIGSTOP)
        until("a lost connection", lambda: "peers_connected 0" in call("GET", "/metrics", port=PORTS[other])[1])
        machine.processes[paused].send_signal(signal.SIGCONT)
        succeeds("PUT", "/v1/kv/k", "v", PORTS[other])


def all_exit_naming_the_jar(machine):
    for name in "elect", "lock":
        call("DELETE", f"/v1/locks/{name}?fence={machine.runs(name)[0][1]}")
    for path in FIRST_USES:
        call("GET", path)
    for name, code in ("server", 70), ("elect", 125), ("lock", 125):
        machine.exits(name, code, "balsa.jar ")


def holders_exit(machine):
    try:
        machine.exits("elect", 125, "cannot start the health check")
        machine.exits("lock", 123, "/bin/sh")
        succeeds("PUT", "/v1/kv/k", "v")
    finally:
        run("umount", os.path.realpath("/bin/sh"))


UNDISTURBED = [work_continues, audit_continues, former_holders_stop, all_exit]
PIPED = [changes.hang_log_readers, changes.kill_log_readers]
EXPECTED = {
    changes.update_java: UNDISTURBED,
    changes.remove_java: UNDISTURBED,
    changes.replace_jars: UNDISTURBED,
    changes.overwrite_jar: [all_exit_naming_the_jar],
    changes.hang_log_readers: [work_continues, audit_continues, former_holders_stop, queued_lines_arrive, exits_with_unread_log],
    changes.kill_log_readers: UNDISTURBED,
    changes.fill_log_disk: [work_continues, former_holders_stop, audit_resumes_with_space, all_exit],
    changes.rotate_logs: UNDISTURBED,
    changes.delete_logs: UNDISTURBED,
    changes.clean_temporary_files: UNDISTURBED,
    changes.slow_dns: [work_continues, former_holders_stop, peers_reconnect],
    changes.silence_dns: [work_continues, former_holders_stop, peers_reconnect],
    changes.break_shell: [holders_exit],
}


def check_change(change, machine):
    machine.start(piped=change in PIPED)
    change(machine)
    for check in EXPECTED[change]:
        check(machine)


def passes(case, root, dns):
    (root / "machine").mkdir()
    os.chdir(root / "machine")
    try:
        with contextlib.closing(Machine(root, dns)) as machine:
            try:
                case(machine)
                return True
            except Exception:
                traceback.print_exc()
                for log in Path("logs").glob("*.log"):
                    print(f"--- {log}", *text(log).strip().splitlines()[-25:], sep="\n")
                return False
    finally:
        shutil.rmtree(root / "machine")


def main():
    cases = {change.__name__: functools.partial(check_change, change) for change in EXPECTED}
    cases.update({task.__name__: task for task in TASKS})
    failed = []
    with tempfile.TemporaryDirectory(prefix="balsa-maintenance-") as root:
        os.chmod(root, 0o755)
        dns = prepare(Path(root))
        for name in sys.argv[1:] or cases:
            start = time.monotonic()
            if not passes(cases[name], Path(root), dns):
                failed.append(name)
            print(f"{'FAILED' if name in failed else 'passed'}: {name} ({time.monotonic() - start:.0f} s)")
    sys.exit(1 if failed else 0)


main()
