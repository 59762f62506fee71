"""Chromium shows a Superset dashboard while its lake table is being written, and saves the manual's screenshot as dashboard.png beside the logs."""

import io
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

from PIL import Image
from selenium import webdriver
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait
from superset_server import Superset, metric
from twins import LAKE, check, run, sql, write

# Sixty days of sales, which grow and have a weekly rhythm. The table is a new one, so that `sales` stays equal to its twin.
HISTORY = """
    CREATE SCHEMA live;
    CREATE TABLE live.sales (LIKE public.sales INCLUDING IDENTITY) USING bifang WITH (partition_by = 'month(ts)');
    GRANT USAGE ON SCHEMA live TO bi;
    GRANT SELECT ON live.sales TO bi;
    SET search_path = live, public;
    SELECT sell(array_fill(now() - age * interval '1 day', ARRAY[(11000 - 80 * age + 1300 * sin(age * 2 * pi() / 7) + 900 * random())::int]))
    FROM generate_series(60, 1, -1) AS age"""
WRITER = "SET search_path = live, public; SELECT sell(array_fill(now(), ARRAY[(10 + 60 * random())::int])) \\watch 0.2"
REVENUE = metric("Revenue", "sum(amount)")


def where(condition: str) -> dict[str, Any]:
    return {"adhoc_filters": [{"expressionType": "SQL", "clause": "WHERE", "sqlExpression": condition}]}


def number(expression: str, form: str) -> dict[str, Any]:
    return {"viz_type": "big_number_total", "metric": metric("value", expression), "y_axis_format": form, "header_font_size": 0.6}


LAST_MINUTE = where("ts > now() - interval '1 minute'")
# The rows of the dashboard: a height, and charts with a title, a width in twelfths and Superset's parameters.
LAYOUT = [
    (15, [("Sales", 3, number("count(*)", ",d")),
          ("Revenue", 3, number("sum(amount)", "$,d")),
          ("Sales in the last minute", 3, number("count(*)", ",d") | LAST_MINUTE),
          ("Average sale", 3, number("avg(amount)", "$,.2f"))]),
    (40, [("Daily revenue by category", 8, {"viz_type": "echarts_area", "x_axis": "ts", "time_grain_sqla": "P1D", "metrics": [REVENUE],
                                            "groupby": ["category"], "stack": "Stack", "opacity": 0.7, **where("ts < current_date")}),
          ("Revenue by channel", 4, {"viz_type": "pie", "groupby": ["channel"], "metric": REVENUE, "donut": True, "innerRadius": 42,
                                     "label_type": "key", "show_legend": False})]),
    (36, [("Sales per second, as they arrive", 8, {"viz_type": "echarts_timeseries_bar", "x_axis": "ts", "time_grain_sqla": "PT1S", "metrics": ["count"],
                                                   "groupby": ["channel"], "stack": "Stack", "x_axis_time_format": "%H:%M:%S",
                                                   **where("ts > now() - interval '45 seconds'")}),
          ("The last minute", 4, {"viz_type": "table", "query_mode": "aggregate", "groupby": ["category"], "metrics": [metric("Sales", "count(*)"), REVENUE],
                                  "column_config": {"Sales": {"d3NumberFormat": ",d"}, "Revenue": {"d3NumberFormat": "$,d"}}, **LAST_MINUTE})]),
]


def add_dashboard(superset: Superset) -> int:
    dataset = superset.add_dataset(superset.add_database(LAKE), "sales", schema="live")
    dashboard = superset.call("POST", "dashboard/", dashboard_title="Live sales from a lake table", published=True)["id"]
    positions: dict[str, Any] = {"DASHBOARD_VERSION_KEY": "v2", "ROOT_ID": {"id": "ROOT_ID", "type": "ROOT", "children": []}}

    def place(parent: str, kind: str, name: str, **meta: Any) -> str:
        positions[name] = {"id": name, "type": kind, "children": [], "meta": meta}
        positions[parent]["children"].append(name)
        return name

    grid = place("ROOT_ID", "GRID", "GRID_ID")
    for index, (height, charts) in enumerate(LAYOUT):
        row = place(grid, "ROW", f"ROW-{index}", background="BACKGROUND_TRANSPARENT")
        for title, width, parameters in charts:
            chart = superset.call("POST", "chart/", slice_name=title, viz_type=parameters["viz_type"], params=json.dumps(parameters),
                                  datasource_id=dataset, datasource_type="table", dashboards=[dashboard])["id"]
            place(row, "CHART", f"CHART-{chart}", chartId=chart, width=width, height=height)
    superset.call("PUT", f"dashboard/{dashboard}", position_json=json.dumps(positions), json_metadata=json.dumps({"color_scheme": "supersetColors"}))
    return dashboard


def open_browser(folder: Path) -> webdriver.Chrome:
    options = webdriver.ChromeOptions()
    options.binary_location = shutil.which("chromium")
    for flag in ("headless", "disable-gpu", "disable-quic", "no-first-run", "disable-background-networking", "disable-component-update", "disable-sync",
                 "no-proxy-server", "host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", "hide-scrollbars", f"user-data-dir={folder}/chromium"):
        options.add_argument(f"--{flag}")
    if os.geteuid() == 0:
        options.add_argument("--no-sandbox")
    return webdriver.Chrome(options, webdriver.ChromeService(shutil.which("chromedriver")))


def shown_sales(browser: webdriver.Chrome, url: str) -> int:
    """Loads the dashboard, waits for all its charts, and returns its first number."""
    browser.get(url)
    drawn = ".chart-container :is(.header-line, canvas, tbody)"
    WebDriverWait(browser, 300, 2).until(lambda _: len(browser.find_elements(By.CSS_SELECTOR, drawn)) >= sum(len(charts) for _, charts in LAYOUT))
    return int(browser.find_element(By.CSS_SELECTOR, ".header-line").text.replace(",", ""))


def save_screenshot(browser: webdriver.Chrome) -> None:
    """The charts' animations have ended when two pictures in a row are equal."""
    pictures = [b""]

    def is_still(_: Any) -> bool:
        pictures.append(browser.get_screenshot_as_png())
        return pictures[-1] == pictures[-2]

    WebDriverWait(browser, 300, 2).until(is_still)
    picture = Image.open(io.BytesIO(pictures[-1])).convert("RGB")
    picture.quantize(method=Image.Quantize.MAXCOVERAGE, kmeans=1).save(Path(os.environ["LOGS"]) / "dashboard.png", optimize=True)


def check_dashboard(folder: Path) -> None:
    superset = Superset(folder)
    url = f"{superset.url}/superset/dashboard/{add_dashboard(superset)}/?expand_filters=0"
    with open_browser(folder) as browser:
        browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": 1360, "height": 930, "deviceScaleFactor": 1, "mobile": False})
        browser.execute_cdp_cmd("Network.setCookie", {"name": "session", "value": superset.session.cookies["session"], "url": superset.url})
        shown = []
        for _ in range(2):
            committed = sql("SELECT count(*) FROM live.sales")[0]
            shown.append(shown_sales(browser, url))
            check("the dashboard counts every committed row", committed <= shown[-1] <= sql("SELECT count(*) FROM live.sales")[0], True)
        save_screenshot(browser)
        check("the table grew between two views", shown[0] < shown[1], True)


def main(folder: Path) -> None:
    sql(HISTORY)
    sql("SELECT bifang.flush('live.sales')")
    write(folder / "writer.sql", WRITER)
    with subprocess.Popen(["psql", "-Xf", folder / "writer.sql", LAKE], stdout=subprocess.DEVNULL) as writer:
        try:
            check_dashboard(folder)
        finally:
            writer.terminate()


run(main)
