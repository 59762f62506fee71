#!/usr/bin/env python3
"""Writes what make bench has measured into the tables of a page of the manual, and draws the page's chart from its table of workloads.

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
    "bi": ("bi", -1, ["Workload", "Against", None, "Mean, worst"]),
    "bi_peers": ("bi_peers", -1, ["Workload", "Against", "Mean, worst"]),
    "bi_growth": ("bi_growth", -1, ["Workload", "Settings", "Growth: mean, worst", "Relative to DuckDB's", "MB before", "MB after"]),
    "bi_ways": ("bi_ways", -1, ["Workload", "Aggregate cache", "Typed, ms", "Cursor", "Prepared", "Sorted view"]),
    "tiers": ("tiers", 0, ["Query", "Heap", "Live", "Offload", "Offload, zstd", "Parquet"]),
    "key_column": ("tiers", -1, ["Tier", "Look-up", "Scan", None]),
    "copy_in": ("copy_in", 0, ["Rows", "Heap", "`wal`", "`files`"]),
    "log_compression": ("log_compression", 0, ["Heap", "Log", "Log with zstd"]),
}
# The workloads of the table "bi" that run on files of DuckDB, and the chart's words for them.
CHART_WORKLOADS = {"tpch": "TPC-H", "tpcds": "TPC-DS", "web": "Web analytics", "star": "Star schema", "star-heap": "Star, heap dimensions",
                   "shop": "Joins of many tables", "analyst": "Analysts' queries", "series": "Time series", "dashboard": "Dashboard", "scans": "Scans"}
CHART_PEERS = ("DuckDB", "ClickHouse", "Hyper")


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


def measured_rows(text, name):
    _, *rows = tables_in(text.split(f"<!-- measured {name} -->")[1])[0]
    return rows


def chart_sections(text):
    """Each heading with its bars: a label, the peer, and the mean and the worst ratio."""
    on_files = {row[0]: row[1:] for row in measured_rows(text, "bi")}
    if not set(CHART_WORKLOADS) <= set(on_files):
        sys.exit("the chart needs a whole run of make bench-bi")
    loaded = [(CHART_WORKLOADS[workload.removesuffix("/lake")], peer, figures)
              for workload, peer, figures in measured_rows(text, "bi_peers") if peer in CHART_PEERS]
    return {"Repeated queries, beside peers that have the rows in their own storage": loaded,
            "Queries without the page cache, beside the faster peer on the same Parquet files":
                [(label, *on_files[workload]) for workload, label in CHART_WORKLOADS.items()]}


def chart(text):
    """It has its own background, so that it reads the same on light and dark pages."""
    left, peer_width = 180, 300
    parts = ['<text x="16" y="28" font-size="16" font-weight="bold">Time of bifang_fdw on whole workloads, relative to a peer (shorter is better)</text>',
             f'<text x="{left}" y="56">Mean; the peer takes 1</text><text x="500" y="56">Worst query</text><text x="610" y="56">Peer</text>']
    y = 48
    for heading, bars in chart_sections(text).items():
        y += 32
        parts.append(f'<text x="16" y="{y + 5}" font-weight="bold">{heading}</text>')
        for label, peers, figures in bars:
            mean, worst = figures.split(", ")
            width = round(peer_width * float(mean))
            y += 24
            parts.append(f'<text x="16" y="{y + 5}">{label}</text><path d="M{left} {y}h{peer_width}" stroke="#dde1e6"/>'
                         f'<path d="M{left} {y}h{width}" stroke="#1f6fd0"/><text x="{left + width - 5}" y="{y + 5}" text-anchor="end" fill="#fff">{mean}</text>'
                         f'<text x="500" y="{y + 5}">{worst}</text><text x="610" y="{y + 5}">{peers.replace("chdb", "ClickHouse")}</text>')
    parts.append(f'<text x="16" y="{y + 34}" font-size="12">Two cores, geometric means, no caches of results. The code was tuned on these queries.</text>')
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="760" height="{y + 48}" viewBox="0 0 760 {y + 48}" font-family="sans-serif" '
            'font-size="13" fill="#1f2328" stroke-width="17">\n<rect width="100%" height="100%" rx="8" fill="#fff"/>\n' + "\n".join(parts) + "\n</svg>\n")


def main():
    directory, page = map(pathlib.Path, sys.argv[1:3])
    names = sys.argv[3:] or TABLES
    if not set(names) <= set(TABLES):
        sys.exit(f"the tables are {', '.join(TABLES)}")
    text = fill(page.read_text(), directory, names)
    (page.parent / "images/speed.svg").write_text(chart(text))
    page.write_text(text)


main()
