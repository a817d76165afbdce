package record

// An Append inserts a row that takes its sequence number from a counter row. Its conditions are
// that the row and the Absent rows do not exist, and that the count is below CountMax.
type Append struct {
	Table  *Table
	Row    *Row
	Number string // the non-key column of Row that receives the new value of Last

	Counters    *Table
	Counter     *Row   // the counter to insert if its key is missing, with Last and Count at 1
	Last, Count string // the two columns to increment in an existing counter
	CountMax    int    // at least 1

	Absent []PlannedRow
}

// Appender is implemented by transactions that may be able to lock, append and commit in one round
// trip. A batched write must also set Plan.Appends.
type Appender interface {
	// CanAppend reports whether this attempt of the transaction may call Append. If not, the caller
	// must achieve the same with reads and writes.
	CanAppend() bool
	// Append retains its argument until the commit. If a condition does not hold then, or the
	// transaction has read or written anything else, nothing is stored, and the transaction's
	// function runs again with CanAppend false.
	Append(*Append) error
}
