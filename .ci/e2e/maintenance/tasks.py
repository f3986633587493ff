"""Tasks of an administrator that need real processes, root or DNS. Each is a function of an idle Machine."""
import json
import os
import re
import shlex
import shutil
import socket
import subprocess
from pathlib import Path

from machine import REPO, call, run, succeeds, text


def script(name, content):
    Path(name).write_text(content)
    Path(name).chmod(0o755)


def cron_recipe(machine):
    machine.start_server()
    succeeds("GET", "/readyz")
    script("cron", re.search(r"## Once per period.*?```sh\n(.*?)```", text(REPO / "docs/using/run-under-a-lock.md"), re.S)[1])
    script("balsa", f'#!/bin/sh\nexec {shlex.join(machine.balsa)} --timeout=30s "$@"\n')
    script("date", f'#!/bin/sh\nexec {shutil.which("date")} -d "$DAY" "$@"\n')
    script("report", '#!/bin/sh\necho "$DAY" >>reports\n')
    for day, machines in ("2030-01-01", 3), ("2030-01-01", 1), ("2030-01-02", 1):
        environment = {**os.environ, "DAY": day, "PATH": f"{os.getcwd()}:{os.environ['PATH']}"}
        assert not any([job.wait() for job in [subprocess.Popen("./cron", env=environment) for _ in range(machines)]])
    assert text("reports").split() == ["2030-01-01", "2030-01-02"]


def add_member_with_slow_dns(machine):
    machine.start_server("--peers=n1=127.0.0.1:9081")
    machine.spawn("new", [*machine.balsa, "server", "--id=n2", "--data-dir=n2", "--join", "--http=127.0.0.1:8082",
                          "--raft=127.0.0.1:9082", "--advertise-raft=two.test:9082"])
    succeeds("GET", "/readyz")
    succeeds("GET", "/livez", port=8082)
    machine.dns.delay = 7
    run(*machine.balsa, "member", "add", "n2=two.test:9082")
    succeeds("GET", "/readyz", port=8082)


def restore_as_root(machine):
    machine.start_server()
    succeeds("PUT", "/v1/kv/k", "v")
    run(*machine.balsa, "backup", "backup", "--timeout=30s")
    machine.processes["server"].terminate()
    machine.exits("server", 0)
    os.mkdir("restored")
    shutil.chown("restored", "nobody")
    options = ["--id=n1", "--data-dir=restored", "--raft=127.0.0.1:9081"]
    advice = "chown -R nobody: restored"
    machine.spawn("restore", [*machine.balsa, "restore", "backup", *options])
    machine.exits("restore", 0, advice)
    server = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", *machine.balsa, "server", "--join", *options]
    machine.spawn("server", server)
    machine.exits("server", 4, advice)
    run(*advice.split())
    machine.spawn("server", server)
    succeeds("GET", "/v1/kv/k")


def set_idle_timeout(machine):
    machine.start_server("--client-idle-s=30")
    succeeds("GET", "/readyz")
    assert json.loads(call("GET", "/v1/limits")[1])["idleMillis"] == 30_000
    with socket.create_connection(("127.0.0.1", 8081), timeout=55) as idle:
        assert idle.recv(1) == b""


def stop_pod_despite_failed_requests(_):
    """Runs the preStop hook with stubs, of which every other call fails. The cluster needs the server at first."""
    shutil.copy(REPO / "deploy/container/members/leave", "leave")
    Path("common.bash").write_text("""
        NUMBER=1 POD_NAME=balsa-0
        flaky() { rm "$1" 2>/dev/null || ! touch "$1"; }
        kill() { exit; }
        say() { touch waited; }
        wanted() { flaky wanted && echo 3; }
        read_record() { flaky record && echo '{}'; }
        write_record() { touch turn; }
        members_at() {
          flaky members && jq -n --argjson spare "$(find . -maxdepth 1 -name waited | wc -l)" \\
            '{leader: "n1", currentFailureTolerance: $spare, members: [{id: ("n1", "n2", "n3"), role: "voter"}]}'
        }
    """)
    run("./leave")
    assert Path("waited").exists() and Path("turn").exists()


TASKS = [cron_recipe, add_member_with_slow_dns, restore_as_root, set_idle_timeout, stop_pod_despite_failed_requests]
