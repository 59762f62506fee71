#!/usr/bin/env python3
"""What scans.py has measured, as a plot beside the results; and, if one is named, what make bench has measured as the tables of a page of the manual.

    report.py DIRECTORY [PAGE]
"""
import json
import pathlib
import re
import sys

LEFT, UNIT, LINE = 190, 300, 18


def plot(runs):
    """A bar for each query: our time over that of the best other engine."""
    parts, y = [], 0
    for run in runs:
        y += 2 * LINE
        parts.append(f'<text x="4" y="{y}" font-weight="bold">bifang / best other engine, {run["cores"]} core(s)</text>')
        for name, ratio in run["ratios"].items():
            y += LINE
            width = min(ratio, 2) * UNIT
            parts.append(f'<text x="4" y="{y}">{name}</text><text x="{LEFT + width + 4:.0f}" y="{y}">{ratio:.2f}</text>'
                         f'<rect x="{LEFT}" y="{y - 12}" width="{width:.0f}" height="14" fill="{"steelblue" if ratio < 1 else "firebrick"}"/>')
    parts.append(f'<path d="M{LEFT + UNIT} {LINE}V{y}" stroke="gray"/>')
    return (f'<svg xmlns="http://www.w3.org/2000/svg" width="{LEFT + 2 * UNIT + 50}" height="{y + LINE}" font-family="sans-serif" '
            f'font-size="13">{"".join(parts)}</svg>\n')


def fill(readme, directory, scans):
    """Between <!-- measured NAME --> and <!-- /measured --> comes what NAME.sh has printed."""
    def block(m):
        printed = directory / f"{m[2]}.txt"
        if not (scans if m[2] == "scans" else printed.exists()):
            print(f"{m[2]} has not been measured by make bench and stays as it is")
            return m[0]
        body = scans if m[2] == "scans" else f"```text\n{printed.read_text().strip()}\n```\n"
        if m[2] in ("bi", "bi_growth"):  # the last two paragraphs are a caption and a table
            body = "\n" + "\n\n".join(printed.read_text().strip().split("\n\n")[-2:]) + "\n\n"
        return m[1] + re.sub(r"(?m) +$|^\(\d+ rows\)\n", "", body) + m[3]

    readme.write_text(re.sub(r"(?s)(<!-- measured (\w+) -->\n).*?(<!-- /measured -->)", block, readme.read_text()))


def main():
    directory = pathlib.Path(sys.argv[1])
    runs = [json.loads(path.read_text()) for path in sorted(directory.glob("scans-*.json"))]
    if not runs and not any(directory.glob("*.txt")):
        sys.exit("nothing has been measured: make bench")
    if runs:
        (directory / "scans.svg").write_text(plot(runs))
        print(f"The plot is {directory / 'scans.svg'}")
    for readme in map(pathlib.Path, sys.argv[2:]):
        fill(readme, directory, "".join(run["table"] for run in runs))


main()
