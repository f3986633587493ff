"""Changes the files of real programs, and asks each one what it is running. Started by ./programs.

A version maps names to values, and each name is one file. `balsa pull` delivers it or, as the control, the kubelet's algorithm.
"""
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable
from urllib.request import Request, urlopen

BALSA = os.environ["BALSA"]
NAMES = ["a", "b", "c", "d", "keep"]
# Less than the five minutes after which Prometheus reads its files without an event.
TIMEOUT_SECONDS = int(os.environ.get("PROGRAMS_TIMEOUT", 120))


def get(port, path="/", host="localhost"):
    with urlopen(Request(f"http://127.0.0.1:{port}{path}", headers={"Host": host}), timeout=10) as response:
        return response.read().decode()


def ask_each(request):
    answers = []
    for name in NAMES:
        try:
            answers.append(request(name))
        except OSError:
            pass  # The program has no such site.
    return " ".join(answers)


def ask_cron():
    """Returns the output of the jobs during the next three of cron's minutes."""
    log = Path("/run/jobs")
    log.write_text("")
    end = time.monotonic() + 15
    while max(Counter(log.read_text().split()).values(), default=0) < 3 and time.monotonic() < end:
        time.sleep(0.1)
    return log.read_text()


def haproxy_port(name):
    return 7000 + NAMES.index(name)


@dataclass
class Program:
    name: str
    directory: str
    command: str
    file: Callable[[str, str], tuple]
    ask: Callable[[], str]
    base: dict = field(default_factory=dict)
    check: str = "true"
    reload: str = "true"
    process: subprocess.Popen = None

    def files(self, version):
        return self.base | dict(self.file(name, value) for name, value in version.items())

    def start(self):
        with open(f"{self.name}.log", "a") as log:
            self.process = subprocess.Popen(["sh", "-c", f"echo $$ >/run/{self.name}.main; exec {self.command}"],
                                            stdout=log, stderr=log, start_new_session=True)

    def restart(self):
        os.killpg(self.process.pid, signal.SIGTERM)
        self.process.wait()
        self.start()

    def running(self):
        try:
            return sorted(set(re.findall(r"is-(\w+)-(\w+)", self.ask())))
        except OSError as failure:
            return failure


def traefik(name, port, watch, reload):
    return Program(
        name, f"{os.getcwd()}/{name}",
        f"traefik --entrypoints.traefik.address=127.0.0.1:{port} --api.insecure --global.checknewversion=false"
        f" --providers.file.directory={name} --providers.file.watch={watch}",
        lambda n, v: (f"{'more/' if n in 'bd' else ''}{n}.yml",
                      f"http: {{routers: {{{n}: {{rule: 'Path(`/is-{n}-{v}`)', service: noop@internal}}}}}}\n"),
        lambda: get(port, "/api/http/routers"), reload=reload)


DEBIAN_NGINX = {str(path.relative_to("debian-nginx")): path.read_text()
                for path in Path("debian-nginx").rglob("*") if path.is_file()}
NGINX = Program(
    "nginx", "/etc/nginx", "nginx -g 'daemon off;'",
    lambda n, v: (f"sites-enabled/{n}", f"server {{ listen 80; server_name {n}; return 200 is-{n}-{v}; }}\n"),
    lambda: ask_each(lambda name: get(80, host=name)),
    base=DEBIAN_NGINX, check='nginx -t -q -c "$BALSA_DIR/nginx.conf"', reload="nginx -s reload")
PROGRAMS = [
    NGINX,
    Program("haproxy", f"{os.getcwd()}/haproxy", "haproxy -W -db -f haproxy",
            lambda n, v: (f"{n}.cfg", f"frontend {n}\n bind 127.0.0.1:{haproxy_port(n)}\n"
                                      f" http-request return status 200 content-type text/plain string is-{n}-{v}\n"),
            lambda: ask_each(lambda name: get(haproxy_port(name))),
            base={"0.cfg": "global\n maxconn 100\ndefaults\n mode http\n timeout client 10s\n"},
            check='haproxy -c -q -f "$BALSA_DIR"', reload="kill -USR2 $(cat /run/haproxy.main)"),
    Program("prometheus", f"{os.getcwd()}/prometheus",
            "prometheus --config.file=prometheus/prometheus.yml --storage.tsdb.path=tsdb --web.listen-address=127.0.0.1:9090",
            lambda n, v: (f"targets/{n}.json", json.dumps([{"targets": ["127.0.0.1:1"], "labels": {"item": f"is-{n}-{v}"}}])),
            lambda: get(9090, "/api/v1/targets?state=active"),
            base={"prometheus.yml": "scrape_configs: [{job_name: files, file_sd_configs: [{files: [targets/*.json]}]}]\n"},
            check='promtool check config "$BALSA_DIR/prometheus.yml"'),
    # One of cron's minutes takes a second.
    Program("cron", "/etc/cron.d", "env NO_FAKE_STAT=1 faketime -f '+0 x60' cron -f",
            lambda n, v: (n, f"* * * * * root echo is-{n}-{v} >>/run/jobs\n"), ask_cron),
    traefik("traefik-watching", 7100, "true", "true"),
    traefik("traefik", 7101, "false", "kill -HUP $(cat /run/traefik.main)"),
]


def each(action, programs=PROGRAMS):
    with ThreadPoolExecutor(len(programs)) as threads:
        return list(threads.map(action, programs))


def wait_until(condition):
    end = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(0.2)
    return True


def write_tree(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


class Kubelet:
    """Writes a new directory, switches ..data, adjusts the links, and deletes the old directory."""

    def install(self, version):
        each(lambda program: self.switch(program, version))

    def follow(self):
        pass

    def change(self, version):
        self.install(version)
        each(lambda program: subprocess.run(program.reload, shell=True, check=True, capture_output=True))

    def reject(self, version):
        pass

    hold_back = reject

    @staticmethod
    def switch(program, version):
        root = Path(program.directory)
        root.mkdir(exist_ok=True)
        old = (root / "..data").resolve()
        new = Path(tempfile.mkdtemp(prefix=time.strftime("..%Y_%m_%d_%H_%M_%S."), dir=root))
        write_tree(new, program.files(version))
        (root / "..data_tmp").symlink_to(new.name)
        (root / "..data_tmp").rename(root / "..data")
        for name in set(os.listdir(new)) - set(os.listdir(root)):
            (root / name).symlink_to(f"..data/{name}")
        for link in root.iterdir():
            if not link.exists():
                link.unlink()
        shutil.rmtree(old, ignore_errors=True)


class Pull:
    def __init__(self):
        self.watches = []

    @staticmethod
    def push(version, extra=None):
        shutil.rmtree("config", ignore_errors=True)
        for program in PROGRAMS:
            write_tree(Path("config", program.name), program.files(version))
        write_tree(Path("config"), extra or {})
        output = subprocess.check_output([BALSA, *"push config --prefix config --prune --yes --timeout 2m".split()], text=True)
        return output.split()[-1]

    @staticmethod
    def command(program, directory, *options):
        return [BALSA, "pull", directory, "--prefix", f"config/{program.name}", "--timeout", "2m", *options]

    @staticmethod
    def await_log(text, programs=PROGRAMS):
        for program in programs:
            log = Path(f"pull-{program.name}.log")
            assert wait_until(lambda: re.search(text, log.read_text())), f"{log} lacks '{text}'"

    def install(self, version):
        self.push(version)
        for directory in (lambda program: program.directory), (lambda program: f"canary-{program.name}"):
            each(lambda program: subprocess.check_output(self.command(program, directory(program))))

    def follow(self):
        for program in PROGRAMS:
            # The program would run a rejected version without complaint, if it found the files.
            options = ["--watch", "--lock", program.name, "--reload", program.reload,
                       "--check", f'{program.check} && ! grep -rq rejected "$BALSA_DIR"']
            with open(f"pull-{program.name}.log", "w") as log:
                self.watches.append(subprocess.Popen(self.command(program, program.directory, *options), stdout=log, stderr=log))
        self.await_log("up to date")

    def change(self, version):
        self.await_log(f"switched to revision {self.push(version)} ")

    def reject(self, version):
        self.await_log(f"check of revision {self.push(version)} failed")

    def hold_back(self, version):
        """Lets the change fail on another host first."""
        each(lambda watch: watch.send_signal(signal.SIGSTOP), self.watches)
        revision = self.push(version)
        codes = each(lambda program: subprocess.run(
            self.command(program, f"canary-{program.name}", "--lock", program.name, "--reload", "false"),
            capture_output=True).returncode)
        assert set(codes) == {7}, codes
        each(lambda watch: watch.send_signal(signal.SIGCONT), self.watches)
        self.await_log(f"revision {revision} is held back")

    def break_nginx(self, version):
        """Debian's absolute includes make the check read the installed sites, so it passes the typo and fails the fix."""
        revision = self.push(version, {"nginx/sites-enabled/typo": "sever {}\n"})
        self.await_log(f"reload of revision {revision} failed", [NGINX])
        self.await_log("names /etc/nginx by its absolute path", [NGINX])


def main():
    layout = sys.argv[1]
    delivery = {"pull": Pull, "kubelet": Kubelet}[layout]()
    failures = []

    def expect(step, version):
        wanted = sorted(version.items())
        results = each(lambda program: wait_until(lambda: program.running() == wanted))
        cells = [f"{program.name} {'ok' if ok else 'WRONG'}" for program, ok in zip(PROGRAMS, results)]
        print(f"{layout:8}| {step:25}| " + " | ".join(cells))
        failures.extend(f"{step}: {program.name} runs {program.running()} instead of {wanted}"
                        for program, ok in zip(PROGRAMS, results) if not ok)

    try:
        version = {"a": "1", "b": "1", "keep": "1"}
        delivery.install(version)
        each(Program.start)
        expect("start", version)
        delivery.follow()
        for step, version in [("add", {"a": "1", "b": "1", "c": "1", "keep": "1"}),
                              ("alter", {"a": "2", "b": "2", "c": "1", "keep": "1"}),
                              ("delete", {"a": "2", "c": "1", "keep": "1"}),
                              ("add, alter and delete", {"a": "3", "d": "1", "keep": "1"})]:
            delivery.change(version)
            expect(step, version)
        for step, offer in ("rejected", delivery.reject), ("held", delivery.hold_back):
            offer(version | {"a": step, "b": step})
            expect(step, version)
            each(Program.restart)
            expect(f"restart while {step}", version)
        version = {"a": "4", "keep": "1"}
        delivery.change(version)
        expect("fix", version)
        if layout == "pull":
            delivery.break_nginx(version)
            version = {"a": "5", "keep": "1"}
            delivery.change(version)
            expect("fix after a typo", version)
    finally:
        print("".join(f"FAILED: {layout}: {failure}\n" for failure in failures), end="")
    sys.exit(1 if failures else 0)


main()
