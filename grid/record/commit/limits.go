package commit

const (
	// QueueBytesMax is how many bytes of writes may wait for record tables, for every eight cores.
	// Up to four very large writes can exceed it.
	QueueBytesMax = 32 << 20
	// OutcomeBytesMax is the size of the largest outcome that is stored for retries. The
	// acknowledgements of storage.BatchObjectsMax objects must fit.
	OutcomeBytesMax = 56 << 10

	groupWritesMax = 256     // maximum number of writes in one transaction
	groupBytesMax  = 1 << 20 // maximum total body size of a batch with several writes
	keptBytesMax   = 1 << 20 // maximum size of a buffer that is kept for reuse
	requestBytes   = 256     // the queue's overhead per write
	rowBytes       = 192     // and per planned read

	// Each owner takes a place in the database's lock table.
	groupOwnersMax   = 3 * groupWritesMax
	runningOwnersMax = 2 * groupOwnersMax
	// examinedMax is how far a group looks into the queue for writes that need not wait.
	examinedMax = 8 * groupWritesMax
)
