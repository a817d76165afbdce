package requests

const (
	scratchBytesMax = 64 << 10 // larger scratch buffers are not retained
	// reply bytes that count as one extra read against Loop.Budget
	turnBytes = 1024
)
