package group

const (
	// MembersMax is the maximum number of members, regardless of the group's own limit. A group
	// imported from Nakama keeps a higher limit.
	MembersMax = 10_000
	// MembersDefault is a group's default member limit.
	MembersDefault = 100
	// RequestsMax is the maximum number of pending join requests per group.
	RequestsMax = 10_000
	// BannedMax is the maximum number of banned users per group.
	BannedMax = 10_000
	// GroupsOfUserMax is the maximum number of memberships and join requests per user. A backend
	// may create more groups for a user.
	GroupsOfUserMax = 500
	// MetadataBytesMax is the size of metadata that any server accepts. The setting
	// metadata_bytes_max usually allows more.
	MetadataBytesMax = 32 << 10
	// UsersMax is the maximum number of users in one request.
	UsersMax = 1000
	// PageMax is the maximum number of groups or members per page.
	PageMax = 100
)
