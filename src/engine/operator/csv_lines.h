/*
 * engine/operator/csv_lines.h: makes a line of CSV of each row, as PostgreSQL's COPY TO writes it.
 */
#ifndef BF_ENGINE_OPERATOR_CSV_LINES_H
#define BF_ENGINE_OPERATOR_CSV_LINES_H

#include "engine/pipeline/operator.h"

/* All that it points to is borrowed. */
typedef struct BfCsvStyle
{
	uint8_t delimiter;
	uint8_t quote;
	uint8_t escape;
	BfView null;
	int32_t n_fields;
	const bool *forces_quotes; /* for each field */
} BfCsvStyle;

/*
 * Creates an operator with one lane, whose texts end with a line feed. `lanes` is borrowed, and
 * names the input's lane of texts for each field.
 */
extern BfStatus bf_csv_lines_new(BfOperator *input, BfCsvStyle style, const int32_t *lanes,
								 BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
