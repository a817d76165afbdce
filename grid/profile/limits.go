package profile

const (
	// MetadataBytesMax is the size of metadata that any server accepts. The setting
	// metadata_bytes_max usually allows more.
	MetadataBytesMax = 32 << 10
	// UsersMax is how many players one request may ask for.
	UsersMax = 100
)
