"""The changes to a machine. Each is a function of the running Machine."""
import contextlib
import os
import shutil
import signal
import zipfile
from pathlib import Path

from machine import run


def update_java(_):
    """Replaces every file, as dpkg does. The new spawn helper rejects the running JVMs."""
    shutil.copytree("jdk", "jdk.new")
    Path("jdk.new/lib/jspawnhelper").write_text("#!/bin/sh\necho 'Incorrect Java version'\nexit 1\n")
    shutil.rmtree("jdk")
    os.rename("jdk.new", "jdk")


def remove_java(_):
    shutil.rmtree("jdk")


def write_other_jar(path):
    with zipfile.ZipFile(path, "w") as jar:
        jar.writestr("version", "another")


def replace_jars(_):
    for jar in list(Path("lib").glob("*.jar")):
        write_other_jar("new.jar")
        os.replace("new.jar", jar)


def overwrite_jar(_):
    write_other_jar("lib/balsa.jar")


def fill(path):
    descriptor = os.open(path, os.O_WRONLY | os.O_APPEND | os.O_NONBLOCK)
    for size in 4096, 1:
        with contextlib.suppress(OSError):
            while True:
                os.write(descriptor, b"\n" * size)
    os.close(descriptor)


def hang_log_readers(machine):
    machine.signal_readers(signal.SIGSTOP)
    for reader in machine.readers.values():
        os.waitpid(reader.pid, os.WUNTRACED)
        fill(f"/proc/self/fd/{reader.stdin.fileno()}")


def kill_log_readers(machine):
    machine.signal_readers(signal.SIGKILL)


def fill_log_disk(_):
    for log in Path("logs").iterdir():
        fill(log)


def rotate_logs(_):
    logs = Path("logs").resolve()
    Path("rotation").write_text(f"rotate 2\ncompress\n{logs}/*.audit {{\ncreate\n}}\n{logs}/*.log {{\ncopytruncate\n}}\n")
    run("logrotate", "--force", "--state", "rotation.state", "rotation")
    assert Path("logs/server.audit.1.gz").exists()


def delete_logs(_):
    for log in Path("logs").iterdir():
        log.unlink()


def clean_temporary_files(_):
    shutil.rmtree("tmp")


def slow_dns(machine):
    machine.dns.delay = 4


def silence_dns(machine):
    machine.dns.delay = None


def break_shell(_):
    run("mount", "--bind", "/dev/null", os.path.realpath("/bin/sh"))
