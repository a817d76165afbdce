package friend

const (
	// RelationsMax is the limit per user for each of friends, sent requests, received requests and
	// blocked users.
	RelationsMax = 10_000
	// UsersMax is how many users one request may name.
	UsersMax = 1000
	// AmongMax is how many users a ListRequest may select, each with its metadata.
	AmongMax = 100
	// addedBytesMax limits the metadata that a player stores with one request, over all its users.
	addedBytesMax = 100 * MetadataBytesMax
	// PageMax is how many rows List returns at a time.
	PageMax = 1000
	// OfFriendsMax is how many rows OfFriends returns at a time.
	OfFriendsMax = 100
	// MetadataBytesMax limits a player's metadata about a friend; server code may store more.
	MetadataBytesMax = 32 << 10

	// examinedMax limits how many friends of friends the server examines to fill one page.
	examinedMax = 5000
	// listsAtOnce is how many friends' lists OfFriends reads in one database round trip.
	listsAtOnce = 16
	// rowsAtOnce is the number of relationships that DeleteUser deletes per transaction.
	rowsAtOnce = 50
)
