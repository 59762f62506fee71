"""SQLAlchemy, and pandas on top of it and of ADBC, follow their recipes in docs/clients.md."""

from pathlib import Path
from typing import Any

import sqlalchemy as sa
from twins import blocks, check, kinds, run, sql
from sqlalchemy import orm
from sqlalchemy.dialects.postgresql import insert


def main(_: Path) -> None:
    page: dict[str, Any] = {}
    for block in blocks("python", "SQLAlchemy") + 2 * blocks("python", "pandas"):
        exec(block, page)
    engine, frame, pd = page["engine"], page["frame"], page["pd"]
    check("a reflected table", ([c.name for c in page["events"].primary_key], len(page["events"].columns)), (["user_id", "ts"], 4))
    check("replace", (kinds("scores", "kinds"), sql("SELECT count(*), (SELECT count(*) FROM kinds) FROM scores")), ("ff", (len(frame), len(frame))))
    for how, times in ("append", 2), ("delete_rows", 1):
        frame.to_sql("scores", engine, index=False, if_exists=how)
        check(how, len(pd.read_sql("scores", engine)), times * len(frame))
    check("pandas' index", (frame.to_sql("indexed", engine) is not None, kinds("indexed")), (True, "f"))

    class Base(orm.DeclarativeBase):
        pass

    class Account(Base):
        __tablename__ = "accounts"
        id: orm.Mapped[int] = orm.mapped_column(primary_key=True)
        name: orm.Mapped[str]

    Base.metadata.create_all(engine)
    with orm.Session(engine) as session, session.begin():
        session.add_all(Account(name=name) for name in "abc")
        session.get(Account, 1).name = "x"
        session.delete(session.get(Account, 2))
        upsert = insert(Account).values(id=3, name="y")
        session.execute(upsert.on_conflict_do_update(index_elements=["id"], set_={"name": upsert.excluded.name}))
    check("the ORM", (kinds("accounts"), sql("SELECT string_agg(id || name, ' ' ORDER BY id) FROM accounts")), ("f", ("1x 3y",)))
    Base.metadata.drop_all(engine)
    check("drop_all", sa.inspect(engine).has_table("accounts"), False)


run(main)
