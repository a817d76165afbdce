// Package profile stores players' public details: avatar, language, location, time zone and
// game-defined metadata. It uses record tables and has no state in slots. Names come from package
// account.
//
//	Get      returns profiles by user id or username
//	Update   changes the given fields and keeps the rest
//	Merge    changes the given keys of the metadata and keeps the rest
//
// The whole profile is public. Players can edit their own, except for its metadata. A backend can
// edit any field of any profile.
//
// # The profiles table
//
//	user_id   a UUID                                   key
//	doc       {"avatar_url", "lang_tag", "location", "timezone", "metadata", "updated"}
//
// Empty fields are omitted, and a user who never edited a profile has no row. Times are Unix
// microseconds.
//
// # Invariants
//
//	I1  Get returns only users with an account, which supplies their names.
//	I2  Updates are atomic.
//
// # Failure and limits
//
// Updates fail without record tables. A profile written after its account was deleted is invisible,
// and remains until DeleteUser is called again. See limits.go for the limits.
package profile
