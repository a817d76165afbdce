// Package index finds stored objects by what is in their values, with the query strings of package
// query. A studio's modules say which indexes there are (Definition).
//
// Each node has each index in its memory: the newest objects of a collection, by the values of some
// fields. A goroutine for each makes it from the collection's storage.Journal, and follows that
// once a second, and whenever somebody asks. Decision 23 says why.
//
// # Invariants
//
//	I1  An answer has all writes that were acknowledged before it was asked for, on any node: it
//	    comes from a round of the follower that began later. Who ask meanwhile share the next one.
//	I2  An index has up to Definition.Entries objects and BytesMax bytes. Those go first that were
//	    written first, and are back when they are written again.
//
// # Ownership and failure
//
// The entries of an index belong to its follower. Each round ends with a copy of their trees, which
// never changes, so queries take no lock and hold nobody up. A round that fails gives its error to
// those who wait for it, and the next one does the same again. An index that the journal has left
// behind is made anew; queries wait for that until their contexts end.
//
// # Limits
//
// See limits.go.
package index
