"""
process-tree.py LOG COMMAND: runs a shell command, appends its output to LOG, and prints its exit code, CPU time and peak
memory as JSON. Linux only.

The usual tools miss every process that its parent does not wait for, such as esbuild's. This one adopts such orphans,
which takes a system call that Node lacks.
"""
import ctypes
import glob
import json
import os
import resource
import subprocess
import sys
import time

PR_SET_CHILD_SUBREAPER = 36
SAMPLE_SECONDS = 0.2
# An orphan that is still running by then is not counted.
ORPHAN_SECONDS = 5


def read(path):
    try:
        with open(path) as file:
            return file.read()
    except OSError:
        return ""  # the process has ended


def descendants(pid):
    children = [child for path in glob.glob(f"/proc/{pid}/task/*/children") for child in read(path).split()]
    return children + [it for child in children for it in descendants(child)]


def resident_bytes(pid):
    fields = read(f"/proc/{pid}/statm").split()
    return int(fields[1]) * resource.getpagesize() if fields else 0


def reap(exit_codes):
    """Records the children that have ended. Returns whether any are left."""
    try:
        while True:
            pid, status = os.waitpid(-1, os.WNOHANG)
            if pid == 0:
                return True
            exit_codes[pid] = os.waitstatus_to_exitcode(status)
    except ChildProcessError:
        return False


def main(log, command):
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        sys.exit("This system does not let a process adopt orphans.")
    with open(log, "a") as output:
        shell = subprocess.Popen(command, shell=True, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    exit_codes = {}
    peak = 0
    while reap(exit_codes) and shell.pid not in exit_codes:
        peak = max(peak, sum(map(resident_bytes, descendants(os.getpid()))))
        time.sleep(SAMPLE_SECONDS)
    deadline = time.monotonic() + ORPHAN_SECONDS
    while reap(exit_codes) and time.monotonic() < deadline:
        time.sleep(0.01)
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    cpu = usage.ru_utime + usage.ru_stime
    print(json.dumps({"exitCode": exit_codes[shell.pid], "cpuSeconds": cpu, "peakMegabytes": peak / 2**20}))


main(*sys.argv[1:])
