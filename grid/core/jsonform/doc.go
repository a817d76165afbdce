// Package jsonform derives the JSON codec and the schema of a request or reply from its Go type.
// The JSON API, and the script functions, admin routes and commands of exposed operations (see
// grid.Exposure), all use this mapping:
//
//	a struct              an object with snake_case names; embedded structs are flattened
//	bool, int, string     unchanged; a slice is an array, a map an object
//	a pointer             the value, or null
//	grid.ID               a UUID
//	grid.SessionID        a UUID, as in scripts and Nakama's API; zero is null
//	[]byte                base64; nil is null
//	time.Duration         whole seconds, with _seconds appended to the name
//	a number with Words   the word at that index
//	a key `is:"stream"`   "room:lobby" or "group:UUID", named stream
//	a field `name:"x"`    named x, whatever its Go name
//
// # Invariants
//
//	I1  A request with an unknown or invalid field is rejected with that field's path.
//	    Missing and null fields are zero, unless the tag input forbids it; see Required.
//	I2  Replies always include every field.
//	I3  Names are public API: renaming a field changes openapi.json.
//
// A Form is immutable and safe for concurrent use. Memory use is proportional to the size of the
// input, which the caller must limit.
package jsonform
