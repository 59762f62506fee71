"""Runs the parts that run.sh names. Each is a module with a function `run`, and gets a site of its own."""

import importlib
import signal
import sys
import traceback

import servers
from machines import SEED, Site
from read_all import check, finish


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    # A background job ignores SIGINT, and would pass that on to the programs that are stopped by it.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    print(f"BIFANG_SEED={SEED}", flush=True)
    with servers.minio() as store:
        for part in sys.argv[1:]:
            with Site(part, store) as site:
                try:
                    importlib.import_module(part).run(site)
                except Exception as error:
                    site.log(traceback.format_exc())
                    check(f"{part}, whose logs are in {site.logs}", f"{type(error).__name__}: {error}", "no error")
            check(f"{part}: crashes that no kill caused", site.log_lines(r"TRAP|PANIC|terminated by signal (6|7|8|11)\b"), [])
    finish()


main()
