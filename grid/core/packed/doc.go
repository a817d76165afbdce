// Package packed stores sorted rows of bytes in pages without pointers, so that the garbage
// collector marks one object for dozens of rows and scans none of them. Accounts, sessions and
// presences use it.
//
// A row is a key followed by a value. No key may be a prefix of another, so sorting the rows sorts
// their keys, and a key's length need not be stored.
//
// # Pages
//
// A table is a sorted list of pages. A page holds up to about 4 KiB of rows, or one larger row:
//
//	| length, row | length, row | …  free space  … | offset 1 | offset 0 |
//
// Rows are in the order of writing, each after its length (a uvarint). The 16-bit offsets are in
// the order of the rows' keys. A write appends its row and changes only the offsets. When the free
// space runs out, the current rows are copied to a new page with a quarter of their size to spare.
// Most writes therefore allocate nothing, and a small table takes little more than its rows.
//
// Lookups are two binary searches. Splitting or merging pages also shifts the list of pages, and
// the first write after Clone copies it. The list takes about 1% of the table's size.
//
// # Invariants
//
//	I1  Only Overwrite modifies the bytes of a row. In other tables, a returned string stays
//	    valid after any write. It keeps its page alive, so copy a string before storing it.
//	I2  A clone never changes: a page that it shares is replaced before the first write.
//	I3  No page is empty, and each page's rows sort before the next page's.
//
// # Concurrency
//
// The caller must lock a table for one writer or any number of readers. Clone counts as a write.
// Any goroutine may read the clone without a lock.
package packed
