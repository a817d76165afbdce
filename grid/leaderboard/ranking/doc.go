// Package ranking implements the ordered set that stores a leaderboard's records, one per owner. It
// finds the rank of a record, or the record at a rank, in O(log n), with no rank cache to rebuild.
//
// A set has three parts:
//
//	table   the records in pages of 256, at 32 bytes each (40 with subscores); a record
//	        never moves, and its 32-bit index in the table is called its ordinal
//	tree    a B+tree of ordinals in rank order; each branch counts the records under
//	        each child, from which ranks are computed
//	index   a hash table from owner to ordinal
//
// A record may have a Detail. Details are stored separately for each page, so a page without any
// uses no extra memory.
//
// A leaf has no pointers. It stores 6 bytes per record: the ordinal and a 16-bit approximation of
// the score. A search reads records only when these approximations are equal. A record takes about
// 48 bytes in total, and an update touches one cache line of the index, the record, two leaves and
// their ancestors. Prefetch loads these for many updates at once.
//
// # Order
//
// Records sort in ascending order of score, subscore, stamp (a logical time) and owner. Owners are
// unique, so the order is total. A board that ranks high scores first stores them negated.
//
// # Forks
//
// Fork returns a writable successor and freezes the original. It copies only the list of pages,
// about 190 bytes per 1,000 records. Nodes and pages are copied on write: each records the
// generation that may modify it, and the successor has a new generation. Any goroutine may call
// Read, Seek, At and Len on the frozen set while the successor changes. The index moves to the
// successor, so a frozen set does not support Find.
//
// Ordinals of deleted records are reused immediately. This is safe for a frozen set, because it has
// its own list of pages, and those pages are never modified.
//
// A large set also lists its latest changes (journal.go), which takes up to two bytes per record.
//
// # Invariants
//
//	I1  Every record is in exactly one leaf and one slot of the index.
//	I2  A branch's count[i] is the number of records under child i.
//	I3  All leaves have the same depth. Every node except the root is at least a third full.
//	    A root branch has at least two children.
//	I4  A branch's bound i is greater than every record under child i-1, and not greater than
//	    any under child i. Bound 0 equals the branch's own bound in its parent, and is unused
//	    on the left edge of the tree.
//	I5  A set never modifies a node or page of another generation.
//
// # Concurrency and failure
//
// The caller must lock a set for one writer or any number of readers, and keep it within RecordsMax
// records. Misuse panics: passing an ordinal that is not in the set or, with invariant checks
// enabled, inserting an owner twice. A Builder returns errors instead, because its input comes from
// a file or a peer.
package ranking
