// Package directory is the searchable index behind match and party listings:
//
//	page, err := player.Parties(ctx, directory.Search{Query: "+label.map:cave", Limit: 10})
//	if err != nil {
//		log.Fatal(err)
//	}
//	for _, e := range page.Entries {
//		fmt.Println(e.ID, e.Label)
//	}
//
// # Where entries are stored
//
// A match or party is stored in the slot of its stream, and there are too many slots to search them
// all. The slots are therefore divided into 16 ranges (see Homes). The first slot of each range,
// its home, stores an Entry for every match and party in the range:
//
//	stream's slot   Put, Remove       sends an outbox message (grid/presence, grid/party)
//	home slot       Directory.Apply   stores the entry
//	any node        Find              queries all homes and merges the results
//
// A party reports changes of its settings, but not of its members. A relayed match reports its
// exact size up to SizesExact players. Larger sizes are rounded down by at most an eighth, so that
// a large match does not send a message for every join. A listing reads the exact size from the
// match's own slot.
//
// Batching updates on a timer instead would need extra state in the stream's slot, and would save
// no messages for a match that fills slowly.
//
// # Searching
//
// Each home has a bitmap index of its entries' sizes and label values (index.go). A search
// intersects the bitmaps of its conditions (plan.go), and tests the remaining entries in the order
// of their ids (walk.go). Reading only the rarest condition's entries, as a storage index does,
// would not do: half of all matches can have the wanted mode, and the other half a free seat.
//
// A pattern without a prefix has to read every label. Each home then stops after StepsMax, and
// Find continues from there in further rounds (find.go).
//
// # Invariants
//
//	I1  An entry reflects the latest update, because messages arrive in order and exactly once.
//	I2  Entries are replicated state, as durable as the matches and parties that they describe.
//	I3  Every search does a bounded amount of work per slot; see StepsMax.
//	I4  A search skips no entry. If it cannot finish, it returns a cursor or an error.
//
// # Concurrency and failure
//
// The slot's lock guards a Directory. Entries are immutable, so an update replaces the entry.
// Updates appear after a few milliseconds, so a listed match may have just ended. Searches fail
// while any home has no leader. A forced recovery can lose a shard's latest writes, and the
// affected entries may then be wrong until their next update.
//
// # Limits
//
// See limits.go. If a home is full, a new entry is dropped until its next update.
package directory
