"""Compares our answers with DuckDB's, value by value.

Rows are compared as multisets, and those columns that the final ORDER BY names also in their order. Two right answers can still
differ, in the ties under a LIMIT and in the order of texts. So a difference counts only if it remains when DuckDB has the
database's collation and both engines break ties by all columns.
"""

import math
import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from typing import Any

Row = tuple[Any, ...]
TOLERANCE = 1e-6


@dataclass(frozen=True)
class Answer:
    names: list[str]
    rows: list[Row]


Run = Callable[[str], Answer]


def plain(value: Any) -> Any:
    """date_trunc() has other result types in DuckDB. All sessions are in UTC."""
    if isinstance(value, datetime):
        return value.replace(tzinfo=None)
    return datetime(value.year, value.month, value.day) if isinstance(value, date) else value


def is_number(value: Any) -> bool:
    return isinstance(value, int | float | Decimal)


def same_value(a: Any, b: Any) -> bool:
    """DuckDB's quotients are floats. Other numbers must be equal."""
    if is_number(a) and is_number(b) and float in (type(a), type(b)):
        return math.isclose(a, b, rel_tol=TOLERANCE, abs_tol=TOLERANCE)
    return bool(plain(a) == plain(b))


def first_difference(ours: list[Row], theirs: list[Row], peer: str = "DuckDB") -> str:
    if len(ours) != len(theirs):
        return f"{len(ours)} rows, {peer} has {len(theirs)}"
    for a, b in zip(ours, theirs, strict=True):
        if len(a) != len(b) or not all(map(same_value, a, b)):
            return f"({', '.join(map(str, a))}), {peer} has ({', '.join(map(str, b))})"
    return ""


def sort_key(row: Row) -> tuple[list[str], list[float], list[float]]:
    """The last digits of a number decide last, since they differ between engines."""
    numbers = [float(value) for value in row if is_number(value)]
    return ["" if is_number(value) else str(plain(value)) for value in row], [float(f"{n:.5e}") for n in numbers], numbers


def split_query(query: str) -> tuple[str, str, str]:
    """The query before its final ORDER BY, the sort keys, and the LIMIT and OFFSET."""
    limit = re.search(r"(\s+LIMIT\s+\d+)?(\s+OFFSET\s+\d+)?\s*$", query, re.IGNORECASE)
    assert limit is not None
    body = query[: limit.start()]
    for order in re.finditer(r"\bORDER\s+BY\b", body, re.IGNORECASE):
        keys = body[order.end() :]
        if keys.count("(") == keys.count(")") and body.count("(", 0, order.start()) == body.count(")", 0, order.start()):
            return body[: order.start()], keys, limit[0]
    return body, "", limit[0]


def key_columns(keys: str, names: list[str]) -> list[int]:
    """Of the leading sort keys that are names or numbers of output columns."""
    columns = []
    for key in keys.lower().split(","):
        match = re.fullmatch(r"\s*(?:\w+\.)?(\w+)(\s+(asc|desc))?(\s+nulls\s+\w+)?\s*", key)
        if match is None or not (match[1].isdigit() or names.count(match[1]) == 1):
            break
        columns.append(int(match[1]) - 1 if match[1].isdigit() else names.index(match[1]))
    return columns


def without_ties(query: str, width: int) -> str:
    """The query, ordered by all its columns after its own keys."""
    body, keys, limit = split_query(query)
    return f"{body}\nORDER BY {keys}{',' if keys else ''} {', '.join(str(n + 1) for n in range(width))}{limit}"


def difference(query: str, peer_query: str, ours: Answer, theirs: Answer, run_ours: Run, run_collated: Run) -> str:
    """Returns the first difference, or an empty text."""
    _, keys, limit = split_query(query)
    columns = key_columns(keys, ours.names)

    def compare(rows: list[Row], expected: list[Row]) -> str:
        in_order = ([tuple(row[column] for column in columns) for row in each] for each in (ours.rows, expected))
        return first_difference(sorted(rows, key=sort_key), sorted(expected, key=sort_key)) or first_difference(*in_order)

    found = compare(ours.rows, theirs.rows)
    if not found or len(ours.rows) != len(theirs.rows):
        return found
    if not limit.strip():
        return compare(ours.rows, run_collated(peer_query).rows)
    return compare(run_ours(without_ties(query, len(ours.names))).rows, run_collated(without_ties(peer_query, len(ours.names))).rows)


def column_sums(rows: list[Row]) -> list[float]:
    sums = [float(len(rows))]
    for column in zip(*rows, strict=True):
        try:
            sums.append(sum(float(value) for value in column))
        except (TypeError, ValueError):
            continue
    return sums


def roughly_agree(a: Answer, b: Answer) -> bool:
    """For ClickHouse, whose values are texts and whose quotients have few digits: the sum of each numeric column stands for the answer."""
    x, y = column_sums(a.rows), column_sums(b.rows)
    return len(x) == len(y) and all(math.isclose(m, n, rel_tol=1e-4) for m, n in zip(x, y, strict=True))
