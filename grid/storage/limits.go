package storage

const (
	// NameCharactersMax is how long a collection and a key may be.
	NameCharactersMax = 128
	// ValueBytesMax is the most that may be set for the value of an object.
	ValueBytesMax = 1<<20 - 1<<10
	// ValueBytesDefault is how large a value may be where nothing is set.
	ValueBytesDefault = 256 << 10
	// BatchObjectsMax is how many objects one request may write, read or delete.
	BatchObjectsMax = 128
	// PageObjectsMax is how many objects a list has at a time.
	PageObjectsMax = 100
	// ReplyBytesMax is how many bytes of values one reply has.
	ReplyBytesMax = 4 << 20
	// PageBytesMax is how many a list has at a time, which then goes on behind them.
	PageBytesMax = 1 << 20

	// ReplacedBytesMax is how many bytes the objects have that one request replaces or deletes.
	ReplacedBytesMax = 8 << 20

	// JournalsMax is how many collections have a journal.
	JournalsMax = 256

	loadObjects = 16 // that are read at a time, until such a limit is reached
	copyObjects = 64 // that are read at a time for a copy of a collection
)
