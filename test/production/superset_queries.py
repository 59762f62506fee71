"""Superset, connected by the SQLAlchemy URI in the first argument. It runs queries in SQL Lab, and speaks as test/rest/engine.py does."""

import json
import os
import sys
from pathlib import Path

from superset_server import Superset

answers = os.fdopen(os.dup(sys.stdout.fileno()), "w")
os.dup2(sys.stderr.fileno(), sys.stdout.fileno())
superset = Superset(Path.cwd())
database = superset.call("POST", "database/", database_name="shop", sqlalchemy_uri=sys.argv[1])["id"]
for line in sys.stdin:
    try:
        rows = superset.call("POST", "sqllab/execute/", database_id=database, schema="public", sql=json.loads(line), queryLimit=1000)["data"]
        answer = {"rows": [list(row.values()) for row in rows]}
    except RuntimeError as error:
        answer = {"error": str(error)[:900]}
    print(json.dumps(answer), file=answers, flush=True)
