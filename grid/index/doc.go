// Package index searches storage objects by their values, using the syntax of package query. A
// game's modules declare the indexes (Definition).
//
// Every node keeps every index in memory. An index covers selected fields of a collection's newest
// objects. A follower goroutine per index builds it from the collection's storage.Journal, then
// catches up once a second and before each query. Decision 21 explains why.
//
// An index is one tree (tree.go) of postings, each of which refers to one field value of one
// object. A query looks up the ranges of postings that its terms allow (spans.go), reads as few of
// them as it can (walk.go), and matches their objects against the whole query (search.go).
//
// # Invariants
//
//	I1  A result reflects all writes acknowledged on any node before the query, because it
//	    waits for a catch-up round that starts later. Concurrent queries share a round.
//	I2  An index holds at most Definition.Entries objects and BytesMax bytes. The least
//	    recently written are evicted first, and return when they are written again.
//
// # Concurrency and failure
//
// Only the follower modifies an index. Each round publishes an immutable copy of its tree, so
// queries need no lock. A failed round returns its error to the waiting queries, and the next round
// retries. An index that falls too far behind the journal is rebuilt, and queries wait for that
// until their contexts are done. While a changed definition is being loaded, the previous index
// stays current, and answers the queries that use no new field. Until then, a new filter or size
// does not apply to the objects that were written before.
//
// # Limits
//
// See limits.go.
package index
