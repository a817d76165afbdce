package index

// The limits of indexes.
const (
	IndexesMax     = 64      // of a node
	NameBytesMax   = 128     // of an index
	FieldsMax      = 64      // of an index
	BytesMax       = 1 << 30 // about how much memory one takes
	ObjectBytesMax = 1 << 20 // about how much of that one object takes
	OrderFieldsMax = 8       // by which one answer is sorted
	PageObjectsMax = 10_000  // of one answer
	StepsMax       = 1 << 28 // of one query, as query.Cost counts them
)
