"""Django follows its recipe in docs/clients.md, changes rows, and runs a further migration."""

import io
import sys
from pathlib import Path

import django
from django.conf import settings
from django.core.management import call_command
from django.db import connection, transaction
from django.db.migrations.loader import MigrationLoader
from twins import blocks, check, kinds, run, sql, write_named

LATER_MIGRATION = """# shop/migrations/0003_later.py
from django.db import migrations, models

class Migration(migrations.Migration):
    dependencies = [("shop", "0002_sold")]
    operations = [
        migrations.CreateModel("Shelf", [("id", models.AutoField(primary_key=True)),
                                         ("best", models.ForeignKey("Item", models.CASCADE, db_constraint=False))]),
        migrations.AddField("Item", "shelf", models.ForeignKey("Shelf", models.CASCADE, null=True, db_constraint=False)),
        migrations.RenameIndex("Item", new_name="named", old_name="by_name"),
        migrations.RemoveIndex("Item", "named"),
        migrations.AlterField("Item", "stock", models.CharField(max_length=9)),
        migrations.AlterField("Item", "name", models.TextField()),
        migrations.AlterField("Item", "stock", models.PositiveBigIntegerField()),
        migrations.AlterField("Item", "stock", models.BigIntegerField(null=True)),
        migrations.RenameField("Item", "name", "title"),
        migrations.RemoveField("Item", "shelf"),
        migrations.RenameModel("Item", "Article"),
        migrations.AlterModelTableComment("Article", "For sale"),
        migrations.AddField("Article", "price", models.IntegerField(default=7)),
    ]
"""


def main(folder: Path) -> None:
    sql("CREATE ROLE app LOGIN; GRANT USAGE ON FOREIGN SERVER lake TO app; GRANT CREATE ON SCHEMA public TO app")
    write_named(folder, blocks("python", "Django") + [LATER_MIGRATION, "# shop/migrations/__init__.py", "# shop/models.py"])
    sys.path.insert(0, str(folder))
    settings.configure(INSTALLED_APPS=["shop"], DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "shop", "USER": "app"}})
    django.setup()
    call_command("migrate", "shop", "0001", verbosity=0)
    item = MigrationLoader(connection).project_state(("shop", "0001_initial")).apps.get_model("shop", "Item")

    def upsert(name: str, stock: int, *fields: str) -> None:
        item.objects.bulk_create([item(id=2, name=name, stock=stock)], update_conflicts=True, unique_fields=["id"], update_fields=fields)

    item.objects.bulk_create(item(name=name, stock=1) for name in "abc")
    with transaction.atomic():
        first = item.objects.select_for_update().get(name="a")
        first.stock += 1
        first.save()
    item.objects.filter(name="c").delete()
    upsert("B", 5, "name", "stock")
    upsert("other", 6, "stock")
    call_command("migrate", verbosity=0)
    check("Django's rows", sql("SELECT string_agg(a::text, '' ORDER BY id) FROM shop_article a"), ("(1,a,2,f,7)(2,B,6,f,7)",))
    check("Django's tables", kinds("shop_article", "shop_shelf", "django_migrations"), "frr")
    call_command("inspectdb", "shop_article", stdout=(model := io.StringIO()))
    check("inspectdb", ("title = " in model.getvalue(), "primary_key=True)" in model.getvalue()), (True, False))


run(main)
