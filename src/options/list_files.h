/*
 * options/list_files.h: the rows of list.h for tables over Parquet, CSV and JSON files.
 */
#ifndef BF_OPTIONS_LIST_FILES_H
#define BF_OPTIONS_LIST_FILES_H

/* clang-format off */

/* How a folder of Parquet files is read. */
#define BF_FOLDER_OPTIONS(X) \
	X(missing_columns, "missing_columns", MISSING_COLUMNS, ON_TABLE | ON_IMPORT, \
	  VALUE("error"), ANYONE, FILES, \
	  "Handling of a file that lacks a column: raise an error or return NULL. With 'null', a CSV " \
	  "record may also end early. In JSON, a NOTICE takes the place of the error.")                \
	X(hive_partitioning, "hive_partitioning", HIVE_MODE, ON_TABLE | ON_IMPORT, \
	  VALUE("auto"), ANYONE, FILES, \
	  "Reads key=value directories as columns. With true, a directory always takes precedence "    \
	  "over a file's column of the same name.")                                                    \
	X(raw_files, "raw_files", BOOL, ON_TABLE | ON_IMPORT, \
	  VALUE("false"), ANYONE, FILES, \
	  "Reads the data files of a Delta Lake, Hudi or Iceberg table or of a Spark stream as plain " \
	  "files, including deleted and repeated rows.") \
	X(as_table, "as_table", TEXT, ON_IMPORT, \
	  NO_DEFAULT, ANYONE, FILES, \
	  "Imports all files of the location as one table with this name.")

/* How CSV and JSON files are written. */
#define BF_TEXT_FILE_OPTIONS(X) \
	X(header, "header", HEADER, ON_TABLE | ON_IMPORT, \
	  VALUE("auto"), ANYONE, DELIMITED, \
	  "Whether a line has the names of the columns. Without one, they are read by position. " \
	  "With 2 or 3, the header has so many lines, and the first has the names.") \
	X(match_by_name, "match_by_name", BOOL, ON_TABLE | ON_IMPORT, \
	  TOLD("true if the files at creation have the columns' names"), ANYONE, DELIMITED, \
	  "With header 'true', refuses a file whose header has none of the columns' names. " \
	  "Otherwise such a file is read by position.") \
	X(skip_lines, "skip_lines", COUNT, ON_TABLE | ON_IMPORT, \
	  TOLD("the titles above the header"), ANYONE, DELIMITED, \
	  "Number of lines to skip at the top of each file.") \
	X(skip_last_lines, "skip_last_lines", COUNT, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, DELIMITED, \
	  "Number of lines to skip at the end of each file. Empty lines do not count.") \
	X(keep_empty_rows, "keep_empty_rows", BOOL, ON_TABLE | ON_IMPORT, \
	  VALUE("false"), ANYONE, DELIMITED, \
	  "Reads a line whose fields are all empty as a row, as COPY does.") \
	X(comment, "comment", CHARACTER, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, DELIMITED, \
	  "Lines that begin with this character are skipped.") \
	X(delimiter, "delimiter", CHARACTER, ON_TABLE | ON_IMPORT, \
	  TOLD("a comma, semicolon, tab or bar, as the file has it"), ANYONE, DELIMITED, \
	  "The character between fields.") \
	X(quote, "quote", QUOTE, ON_TABLE | ON_IMPORT, \
	  TOLD("a double quote"), ANYONE, DELIMITED, \
	  "The character around quoted fields. With '', no field is quoted.") \
	X(escape, "escape", CHARACTER, ON_TABLE | ON_IMPORT, \
	  TOLD("the quote"), ANYONE, DELIMITED, \
	  "The character before a quote inside a quoted field.") \
	X(null, "null", ANY, ON_TABLE | ON_IMPORT, \
	  TOLD("an empty field"), ANYONE, DELIMITED, \
	  "The unquoted text that stands for NULL.") \
	X(null_words, "null_words", UTF8, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, FLAT, \
	  "More texts that stand for NULL, such as 'NA, N/A, -'. A text column keeps them if they " \
	  "are in quotes, as in JSON.") \
	X(number_symbols, "number_symbols", UTF8, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, DELIMITED, \
	  "Symbols to drop around numbers, such as '$, %'. With '()', brackets mean a minus.") \
	X(encoding, "encoding", ENCODING, ON_TABLE | ON_IMPORT, \
	  VALUE("UTF8"), ANYONE, FLAT, \
	  "The encoding of files without a byte order mark, such as WIN1252, SJIS or UTF-16LE.") \
	X(decimal_separator, "decimal_separator", DECIMAL_SEPARATOR, ON_TABLE | ON_IMPORT, \
	  TOLD("as the column's first values show"), ANYONE, DELIMITED, \
	  "The character before a number's decimals. The other one can group thousands.") \
	X(date_order, "date_order", DATE_ORDER, ON_TABLE | ON_IMPORT, \
	  TOLD("as the column's first values show"), ANYONE, FLAT, \
	  "Whether the day or the month comes first in a date like 01/02/2024.") \
	X(date_format, "date_format", DATE_FORMAT, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, FLAT, \
	  "Pattern of dates and timestamps, such as 'DD-Mon-YY'.") \
	X(array_path, "array_path", UTF8, ON_TABLE | ON_IMPORT, \
	  NO_DEFAULT, ANYONE, JSON_FILES, \
	  "Path of the array that has the rows, such as 'features' or 'data.items'.") \
	X(inferred_options, "inferred_options", ANY, ON_TABLE, \
	  NO_DEFAULT, ANYONE, DELIMITED, \
	  "The options that were inferred at creation. The extension sets it.")

/* clang-format on */

#endif
