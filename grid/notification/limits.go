package notification

import "time"

const (
	// KeptMax is the maximum number of stored notifications per user, counted separately for
	// player actions and for broadcasts.
	KeptMax = 1000
	// BackendKeptMax is the maximum number of a user's stored notifications from the backend.
	BackendKeptMax = 10_000
	// ContentBytesMax is the size of content that any server accepts. The setting
	// metadata_bytes_max usually allows more.
	ContentBytesMax = 32 << 10
	// PageMax is the maximum number of notifications per page.
	PageMax = 100
	// DeletedMax is the maximum number of notifications that one request deletes.
	DeletedMax = 1000
	// UsersMax is how many users one request may name.
	UsersMax = 1000
	// MoreMax is how many further notifications one request may send.
	MoreMax = sentAtOnce - 1

	// sentAtOnce is the number of recipients per transaction.
	sentAtOnce = 100
	// pushedAtOnce is about how many online users a stored broadcast notifies per transaction.
	pushedAtOnce = 2000
	// slotsAtOnce is the number of slots that a broadcast covers between checks of its time limit.
	slotsAtOnce = 16
	// sendingMax is how long one request spends on a broadcast before it returns a cursor to
	// continue from. The whole request may take at most 10 s.
	sendingMax = time.Second
	// rowsAtOnce is the number of notifications that DeleteUser deletes per transaction.
	rowsAtOnce = 100
)
