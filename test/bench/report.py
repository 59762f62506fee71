#!/usr/bin/env python3
"""Writes what make bench has measured into the tables of a page of the manual, and draws the page's chart from its table of scans.

    report.py DIRECTORY PAGE [NAME ...]

Between <!-- measured NAME --> and <!-- /measured --> comes a table that NAME.sh has printed; TABLES says which.
With names, only those tables are written.
"""
import json
import pathlib
import re
import statistics
import sys

# For each block: the benchmark, which of its tables, and the page's words for the columns that it keeps.
TABLES = {
    "scans": ("scans", 0, None),
    "bi": ("bi", -1, ["Workload", "Against", "Mean, worst"]),
    "bi_growth": ("bi_growth", -1, ["Workload", None, "Growth: mean, worst", "Relative to DuckDB's", "MB before", "MB after"]),
    "bi_ways": ("bi_ways", -1, ["Workload", "Aggregate cache", "Typed, ms", "Cursor", "Prepared", "Sorted view"]),
    "tiers": ("tiers", 0, ["Query", "Heap", "Live", "Offload", "Offload, zstd", "Parquet"]),
    "key_column": ("tiers", -1, ["Tier", "Look-up", "Scan", None]),
    "copy_in": ("copy_in", 0, ["Rows", "Heap", "`wal`", "`files`"]),
    "log_compression": ("log_compression", 0, ["Heap", "Log", "Log with zstd"]),
}
CHART_QUERIES = {"Q1": "TPC-H Q1", "Q6": "TPC-H Q6", "count(DISTINCT)": "count(DISTINCT)", "events: by kind": "Events by kind"}
CHART_ENGINES = {"heap": ("Heap table", "#9aa4af"), "DuckDB": ("DuckDB", "#e0a010"), "bifang": ("bifang_fdw", "#1f6fd0")}


def tables_in(text):
    """The tables of Markdown or psql, as rows of cells without their remarks in parentheses."""
    lines = [line for line in text.splitlines() if not re.fullmatch(r"[-+|:]+", line)]
    blocks = re.findall(r"(?m)(?:^.*\|.*\n)+", "\n".join(lines) + "\n")
    return [[[re.sub(r" \([\w.]+\)$", "", cell.strip()) for cell in line.strip("|").split("|")] for line in block.splitlines()]
            for block in blocks]


def printed_by(directory, name):
    """Of the scans, the run on the most cores counts."""
    if name == "scans":
        runs = [json.loads(path.read_text()) for path in directory.glob("scans-*.json")]
        return max(runs, key=lambda run: run["cores"])["table"] if runs else ""
    path = directory / f"{name}.txt"
    return path.read_text() if path.exists() else ""


def markdown(rows, head):
    head = head or ["Query", *rows[0][1:-1], None]
    if len(head) != len(rows[0]):  # a run with other arguments
        head = rows[0]
    rows = [[cell for cell, title in zip(row, head, strict=True) if title] for row in [head, *rows[1:]]]
    lines = ["| " + " | ".join(row) + " |\n" for row in rows]
    return lines[0] + "|---" + "|--:" * (len(rows[0]) - 1) + "|\n" + "".join(lines[1:])


def fill(text, directory, names):
    def block(m):
        if m[2] not in names:
            return m[0]
        benchmark, which, head = TABLES[m[2]]
        tables = tables_in(printed_by(directory, benchmark))
        if not tables:
            print(f"{m[2]} has not been measured by make bench and stays as it is")
            return m[0]
        return m[1] + markdown(tables[which], head) + m[3]

    return re.sub(r"(?s)(<!-- measured (\w+) -->\n).*?(<!-- /measured -->)", block, text)


def chart(text):
    """It has its own background, so that it reads the same on light and dark pages."""
    head, *rows = tables_in(text.split("<!-- measured scans -->")[1])[0]
    if not set(CHART_ENGINES) <= set(head) or not set(CHART_QUERIES) <= {row[0] for row in rows}:
        sys.exit("the chart needs a whole run of test/bench/scans.sh")
    times = {row[0]: [float(row[head.index(engine)]) for engine in CHART_ENGINES] for row in rows}
    groups = {f"Mean of {len(times)} queries": [statistics.geometric_mean(column) for column in zip(*times.values())]}
    groups |= {label: times[query] for query, label in CHART_QUERIES.items()}
    parts = ['<text x="16" y="28" font-size="16" font-weight="bold">Scans of one table with 5 to 6 million rows (shorter is better)</text>']
    for i, (label, colour) in enumerate(CHART_ENGINES.values()):
        parts.append(f'<path d="M{160 + 120 * i} 50h14" stroke="{colour}"/><text x="{180 + 120 * i}" y="55">{label}</text>')
    y = 68
    for label, group in groups.items():
        parts.append(f'<text x="16" y="{y + 37}">{label}</text>')
        for ms, (_, colour) in zip(group, CHART_ENGINES.values()):
            y += 16
            width = max(1, round(420 * ms / max(group)))
            parts.append(f'<path d="M160 {y}h{width}" stroke="{colour}"/><text x="{166 + width}" y="{y + 5}">{ms:,.0f} ms</text>')
        y += 12
    parts.append(f'<text x="16" y="{y + 22}" font-size="12">Each group has its own scale. The mean is geometric. The code was tuned on these queries.</text>')
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="660" height="{y + 36}" viewBox="0 0 660 {y + 36}" font-family="sans-serif" '
            'font-size="13" fill="#1f2328" stroke-width="14">\n<rect width="100%" height="100%" rx="8" fill="#fff"/>\n' + "\n".join(parts) + "\n</svg>\n")


def main():
    directory, page = map(pathlib.Path, sys.argv[1:3])
    names = sys.argv[3:] or TABLES
    if not set(names) <= set(TABLES):
        sys.exit(f"the tables are {', '.join(TABLES)}")
    text = fill(page.read_text(), directory, names)
    (page.parent / "images/speed.svg").write_text(chart(text))
    page.write_text(text)


main()
