"""Serves a new Superset on loopback, and calls its REST API as its pages do."""

import os
import secrets
import shutil
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import requests
from twins import HERE, blocks
from werkzeug.serving import make_server


def empty_metadata() -> Path:
    """Returns Superset's own SQLite database. Its migrations are slow, so it is made once and kept with the installation."""
    kept = Path(sys.prefix) / "empty.db"
    if not kept.exists():
        for command in ["db", "upgrade"], ["init"]:
            subprocess.run([Path(sys.prefix) / "bin/superset", *command], check=True)
        shutil.move(Path(os.environ["SUPERSET_HOME"]) / "superset.db", kept)
    return kept


def create_app(folder: Path, password: str) -> Any:
    os.environ.update(SUPERSET_HOME=str(folder), SUPERSET_CONFIG_PATH=str(HERE / "superset_config.py"))
    shutil.copy(empty_metadata(), folder / "superset.db")
    # Superset reads those variables when it is imported.
    import superset.app

    app = superset.app.create_app()
    with app.app_context():
        security = app.appbuilder.sm
        security.add_user("admin", "Shop", "Analyst", "admin@shop.example", security.find_role("Admin"), password)
    return app


def metric(label: str, expression: str) -> dict[str, Any]:
    return {"expressionType": "SQL", "sqlExpression": expression, "label": label, "hasCustomLabel": True}


class Superset:
    """The server is a thread, so it ends with the program."""

    def __init__(self, folder: Path) -> None:
        password = secrets.token_hex()
        server = make_server("127.0.0.1", 0, create_app(folder, password), threaded=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{server.port}"
        self.session = requests.Session()
        self.session.trust_env = False
        self.session.post(f"{self.url}/login/", data={"username": "admin", "password": password}, allow_redirects=False).raise_for_status()

    def call(self, method: str, path: str, **body: Any) -> Any:
        response = self.session.request(method, f"{self.url}/api/v1/{path}", json=body or None)
        if not response.ok:
            raise RuntimeError(f"{path}: {response.status_code} {response.text}")
        return response.json()

    def add_database(self, database: str) -> int:
        return self.call("POST", "database/", database_name=database, sqlalchemy_uri=blocks("text", "Superset", "bi-tools.md", database)[0].strip())["id"]

    def add_dataset(self, database_id: int, name: str, schema: str = "public", **more: str) -> int:
        return self.call("POST", "dataset/", database=database_id, schema=schema, table_name=name, **more)["id"]
