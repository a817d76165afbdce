// Package record defines the interface to record tables: typed rows stored on disk instead of in
// the grid's memory. Long-lived data, such as friends and old messages, belongs in rows. Rapidly
// changing data belongs in the grid.
//
// # Tables and rows
//
// A Table has a name, key columns that identify and order its rows, other columns, and indexes over
// any of them. A row can also have a document, which is a msgpack map with string keys. Use columns
// for searchable data and the document for the rest. Columns cannot be null. For a unique index,
// use a separate table keyed by the unique value.
//
// # Versions
//
// A released table changes only by adding columns, with defaults for existing rows, and indexes. A
// Table describes the current schema. Its Versions list what each version added and at which
// feature level. Here version 2 added the second column and the index:
//
//	Columns: []record.Column{
//		{Name: "state", Type: record.TypeUint}, {Name: "note", Type: record.TypeString}},
//	Indexes: []record.Index{{Name: "by_note", Columns: []string{"note"}}},
//	Versions: []record.Version{
//		{Level: 3, Defaults: []record.Value{record.String("")}, Indexes: 1}},
//
// Below that level the previous release can still use the table: new columns can hold only their
// defaults, and new indexes cannot be read. A released version never changes. A new table needs no
// Versions.
//
// # Transactions
//
// View reads a snapshot of the whole store, and Update reads and writes. Transactions are strictly
// serializable: each sees all that were acknowledged before it began. A successful Update is on
// disk, and so is everything that a transaction has read by the time it returns.
//
// A write that players wait for should declare its reads in a Plan and call Update. With a database
// it then takes two round trips, which it shares with other writes. On PostgreSQL a transaction
// locks the owners of the rows that it uses (Table.Owners). It holds up all other writes if it uses
// more than about RowsMax owners, mixes in a Bulk table, or scans a range without an owner.
//
// Features use only the Store interface. Their tables are package-level values, passed to the store
// when it is opened.
//
//	I1  Rows are ordered by key, or by an index's columns and then by key. Bytes and
//	    strings compare bytewise, and numbers by value.
//	I2  Encoded tuples (AppendTuple) sort in the same order as the tuples.
//	I3  A transaction that failed has changed nothing, unless its error is a
//	    *fault.Error with Unknown set.
//	I4  A failed call within a transaction aborts it.
//
// # Concurrency and failure
//
// A Store is safe for concurrent use. A Reader or Tx is not, and is valid only in the function that
// receives it. Transactions cannot be nested. The function may be retried, so it must change only
// its Tx and variables that it resets each time. Returned rows belong to the caller, unless a Plan
// or Preload declared them. Rows passed in may be reused after the call, except with Adder and
// Appender.
//
// Errors that a client can cause, such as a long name or a forged cursor, are a *fault.Error with
// INVALID_ARGUMENT or RESOURCE_EXHAUSTED. Programming errors are INTERNAL.
//
// # Limits
//
// The limits in limits.go ensure that rows fit in a SQL database: short names and keys, no NUL in
// strings, and 63-bit unsigned numbers.
package record
