package record

import "math"

// Limits on tables, rows and transactions.
const (
	NameBytesMax        = 48            // the name of a table, column or index
	ColumnsMax          = 16            // columns per table, including key columns
	IndexesMax          = 8             // indexes of a table
	UintMax             = math.MaxInt64 // unsigned values must fit in a SQL BIGINT
	ValueBytesMax       = 5 << 8        // a value of bytes or text
	KeyBytesMax         = 5 << 8        // an encoded key; the encoded columns of an index
	DocumentBytesMax    = 4 << 20       // a document
	TransactionBytesMax = 96 << 20      // all rows that an Update puts and deletes
	RowsMax             = 1000          // rows of a GetMany, and of a page
	PageBytesMax        = 1 << 20       // all rows of a page, unless it is a single row
)
